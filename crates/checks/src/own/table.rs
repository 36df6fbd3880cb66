//! The tables that own checks can judge, and their columns.

use nats_hindsight_model::rows::tables::columns;
use nats_hindsight_model::rows::{ColumnUnit, Declared, TableKind, Type};
use nats_hindsight_verdict::setting_rows::{self, SettingColumn};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Table {
    Replies(TableKind),
    Settings,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Column {
    Reply(&'static Declared),
    Setting(&'static SettingColumn),
}

impl Table {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Replies(table) => table.name(),
            Self::Settings => setting_rows::NAME,
        }
    }

    pub(super) fn columns(self) -> Vec<Column> {
        match self {
            Self::Replies(table) => columns(table).iter().copied().map(Column::Reply).collect(),
            Self::Settings => setting_rows::COLUMNS.iter().map(Column::Setting).collect(),
        }
    }
}

impl Column {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Reply(column) => column.name,
            Self::Setting(column) => column.name,
        }
    }

    pub(super) const fn of(self) -> Type {
        match self {
            Self::Reply(column) => column.of,
            Self::Setting(column) => column.of,
        }
    }

    pub(super) const fn unit(self) -> ColumnUnit {
        match self {
            Self::Reply(column) => column.unit(),
            Self::Setting(_) => ColumnUnit::Count,
        }
    }

    pub(super) const fn of_reply(self) -> Option<&'static Declared> {
        match self {
            Self::Reply(column) => Some(column),
            Self::Setting(_) => None,
        }
    }
}
