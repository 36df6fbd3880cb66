use crate::{Asset, Catalogue, DataFile, Field, Setting, Severity};

fn sample(form: &str) -> String {
    Field::NAMED.iter().fold(form.trim_start().to_owned(), |text, (name, _)| {
        text.replace(&format!("{{{name}}}"), "1")
    })
}

fn own(text: &str) -> Result<Catalogue, String> {
    Catalogue::with_own(&[DataFile { path: "own.messages.toml", text }])
        .map_err(|error| error.to_string())
}

#[test]
fn no_form_is_hidden_by_another() {
    let catalogue = Catalogue::built_in();
    for entry in catalogue.entries() {
        for (at, form) in entry.forms().enumerate() {
            let setting = if at < entry.log.len() { Setting::ServerLog } else { Setting::Nats };
            assert!(
                catalogue
                    .search(&sample(form), setting)
                    .iter()
                    .any(|it| it.entry.name == entry.name),
                "{}: {form}",
                entry.name
            );
        }
    }
}

#[test]
fn a_message_of_a_later_release_keeps_its_subject_and_its_cause() {
    let text =
        "Could not defragment 'APP > ORDERS > billing': write 7.blk: no space left on device";
    let known = Catalogue::built_in().explain(text, Setting::ServerLog).unwrap();
    assert_eq!(known.asset, Asset { account: "APP", stream: "ORDERS", consumer: "billing" });
    assert_eq!((known.advice().name.as_str(), known.severity()), ("disk_full", Severity::Critical));
}

#[test]
fn a_store_path_names_its_stream_on_any_system() {
    for path in
        ["\"/data/jetstream/APP/streams/ORDERS/meta.inf\"", r"C:\\js\\APP\\streams\\ORDERS\\msgs"]
    {
        assert_eq!(Asset::named_in(path), Asset { account: "APP", stream: "ORDERS", consumer: "" });
    }
}

#[test]
fn everyday_words_and_chosen_names_are_no_messages() {
    let catalogue = Catalogue::built_in();
    for text in [
        "would this risk a slow consumer or a timeout?",
        "postgres: connection refused",
        "kafka: consumer not found",
        "cp: no space left on device",
    ] {
        assert!(catalogue.search(text, Setting::Anywhere).is_empty(), "{text}");
    }
    assert!(
        catalogue
            .search(r#"Greeted user "no space left on device""#, Setting::ServerLog)
            .is_empty()
    );
}

#[test]
fn a_message_is_found_without_its_values() {
    let text = "we keep seeing Dropping messages due to excessive stream ingest rate on our nodes";
    assert_eq!(Catalogue::built_in().search(text, Setting::Anywhere).len(), 1);
}

#[test]
fn a_short_message_counts_behind_its_scope_or_in_backticks() {
    for text in [
        "it logs Filestore [A] WriteFullState took 3m2s and stops",
        "every call ends with `stream not found` now",
    ] {
        assert_eq!(Catalogue::built_in().search(text, Setting::Anywhere).len(), 1, "{text}");
    }
}

#[test]
fn a_mistake_in_a_file_is_named() {
    let entry = "[[message]]\nname = 'sealed'\nfamily = 'accounts'\nerror = ['vault is sealed']\nsays = 'it is sealed'\n";
    assert!(own(entry).is_ok());
    for (from, to, wanted) in [
        ("'accounts'", "'acounts'", "there is no family acounts"),
        ("vault is", "{vault} is", "there is no field {vault}"),
        ("vault is", "{name}{path} is", "two fields need words"),
        ("it is", "{name} is", "write a field in brackets"),
        ("it is", "[{_}] is", "cannot quote it"),
        ("says", "said", "own.messages.toml: line 5: unknown field `said`"),
        ("'sealed'", "'disk_full'", "declared twice"),
    ] {
        let error = own(&entry.replace(from, to)).map(|_| ()).unwrap_err();
        assert!(error.contains(wanted), "{error}");
    }
}

#[test]
fn any_mix_of_forms_gives_values_within_their_match() {
    let catalogue = Catalogue::built_in();
    let forms: Vec<String> =
        catalogue.entries().iter().flat_map(|entry| entry.forms().map(sample)).collect();
    let glue = ["é", ": ", "\"", "\\\"", "'", " > ", "/streams/", "{", "İ", " "];
    let mut seed = 50_usize;
    let mut below = |limit: usize| {
        seed = seed.wrapping_mul(1_103_515_245).wrapping_add(12_345);
        (seed >> 8) % limit
    };
    for _ in 0..2000 {
        let mut text = String::new();
        for _ in 0..4 {
            let at = text.floor_char_boundary(below(2 * text.len() + 1));
            text.insert_str(at, &(forms[below(forms.len())].clone() + glue[below(glue.len())]));
        }
        for setting in [Setting::ServerLog, Setting::Nats, Setting::Anywhere] {
            let Some(known) = catalogue.explain(&text, setting) else { continue };
            for found in known.matches() {
                let mut at = found.range.start;
                for value in &found.values {
                    assert!(
                        at <= value.range.start && text.get(value.range.clone()).is_some(),
                        "{text}"
                    );
                    at = value.range.end;
                }
                assert!(text.get(at..found.range.end).is_some(), "{text}");
            }
        }
    }
}
