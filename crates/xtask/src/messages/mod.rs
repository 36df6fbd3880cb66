//! `cargo xtask messages`: compares the catalogue of messages with the source of nats-server.

mod gaps;
pub(crate) mod pages;
mod source;

use std::io::{self, Write as _};
use std::path::PathBuf;

use clap::Args;
use nats_hindsight_messages::Catalogue;

use crate::Outcome;

/// List the messages and API codes of a nats-server checkout that the catalogue lacks
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask messages ../nats-server")]
pub(crate) struct Messages {
    /// The root of the checkout
    checkout: PathBuf,
}

impl Messages {
    pub(crate) fn run(self) -> Outcome {
        let printed = source::all(&self.checkout)?;
        let lacking = gaps::lacking(&printed, Catalogue::built_in())?;
        for one in &lacking {
            let code = one.code.map(|code| format!(" {code}")).unwrap_or_default();
            writeln!(
                io::stdout(),
                "{}:{}: {}{code}: {}",
                one.file,
                one.line,
                one.kind,
                one.format
            )?;
        }
        writeln!(
            io::stdout(),
            "the catalogue lacks {} of {} messages",
            lacking.len(),
            printed.len()
        )?;
        Ok(lacking.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::{Catalogue, gaps, source};

    #[test]
    fn only_new_messages_are_listed() {
        let go = r#"
const flywheelStopped = "Flywheel %s stopped"
func (s *Server) spin() error {
	s.Warnf("  Missing stream checksum file %q", name)
	s.Errorf(
		"Could not polish " + "the %q: %v", part, err)
	s.Warnf(flywheelStopped, name)
	s.Debugf("Spinning quietly")
	return fmt.Errorf("never logged here")
}
func validateWheel() error { return errors.New("a wheel needs spokes") }
"#;
        let printed = source::in_go(&[("wheel.go".to_owned(), go.to_owned())].into()).unwrap();
        let lacking = gaps::lacking(&printed, Catalogue::built_in()).unwrap();
        let formats: Vec<&str> = lacking.iter().map(|it| it.format.as_str()).collect();
        assert_eq!(
            formats,
            ["Could not polish the %q: %v", "Flywheel %s stopped", "a wheel needs spokes"]
        );
    }
}
