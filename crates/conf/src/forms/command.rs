//! Command lines: `nats-server`, `docker run` and `ExecStart`, and the commands of containers.

use super::launch::{self, Launch};
use super::yaml::Yaml;
use super::{paths, sections};
use crate::settings::Argument;
use crate::{Form, Place};

/// Words that may come before the program.
const PREFIXES: &[&str] =
    &["$", "%", "❯", "sudo", "exec", "nohup", "env", "time", "&&", "CMD", "ENTRYPOINT"];

#[derive(Clone)]
pub(super) struct Word {
    pub(super) text: String,
    pub(super) place: Place,
}

impl Word {
    pub(super) fn of(item: &Yaml) -> Self {
        Self { text: item.scalar().unwrap_or_default().to_owned(), place: item.place.clone() }
    }
}

pub(super) fn words(line: &str, place: &Place) -> Option<Vec<Word>> {
    let line = line.trim_end().trim_end_matches('\\').replace("{{ ", "{{").replace(" }}", "}}");
    let line = if line.contains(".exe") { line.replace('\\', "/") } else { line };
    Some(shlex::split(&line)?.into_iter().map(|text| Word { text, place: place.clone() }).collect())
}

fn is_server(word: &Word) -> bool {
    matches!(paths::file_name(&word.text), "nats-server" | "nats-server.exe")
}

/// A text that neither a shell, systemd nor a template changes, and that is no placeholder.
pub(super) fn literal(text: &str) -> Option<String> {
    let is_unknown =
        ["$", "`", "{{", "...", "…", "<", "%i", "%H"].iter().any(|it| text.contains(it));
    (!is_unknown).then(|| text.to_owned())
}

fn arguments(words: &[Word], expand: &dyn Fn(&str) -> Option<String>) -> Vec<Argument> {
    let mut arguments = Vec::new();
    for Word { text, place } in words {
        let expanded = expand(text);
        if expanded.is_none()
            && text.starts_with('-')
            && let Some((flag, _)) = text.split_once('=')
        {
            arguments.push(Argument { text: expand(flag), place: place.clone() });
        }
        arguments.push(Argument { text: expanded, place: place.clone() });
    }
    arguments
}

/// The words up to a redirection or the next command.
fn first_command(words: &[Word]) -> Vec<Word> {
    let mut own = Vec::new();
    for word in words
        .iter()
        .take_while(|it| !it.text.trim_start_matches(['1', '2']).starts_with(['&', '|', '>', ';']))
    {
        own.push(Word {
            text: word.text.trim_end_matches([';', '&']).to_owned(),
            place: word.place.clone(),
        });
        if word.text.ends_with([';', '&']) {
            break;
        }
    }
    own
}

/// The arguments of the server in the entrypoint and command of a container, unless that runs something else.
pub(super) fn in_container(
    all: &[Word],
    image: &str,
    expand: &dyn Fn(&str) -> Option<String>,
) -> Option<Vec<Argument>> {
    let all = match all {
        [first, rest @ ..] if paths::file_name(&first.text) == "docker-entrypoint.sh" => rest,
        _ => all,
    };
    match all {
        [first, rest @ ..] if is_server(first) => Some(arguments(rest, expand)),
        [shell, flag, script, ..] if shell.text.ends_with("sh") && flag.text.ends_with('c') => {
            script.text.replace("\\\n", " ").lines().rev().find_map(|line| {
                let words = words(line, &script.place)?;
                let program = (0..words.len())
                    .rfind(|at| is_server(&words[*at]) && is_program(&words[..*at]))?;
                Some(arguments(&first_command(&words[program + 1..]), &|it| literal(&expand(it)?)))
            })
        }
        [first, ..] if !first.text.starts_with('-') => None,
        _ => launch::is_server_image(image).then(|| arguments(all, expand)),
    }
}

/// Whether the word after these is a program: they end with a prompt, a variable, or the columns of `ps`.
fn is_program(before: &[Word]) -> bool {
    before.last().is_none_or(|Word { text, .. }| {
        PREFIXES.contains(&text.as_str())
            || text.ends_with(['$', '#', '>', ';'])
            || (text.contains('=') && !text.starts_with('-'))
            || text.starts_with("└─")
            || (text.contains(':') && text.chars().all(|c| c.is_ascii_digit() || ":.".contains(c)))
    })
}

