//! The number of a finding: its curve, its last value and trend, and what contributes most to it.

use maud::{Markup, html};

use super::inline::{colour, prose, says};
use super::{Page, curve, triggers};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Amount, Finding, Measure, Unit};

pub(super) fn figure(page: &Page<'_>, finding: &Finding, measure: &Measure) -> Markup {
    let has_curve =
        !page.axis.is_moment() && curve::last(&measure.series).is_some() && page.room.take_curve();
    let markers = if has_curve { triggers::of(page, finding) } else { Vec::new() };
    let word = finding.weight().as_str();
    html! {
        div.figure.bare[!has_curve] {
            @if has_curve { (curve::of_finding(measure, word, &page.axis, &triggers::lines(page, &markers))) }
            p class="last soft" {
                strong { (measure.unit.words(measure.last)) } " " (plain::shown(&measure.name))
                @for remark in remarks(page, measure, has_curve) { br; (plain::shown(&remark)) }
            }
            (triggers::captions(page, &markers))
            (contributors(measure))
        }
    }
}

/// What stands below the last value.
fn remarks(page: &Page<'_>, measure: &Measure, has_curve: bool) -> Vec<String> {
    let words = |amount| measure.unit.words(amount);
    let limit = measure.limit.as_ref().and_then(|limit| {
        let noun = if limit.setting == "threshold" { "threshold" } else { "limit" };
        if !has_curve {
            return Some(format!("{} {}", limit.setting, words(limit.value)));
        }
        let has_share = measure.unit != Unit::Percent && limit.value.0 > 0.0;
        has_share.then(|| format!("{} of the {noun}", share(measure.last, limit.value)))
    });
    let peak = Amount(curve::values(&measure.series).fold(measure.last.0, f64::max));
    let peak = (words(peak) != words(measure.last)).then(|| format!("peak {}", words(peak)));
    let course = match curve::last(&measure.series) {
        Some((epoch, _)) if epoch + 1 < page.axis.epochs() => {
            Some(format!("last seen at {}", page.time(epoch)))
        }
        _ => trend(page, measure),
    };
    [limit, course, peak].into_iter().flatten().collect()
}

/// A part of a whole in percent, rounded down.
fn share(part: Amount, whole: Amount) -> String {
    Unit::Percent.words(Amount(part.0 * 100.0 / whole.0))
}

fn trend(page: &Page<'_>, measure: &Measure) -> Option<String> {
    let rate = measure.per_second?.0;
    if rate == 0.0 {
        let points = measure.series.runs.iter().flatten().rev();
        let (since, _) = points.take_while(|(_, value)| *value == measure.last).last()?;
        return (since + 1 < page.axis.epochs())
            .then(|| format!("flat since {}", page.time(*since)));
    }
    if measure.last.0 == 0.0 {
        return Some("back to zero".to_owned());
    }
    let direction = if rate > 0.0 { "rising" } else { "falling" };
    // A rate says nothing of a handful of instances or replicas.
    let is_few = measure.unit == Unit::Count && measure.last.0 < 10.0;
    if is_few || !matches!(measure.unit, Unit::Count | Unit::Bytes) {
        return Some(direction.to_owned());
    }
    let steps = [(1.0, "s"), (60.0, "min")];
    let (seconds, per) =
        steps.into_iter().find(|(seconds, _)| rate.abs() * seconds >= 1.0).unwrap_or((3600.0, "h"));
    Some(format!("{direction} by {}/{per}", measure.unit.words(Amount(rate.abs() * seconds))))
}

fn contributors(measure: &Measure) -> Markup {
    let all: Vec<_> = measure.contributors.iter().filter(|one| one.value.0 > 0.0).collect();
    let full = all.iter().map(|one| one.value.0).fold(measure.last.0, f64::max);
    // Contributors to a maximum, such as the clients with the most pending bytes, are no shares of it.
    let are_shares = all.iter().map(|one| one.value.0).sum::<f64>() <= measure.last.0;
    html! {
        @if !all.is_empty() { h4 { (prose(&measure.contributors_title)) } }
        @for one in all {
            p class="part" {
                span { (says(&one.says)) } " " (gauge(one.value.0 / full, "100%", "ink")) " "
                span {
                    (measure.unit.words(one.value))
                    @if are_shares { small { " · " (share(one.value, measure.last)) } }
                }
            }
        }
    }
}

/// A bar that is filled to a share between 0 and 1. `word` is a severity, or `ink`.
pub(super) fn gauge(share: f64, width: &str, word: &str) -> Markup {
    html! {
        svg class="gauge" width=(width) height="7" {
            rect width="100%" height="7" class="usual" fill=(colour("usual")) {}
            @if share > 0.0 {
                rect width=(format!("{}%", (share * 100.0).floor().clamp(2.0, 100.0))) height="7" class=(word) fill=(colour(word)) {}
            }
        }
    }
}
