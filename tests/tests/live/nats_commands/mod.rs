//! Every `nats` command in steps, pages and the manual is one that the real tool accepts.

mod running;
mod sources;
mod tool;

use std::collections::BTreeMap;

use nats_hindsight_tests::workers::on_all_cores;

use self::sources::{Found, Role};
use self::tool::{Parsed, Tool, accepts_values};

/// Commands that change nothing. A group stands for all its commands.
const READ_ONLY: &[&str] = &[
    "account info",
    "account report",
    "account tls",
    "consumer find",
    "consumer info",
    "consumer ls",
    "consumer report",
    "consumer state",
    "errors lookup",
    "events",
    "kv info",
    "kv ls",
    "object info",
    "object ls",
    "rtt",
    "server account info",
    "server check",
    "server consumer-check",
    "server info",
    "server list",
    "server ping",
    "server report",
    "server request",
    "server stream-check",
    "service info",
    "service list",
    "service ping",
    "service stats",
    "stream find",
    "stream gaps",
    "stream info",
    "stream ls",
    "stream report",
    "stream state",
    "stream subjects",
];

/// Commands of those groups that do change something.
const CHANGING: &[&str] = &["server request kick"];

fn only_reads(command: &Parsed) -> bool {
    let is_in = |list: &[&str]| {
        list.iter().any(|known| format!("{} ", command.path).starts_with(&format!("{known} ")))
    };
    command.flags.contains("dry-run") || is_in(READ_ONLY) && !is_in(CHANGING)
}

/// The parsed command, or what is wrong with it.
fn check(tool: &Tool, found: &Found) -> Result<Parsed, String> {
    let parsed = tool.parse(&found.words)?;
    if found.role != Role::Mentioned && parsed.has_alias {
        return Err(format!("use the full name `{}`", parsed.path));
    }
    if found.role == Role::Reads && !only_reads(&parsed) {
        return Err("it has to be a command that only reads".to_owned());
    }
    Ok(parsed)
}

/// Holds commands against the model of the tool. Of those that can be run as they stand, one of each form is also
/// given to the tool itself, because the model does not tell the types of values.
fn assert_accepted(all: &[Found]) {
    let tool = Tool::introspect();
    let (mut wrong, mut forms) = (BTreeMap::new(), BTreeMap::new());
    for found in all {
        match check(&tool, found) {
            Ok(parsed) if found.role != Role::Mentioned && parsed.can_be_tried() => {
                forms.entry((parsed.path, parsed.flags)).or_insert(found);
            }
            Ok(_) => {}
            Err(why) => drop(wrong.insert(found.to_string(), why)),
        }
    }
    let forms: Vec<&Found> = forms.into_values().collect();
    let refused = on_all_cores(&forms, |found| {
        accepts_values(&found.words).err().map(|why| (found.to_string(), why))
    });
    wrong.extend(refused.into_iter().flatten());
    let wrong: Vec<String> = wrong.iter().map(|(found, why)| format!("{found}: {why}")).collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Guards against a search that silently finds nothing.
fn assert_found(all: &[Found], start: &str, role: Role) {
    let is_it = |found: &Found| found.role == role && found.words.join(" ").starts_with(start);
    assert!(all.iter().any(is_it), "no `nats {start}` among {} commands", all.len());
}

#[test]
fn the_tool_accepts_the_commands_of_all_cases_and_fixtures() {
    let all = sources::in_findings();
    assert_found(&all, "server request connections --name=a3", Role::Reads);
    assert_found(&all, "server cluster peer-remove", Role::Advised);
    assert_accepted(&all);
}

#[test]
fn the_tool_accepts_the_commands_on_the_pages_of_checks() {
    let all = sources::in_pages();
    assert_found(&all, "server report jetstream", Role::Reads);
    assert_accepted(&all);
}

#[test]
fn the_tool_accepts_the_commands_in_the_manual() {
    let all = sources::in_manual();
    assert_found(&all, "audit gather", Role::Mentioned);
    assert_accepted(&all);
}

#[test]
fn the_tool_accepts_the_commands_in_the_source() {
    let all = sources::in_source();
    assert_found(&all, "server report jetstream --host={server}", Role::Reads);
    assert_found(&all, "server cluster peer-remove NAME", Role::Advised);
    assert_found(&all, "audit gather", Role::Mentioned);
    assert_accepted(&all);
}

#[test]
fn every_kind_of_mistake_is_noticed() {
    let tool = Tool::introspect();
    let first = |line| check(&tool, &Found::of("a test", line, Role::Reads)).err();
    for (line, why) in [
        ("stream cluster heal", "has no command heal"),
        ("events --js-errors", "has no flag --js-errors"),
        ("stream info -Z", "has no flag -Z"),
        ("stream info ORDERS billing", "at most 1 argument"),
        ("server report connections --sort pending", "does not take pending"),
        ("server report connections --json=yes", "takes no value"),
        ("stream purge ORDERS", "only reads"),
        ("server request kick 1 ID", "only reads"),
        ("str info ORDERS", "full name `stream info`"),
    ] {
        assert!(first(line).is_some_and(|said| said.contains(why)), "{line}: {:?}", first(line));
    }
    for line in ["stream edit S --replicas=3 --dry-run", "consumer info --json -- --force @c"] {
        assert_eq!(first(line), None, "{line}");
    }
    let cid = |value| Found::of("a test", value, Role::Reads).words;
    assert_eq!(accepts_values(&cid("server request connections --filter-cid=7")), Ok(()));
    assert!(accepts_values(&cid("server request connections --filter-cid=seven")).is_err());
}