/// The server that a line and its continuations start.
pub(super) fn launch(lines: &[&str], name: &str, index: usize) -> Option<Launch> {
    let has_program =
        |text: &str| ["nats-server", "docker run", "podman run"].iter().any(|it| text.contains(it));
    let first = lines.first().filter(|line| has_program(line))?.trim_start();
    let mention = first.split('`').skip(1).step_by(2).find(|it| has_program(it));
    let place = sections::place(name, index);
    let mut all = words(mention.or(first.strip_prefix("ExecStart=")).unwrap_or(first), &place)?;
    for (at, line) in lines.iter().enumerate().skip(1) {
        all.extend(words(line, &sections::place(name, index + at))?);
    }
    let program = all.iter().position(|it| {
        is_server(it) || matches!(paths::file_name(&it.text), "docker" | "podman")
    })?;
    let (before, rest) = (&all[..program], first_command(&all[program + 1..]));
    if !is_program(before) {
        return None;
    }
    let is_mention = mention.is_some_and(|it| it != first.trim_end().trim_matches('`'));
    let mut launch = Launch { place, form: Form::CommandLine, is_mention, ..Launch::default() };
    if !is_server(&all[program]) {
        return docker_run(launch, &rest);
    }
    for word in before {
        if let Some((name, value)) = word.text.split_once('=') {
            launch.set_variable(name, literal(value), &word.place);
        }
    }
    // Two words in a row without a flag continue a sentence.
    let is_sentence =
        rest.windows(2).any(|pair| pair.iter().all(|it| it.text.starts_with(char::is_alphabetic)));
    launch.arguments = arguments(&rest, &literal);
    (rest.first()?.text.starts_with('-') && !is_sentence).then_some(launch)
}

fn docker_run(mut launch: Launch, words: &[Word]) -> Option<Launch> {
    let mut rest = words.split_first().filter(|(verb, _)| verb.text == "run")?.1.iter();
    let mut command = Vec::new();
    launch.container().replicas = Some(1);
    let image = loop {
        let Word { text, place } = rest.next()?;
        let Some(letters) = text.strip_prefix('-') else { break text };
        let switches = [
            "--rm",
            "--detach",
            "--init",
            "--tty",
            "--interactive",
            "--privileged",
            "--read-only",
            "--replace",
        ];
        if switches.contains(&text.as_str()) || letters.chars().all(|c| "ditPq".contains(c)) {
            continue;
        }
        let (option, value) = match text.split_once('=') {
            Some(pair) => pair,
            None if letters.len() > 1 && !letters.starts_with(['-', 'd', 'i', 't']) => {
                text.split_at_checked(2)?
            }
            None => (text.as_str(), rest.next()?.text.as_str()),
        };
        if option == "--entrypoint" {
            command.push(Word { text: value.to_owned(), place: place.clone() });
        }
        docker_option(&mut launch, option, value, place);
    };
    command.extend(rest.cloned());
    launch.arguments = in_container(&command, image, &literal)?;
    if launch::is_server_image(image) {
        launch.container().release = launch::release(image);
    }
    Some(launch)
}

fn docker_option(launch: &mut Launch, option: &str, value: &str, place: &Place) {
    match option {
        "--name" | "--hostname" | "-h" | "--network-alias" if literal(value).is_some() => {
            launch.container().hosts.push(value.into());
            if option == "--name" {
                launch.label = value.into();
            }
        }
        "-v" | "--volume" => launch.add_short_volume(value, place),
        "--tmpfs" => launch.add_mount(value.split(':').next().unwrap_or(value), place, false, None),
        "--volumes-from" => launch.add_mount("/", place, true, None),
        "--mount" => {
            let field = |names: &[&str]| {
                let mut fields = value.split(',').filter_map(|it| it.split_once('='));
                fields.find(|(name, _)| names.contains(name)).map_or("", |(_, value)| value)
            };
            let target = field(&["target", "dst", "destination"]);
            if field(&["type"]) == "tmpfs" {
                launch.add_mount(target, place, false, None);
            } else {
                launch.add_volume(
                    field(&["source", "src"]),
                    target,
                    value.contains(",readonly"),
                    place,
                );
            }
        }
        "-e" | "--env" => match value.split_once('=') {
            Some((name, value)) => launch.set_variable(name, literal(value), place),
            None => launch.set_variable(value, None, place),
        },
        "--env-file" => {
            launch.container().go_memory_limit.get_or_insert(crate::MemoryLimit::Unknown);
        }
        "-m" | "--memory" => {
            launch.container().memory_limit = launch::docker_memory("--memory", value, place);
        }
        "-w" | "--workdir" => value.clone_into(&mut launch.working_directory),
        _ => {}
    }
}
