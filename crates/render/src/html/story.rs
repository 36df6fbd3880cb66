//! What happened or what looks good, the steps to take, and what the report rests on.

use maud::{Markup, html};

use super::Page;
use super::inline::{colour, command, in_full, prose, says};
use crate::text;
use nats_hindsight_analyzer::report::{
    Good, Headline, Invocation, Sentence, Severity, Step, Story,
};

/// Most rows of what is unconfirmed; a list below the findings has the others.
const UNPROVEN: usize = 2;

pub(super) fn section(page: &Page<'_>) -> Markup {
    let (headline, story) = (&page.system.headline, &page.system.story);
    // A report of an earlier release has no story, but its headline says some of the same.
    let earlier = (*story == Story::default()).then(|| of_headline(headline));
    let story = earlier.as_ref().unwrap_or(story);
    let cause = if story.effect.is_empty() { "Problem" } else { "Cause" };
    let parts = [
        (cause, &story.cause),
        ("Meaning", &story.means),
        ("When", &story.began),
        ("Effect", &story.effect),
        ("Impact", &story.impact),
        ("Changed", &story.changed),
        (if page.axis.is_moment() { "State" } else { "At the end" }, &story.at_end),
        ("Uncertain", &story.doubt),
        // Last, because all parts above are about one event and refer to it as "it".
        ("Also", &story.also),
        ("All along", &story.background),
    ];
    let mut parts: Vec<_> = parts.into_iter().filter(|(_, part)| !part.is_empty()).collect();
    let title = match parts.len() {
        1.. => "What happened",
        0 if story.good.is_empty() => "What was seen",
        0 => "What looks good",
    };
    parts.extend(page.system.unproven.iter().take(UNPROVEN).map(|one| ("Also seen", &one.says)));
    let has_left = !parts.is_empty() || !story.good.is_empty();
    let has_right = !story.steps.is_empty() || !story.notes.is_empty();
    let copy =
        html! { button type="button" class="copy" aria-live="polite" hidden { "Copy as text" } };
    html! {
        div class="story" {
            @if has_left {
                div {
                    header {
                        h3 { (title) }
                        @if !has_right { (copy) }
                    }
                    dl {
                        @for (label, sentence) in &parts { dt { (label) } dd { (in_full(sentence)) } }
                        @for one in &story.good { (good(one)) }
                    }
                }
            }
            @if has_right || !has_left {
                div {
                    header { @if has_right { h3 { (title_of_steps(headline, story)) } } (copy) }
                    (steps(&story.steps))
                    @for note in &story.notes { p class="aside" { span { "Note: " } (in_full(note)) } }
                }
            }
        }
        textarea readonly hidden rows="16" cols="80" aria-label="The summary as text" {
            (text::first_screen(page.report, page.system))
        }
        (basis(page, &story.sources))
    }
}

fn of_headline(headline: &Headline) -> Story {
    let doubt = headline.sure.as_ref().filter(|sure| sure.level != "proven");
    let step = (!headline.first_step.is_empty()).then(|| Step {
        says: headline.first_step.clone(),
        run: Invocation::default(),
        finding: None,
    });
    Story {
        began: headline.since.clone(),
        doubt: doubt.map(|sure| Sentence::from(&*sure.because)).unwrap_or_default(),
        sources: headline.looked_at.clone(),
        steps: step.into_iter().collect(),
        ..Story::default()
    }
}

fn good(one: &Good) -> Markup {
    html! {
        dt class="good" {
            svg width="16" height="16" aria-hidden="true" { use href="#good" class="ink" stroke=(colour("ink")) {} }
            (prose(&one.topic))
        }
        dd { (in_full(&one.says)) }
    }
}

fn title_of_steps(headline: &Headline, story: &Story) -> &'static str {
    let is_advice = headline.severity <= Some(Severity::Info)
        && story.steps.iter().all(|step| step.finding.is_some());
    match story.steps.len() {
        0 => "Worth knowing",
        1 if is_advice => "Suggestion",
        _ if is_advice => "Suggestions",
        _ => "What to do",
    }
}

pub(super) fn steps(steps: &[Step]) -> Markup {
    html! {
        @if !steps.is_empty() {
            ol class="steps" { @for step in steps { li { (in_full(&step.says)) (command(&step.run)) } } }
        }
    }
}

/// The replies that the story rests on, and the gaps that could change it.
fn basis(page: &Page<'_>, sources: &Sentence) -> Markup {
    let headline = &page.system.headline;
    html! {
        p class="basis soft" {
            @if !sources.is_empty() { span { strong { "Source" } " " (says(sources)) } " " }
            span {
                strong { "Not seen" } " "
                @for sentence in &headline.not_seen { (in_full(sentence)) " " }
                @if !headline.complete {
                    a href=(format!("#n-{}", page.number)) { "Affected checks" }
                } @else if headline.not_seen.is_empty() { "No requested data is missing." }
            }
        }
    }
}
