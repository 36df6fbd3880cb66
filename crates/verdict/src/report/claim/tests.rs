use super::{Claim, Phrase, Verb};
use crate::report::Sentence;

#[test]
fn a_claim_reads_as_a_sentence() {
    let start = Phrase::from("start ").subject().text(" again");
    let claim = Claim::new(Verb::BE, "down", start).detail(Phrase::from("with ").name("a3"));
    let one = Sentence::default().name("orders");
    assert_eq!(claim.short(&one, false, false).to_string(), "orders is down");
    assert_eq!(claim.steps_about(&one)[0].to_string(), "start orders again");
    let both = Sentence::default().names(&["orders", "billing"], 3);
    assert_eq!(claim.short(&both, true, true).to_string(), "orders and billing were down");
    assert_eq!(claim.detail_about(&both, true).to_string(), "with a3");
}

#[test]
fn an_event_is_in_the_simple_past_and_its_number_belongs_to_one_subject() {
    let claim =
        Claim::new(Verb::event("disconnected"), "1 slow consumer", "").together("slow consumers");
    let (one, both) = (Sentence::from("a1"), Sentence::from("a1 and a2"));
    assert_eq!(claim.short(&one, false, false).to_string(), "a1 disconnected 1 slow consumer");
    assert_eq!(claim.short(&both, true, true).to_string(), "a1 and a2 disconnected slow consumers");
    let (verb, what) = claim.perhaps();
    let perhaps = Claim::new(verb, what, "").short(&one, false, false);
    assert_eq!(perhaps.to_string(), "a1 may have disconnected 1 slow consumer");
}

#[test]
fn what_one_subject_owns_several_own_together() {
    let detail = Phrase::from("its limits, as of ").name("its name");
    let claim = Claim::new(Verb::DO_NOT, "follow its origin", "").detail(detail);
    let both = Sentence::default().names(&["A", "B"], 3);
    assert_eq!(claim.short(&both, true, false).to_string(), "A and B do not follow their origin");
    assert_eq!(claim.detail_about(&both, true).to_string(), "their limits, as of its name");
    assert_eq!(claim.detail_about(&both, false).to_string(), "its limits, as of its name");
}
