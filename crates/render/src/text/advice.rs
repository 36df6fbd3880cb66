//! The list of `hindsight advise`.

use nats_hindsight_analyzer::report::Report;

use super::canvas::{COLUMNS, Canvas, LABEL, Tone, wrap};
use crate::advice::{Item, limits, suggestions, title};
use crate::overview::{recorded, whole};

/// The advice of each system on lines of so many columns. `style` adds bold and colour.
pub fn advice(report: &Report, style: bool, columns: usize) -> String {
    let mut canvas = Canvas::new(style).with_columns(columns.max(COLUMNS));
    for (at, system) in report.systems.iter().enumerate() {
        if at > 0 {
            canvas.blank();
        }
        let all = suggestions(system);
        canvas.wrapped(0, Tone::Strong, &title(all.len()));
        canvas.wrapped(0, Tone::Faint, &format!("{}.", recorded(system)));
        for says in limits(system) {
            canvas.paragraph(0, &says.to_string());
        }
        let indent = format!("{}. ", all.len()).len();
        for (at, one) in all.iter().enumerate() {
            canvas.blank();
            draw(&mut canvas, one, &format!("{:<indent$}", format!("{}.", at + 1)));
        }
    }
    canvas.into_text()
}

fn draw(canvas: &mut Canvas, one: &Item<'_>, number: &str) {
    let indent = number.len();
    for (at, line) in wrap(&one.says.to_string(), canvas.columns() - indent).iter().enumerate() {
        let before = if at == 0 { number.to_owned() } else { " ".repeat(indent) };
        canvas.line(0, &[(Tone::Plain, &before), (Tone::Strong, line)]);
    }
    for (label, says) in &one.parts {
        canvas.labelled(indent, label, &says.to_string());
    }
    for (at, step) in one.steps.iter().enumerate() {
        canvas.labelled(
            indent,
            if at == 0 { "first" } else { "then" },
            &whole(&step.says).to_string(),
        );
        canvas.command(indent + LABEL, &step.run);
    }
    canvas.labelled(indent, "more", &format!("hindsight explain {}", one.code));
}
