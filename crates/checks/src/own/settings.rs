//! Judges the settings in configuration files by an own check.

use jiff::Timestamp;
use nats_hindsight_model::conf::{self, Value};
use nats_hindsight_model::rows::Cell;
use nats_hindsight_verdict::configured::{
    ConfigFinding, ConfigVerdict, ConfiguredServer, Setup, shown,
};
use nats_hindsight_verdict::setting_rows::{SettingRow, rows};

use super::table::Column;
use super::template::About;
use super::{Rule, value};
use crate::check::{Check, Scan};
use crate::kit::WITHOUT_REPLIES;

pub(super) const ON_SETTINGS: Check =
    Check { scan: Scan::only_configuration(judge, &[]), ..WITHOUT_REPLIES };

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let check = setup.settings.check();
    let Some(rule) = check.definition().and_then(|rule| rule.downcast_ref()) else {
        return Vec::new();
    };
    let judge = Judge { check, rule, now: setup.time };
    setup.servers.iter().flat_map(|server| judge.verdicts(server)).collect()
}

fn cell(row: &SettingRow<'_>, column: Column) -> Option<Cell> {
    match column {
        Column::Setting(column) => Some((column.read)(row)),
        Column::Reply(_) => None,
    }
}

struct Judge<'a> {
    check: &'a Check,
    rule: &'a Rule,
    now: Option<Timestamp>,
}

impl Judge<'_> {
    /// A finding for each row that meets the conditions, or else one verdict on the server.
    fn verdicts(&self, server: &ConfiguredServer<'_>) -> Vec<ConfigVerdict> {
        let (mut verdicts, mut is_known) = (Vec::new(), server.config.is_whole());
        for row in rows(server.config) {
            match self.is_finding(&|column| cell(&row, column)) {
                Some(true) => verdicts.push(self.finding(server, &row).into()),
                Some(false) => is_known = is_known && !self.may_hide_finding(&row),
                None => is_known = false,
            }
        }
        if verdicts.is_empty() {
            let verdict = if is_known { ConfigVerdict::Ok } else { ConfigVerdict::Unknown };
            verdicts.push(verdict(server.subject.clone()));
        }
        verdicts
    }

    fn is_finding(&self, cell: &dyn Fn(Column) -> Option<Cell>) -> Option<bool> {
        let value = |column| value::plain(&cell(column)?);
        let applies =
            self.rule.only.as_ref().map_or(Some(true), |only| only.holds(self.now, value));
        if applies == Some(false) || !self.rule.finding.holds(self.now, value)? {
            return Some(false);
        }
        applies
    }

    /// A block whose value is unknown, as in `jetstream: $JS`, may have any of its settings.
    fn may_hide_finding(&self, row: &SettingRow<'_>) -> bool {
        if row.setting.value != Value::Unknown {
            return false;
        }
        let prefix = format!("{}.", row.setting.key);
        conf::keys().filter(|key| key.starts_with(&prefix)).any(|key| {
            let hidden = |column: Column| match column.name() {
                "key" => Some(Cell::Text(key.into())),
                "server" | "cluster" => cell(row, column),
                _ => None,
            };
            self.is_finding(&hidden) != Some(false)
        })
    }

    fn finding(&self, server: &ConfiguredServer<'_>, row: &SettingRow<'_>) -> ConfigFinding {
        let claim = self
            .rule
            .wording
            .claim(About { subject: &server.subject, cell: &|column| cell(row, column) });
        let name = if row.path.is_empty() { "configuration" } else { &row.path };
        server
            .finding("setting", self.check.severity, claim)
            .key(&row.path)
            .detail("path", row.path.as_str())
            .cite_line(name, shown(&row.setting.value), row.place)
    }
}
