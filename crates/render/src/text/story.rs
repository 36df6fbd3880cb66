//! The top of the first screen: the headline, the story, and the steps with their commands.

use super::canvas::{Canvas, LABEL, Tone, wrap};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Sentence, Step, SystemReport};

/// Most rows of what is unconfirmed.
const UNPROVEN: usize = 3;
/// Columns of the number of a step and the space behind it.
const NUMBER: usize = 3;

pub(super) fn draw(canvas: &mut Canvas, system: &SystemReport) {
    let (headline, story) = (&system.headline, &system.story);
    let tone = headline.severity.filter(|_| headline.open).map_or(Tone::Strong, Tone::Of);
    canvas.wrapped(0, tone, &headline.says.to_string());
    canvas.paragraph(0, &headline.also.to_string());
    canvas.wrapped(0, Tone::Faint, &system.overview.says.to_string());
    canvas.blank();
    let cause = story.cause.to_string();
    if !story.effect.is_empty() || !headline.says.to_string().contains(&cause) {
        canvas.labelled(0, if story.effect.is_empty() { "what" } else { "cause" }, &cause);
    }
    canvas.labelled(0, "means", &story.means.to_string());
    canvas.labelled(0, "effect", &story.effect.to_string());
    canvas.labelled(0, "impact", &story.impact.to_string());
    canvas.labelled(0, "when", &format!("{} {}", story.began, story.at_end));
    canvas.labelled(0, "changed", &story.changed.to_string());
    canvas.labelled(0, "all along", &story.background.to_string());
    canvas.labelled(0, "doubt", &story.doubt.to_string());
    if story.cause.is_empty() {
        list(canvas, "good", story.good.iter().map(|good| good.says.to_string()));
    }
    list(canvas, "also seen", unproven(system));
    list(canvas, "note", story.notes.iter().map(whole));
    for (at, step) in story.steps.iter().enumerate() {
        draw_step(canvas, if headline.first_step.is_empty() { "consider" } else { "do" }, at, step);
    }
    let not_seen: Vec<String> = headline.not_seen.iter().map(whole).collect();
    canvas.labelled(0, "not seen", &not_seen.join(" "));
}

fn whole(sentence: &Sentence) -> String {
    crate::overview::whole(sentence).to_string()
}

/// Paragraphs behind one label.
fn list(canvas: &mut Canvas, label: &str, all: impl Iterator<Item = String>) {
    for (at, text) in all.enumerate() {
        canvas.labelled(0, if at == 0 { label } else { "" }, &text);
    }
}

/// What is unconfirmed, as far as the headline does not name it.
fn unproven(system: &SystemReport) -> impl Iterator<Item = String> {
    let says = system.headline.says.to_string();
    let all = system.unproven.iter().filter(|one| !says.contains(&one.says.to_string()));
    let all: Vec<String> = all.map(|one| whole(&one.says)).collect();
    let more =
        (all.len() > UNPROVEN).then(|| format!("… and {} more: --full", all.len() - UNPROVEN));
    all.into_iter().take(UNPROVEN).chain(more)
}

fn draw_step(canvas: &mut Canvas, label: &str, at: usize, step: &Step) {
    let indent = LABEL + NUMBER;
    let label = plain::pad(if at == 0 { label } else { "" }, LABEL);
    for (line, text) in
        wrap(&whole(&step.says), canvas.columns().saturating_sub(indent)).iter().enumerate()
    {
        if line == 0 {
            let number = format!("{}. ", at + 1);
            canvas.line(0, &[(Tone::Faint, &label), (Tone::Plain, &number), (Tone::Plain, text)]);
        } else {
            canvas.line(indent, &[(Tone::Plain, text)]);
        }
    }
    canvas.command(indent, &step.run);
}
