//! What each server uses its heap for.

use nats_hindsight_analyzer::report::{HeapRow, SystemReport};

use super::canvas::{Canvas, Tone};
use crate::overview::whole;

/// The heap profiles of some systems, for `hindsight show memory`.
#[doc(hidden)]
pub fn heaps(systems: &[&SystemReport], style: bool) -> String {
    let mut canvas = Canvas::new(style);
    for system in systems {
        if systems.len() > 1 {
            canvas.heading(&format!("System {}", system.system));
        }
        draw(&mut canvas, &system.heaps);
    }
    canvas.into_text()
}

pub(super) fn draw(canvas: &mut Canvas, rows: &[HeapRow]) {
    for row in rows {
        canvas.heading(&format!("Memory of {}", row.server.as_ref().unwrap_or(&row.where_)));
        canvas.paragraph(2, &whole(&row.says).to_string());
        canvas.wrapped(2, Tone::Faint, &crate::heaps::extent(row));
        for share in &row.shares {
            let holders = if share.likely.is_empty() {
                String::new()
            } else {
                format!(": probably {}", share.likely)
            };
            canvas.labelled(
                2,
                &format!("{:>3} %", share.percent),
                &format!("{}{holders}", share.label),
            );
        }
        for step in &row.steps {
            canvas.labelled(2, "consider", &whole(&step.says).to_string());
        }
    }
}
