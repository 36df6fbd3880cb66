//! One file for each table, or one for each table, system and day.

use std::fs::File;
use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use nats_hindsight_files::NewFolder;

use super::{Format, Writer, writer};
use crate::table::{Row, Table};

/// Values that are collected before they are written. Many rows at once compress well.
const VALUES: usize = 1 << 18;

/// Where the rows of tables go. The files appear together when the export has finished, and only
/// their owner can read them.
pub struct Files {
    folder: PathBuf,
    format: Format,
    partitioned: bool,
    tables: Vec<Open>,
    /// After the tables, so that their files are closed before an unfinished export is removed.
    staged: NewFolder,
}

/// A table, and the file to which its rows go now.
struct Open {
    table: Table,
    /// System and day, if these have files of their own.
    part: Option<String>,
    writer: Option<Box<dyn Writer>>,
    rows: Vec<Row>,
}

impl Files {
    /// Files for these tables in a folder, which is made if there is none. Files for each system and day
    /// may join those of other days.
    ///
    /// # Errors
    /// If the folder holds anything else: a table made of old and new files would be wrong.
    pub fn new(
        folder: &Path,
        format: Format,
        partitioned: bool,
        tables: impl IntoIterator<Item = Table>,
    ) -> io::Result<Self> {
        let staged = NewFolder::create(folder)?;
        if !partitioned && !staged.is_empty()? {
            return Err(exists("the folder is not empty; choose a new one".to_owned()));
        }
        let open = |table| Open { table, part: None, writer: None, rows: Vec::new() };
        let tables = tables.into_iter().map(open).collect();
        Ok(Self { folder: folder.to_owned(), format, partitioned, tables, staged })
    }

    /// Refuses to write the same day of a system twice, before anything is written.
    pub(crate) fn claim(&self, system: &str, day: &str) -> io::Result<()> {
        let part = part_of(system, day);
        let tables = self.tables.iter().filter(|_| self.partitioned);
        let mut folders = tables.map(|open| self.folder.join(&open.table.name).join(&part));
        match folders.find(|folder| folder.exists()) {
            Some(folder) => {
                Err(exists(format!("{} is there already; delete it first", folder.display())))
            }
            None => Ok(()),
        }
    }

    /// Adds rows of the table at this place of the list. `system` and `day` choose the file, if these
    /// have files of their own.
    pub(crate) fn add(
        &mut self,
        at: usize,
        (system, day): (&str, &str),
        rows: Vec<Row>,
    ) -> io::Result<()> {
        let part = self.partitioned.then(|| part_of(system, day));
        if self.tables[at].part != part {
            self.close(at)?;
            self.tables[at].part = part;
        }
        self.tables[at].rows.extend(rows);
        let open = &self.tables[at];
        if open.rows.len() * open.table.columns.len() >= VALUES { self.write(at) } else { Ok(()) }
    }

    /// Writes everything. Tables without rows get a file as well, so that a question about them has an
    /// answer.
    pub(crate) fn finish(mut self) -> io::Result<()> {
        for at in 0..self.tables.len() {
            if !self.partitioned && self.tables[at].writer.is_none() {
                self.open(at)?;
            }
            self.close(at)?;
        }
        self.staged.commit()
    }

    fn write(&mut self, at: usize) -> io::Result<()> {
        if self.tables[at].writer.is_none() {
            self.open(at)?;
        }
        let Open { writer, rows, .. } = &mut self.tables[at];
        let rows = std::mem::take(rows);
        writer.as_mut().map_or(Ok(()), |writer| writer.write(&rows))
    }

    fn close(&mut self, at: usize) -> io::Result<()> {
        if !self.tables[at].rows.is_empty() {
            self.write(at)?;
        }
        self.tables[at].writer.take().map_or(Ok(()), Writer::finish)
    }

    fn open(&mut self, at: usize) -> io::Result<()> {
        let open = &mut self.tables[at];
        let name = &open.table.name;
        let file = match &open.part {
            None => self.staged.file(Path::new(&format!("{name}.{}", self.format.extension())))?,
            Some(part) => next_part(&mut self.staged, &Path::new(name).join(part), self.format)?,
        };
        open.writer = Some(writer(self.format, &open.table, BufWriter::new(file))?);
        Ok(())
    }
}

fn exists(text: String) -> io::Error {
    io::Error::new(io::ErrorKind::AlreadyExists, text)
}

/// The folder of a system and a day, as query engines understand it.
fn part_of(system: &str, day: &str) -> String {
    format!("system={}/date={day}", folder_name(system))
}

/// A day has several files if clocks or collectors take turns.
fn next_part(staged: &mut NewFolder, folder: &Path, format: Format) -> io::Result<File> {
    let mut number = 0;
    loop {
        let path = folder.join(format!("part-{number}.{}", format.extension()));
        match staged.file(&path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
            result => return result,
        }
    }
}

/// A name from a recording as a folder: `..` and `/` lead nowhere. Readers of such folders decode it.
fn folder_name(system: &str) -> String {
    let letter = |byte: u8| {
        if byte.is_ascii_alphanumeric() || b"-_".contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    system.bytes().map(letter).collect()
}

/// The day of a moment, in UTC.
pub(crate) fn day(time: Timestamp) -> String {
    time.strftime("%Y-%m-%d").to_string()
}

#[cfg(test)]
mod tests {
    use super::folder_name;

    #[test]
    fn a_system_cannot_leave_its_folder() {
        assert_eq!(folder_name("prod-eu"), "prod-eu");
        assert_eq!(folder_name("../x y"), "%2E%2E%2Fx%20y");
    }
}
