//! What the page about gates tells pipelines to run, run against a real cluster.

use std::fs;
use std::process::{Command, Stdio};

use nats_hindsight_testkit::{PATIENCE, Service, V2_15, hindsight, wait_until, workspace_root};
use serde_json::json;
use yaml_rust2::YamlLoader;

use super::{SHORT, last_line, start};
use crate::recorder::Any;

fn page() -> Any<String> {
    Ok(fs::read_to_string(workspace_root().join("docs/gates.md"))?)
}

/// The commands of the jobs, as a shell runs them.
fn commands(page: &str) -> Any<Vec<String>> {
    let blocks = page.split("```yaml\n").skip(1).filter_map(|block| block.split("```").next());
    let mut commands = Vec::new();
    for block in blocks {
        let document = YamlLoader::load_from_str(block)?.into_iter().next().ok_or("empty")?;
        let step = [&document[0]["run"], &document["after-deployment"]["script"][0]];
        if let Some(run) = step.iter().find_map(|step| step.as_str()) {
            commands.push(run.to_owned());
        }
        let args = document["containers"][0]["args"].as_vec();
        let args = args.map(|args| args.iter().filter_map(|arg| arg.as_str()).collect::<Vec<_>>());
        if let Some(args) = args {
            // Kubernetes fills in `$(NAME)`.
            commands.push(format!(
                "hindsight {}",
                args.join(" ").replace("$(", "${").replace(')', "}")
            ));
        }
    }
    Ok(commands)
}

#[test]
fn the_examples_for_pipelines_open_when_all_servers_are_upgraded() -> Any<()> {
    let system = start()?;
    let commands = commands(&page()?)?;
    assert_eq!(commands.len(), 3, "GitHub, GitLab and Kubernetes: {commands:?}");
    let program = hindsight()?;
    let path = [program.parent().ok_or("no folder")?, "/usr/bin".as_ref(), "/bin".as_ref()];
    for command in commands {
        let mut shell = Command::new("sh");
        shell.args(["-ec", &command]).env("PATH", std::env::join_paths(path)?);
        shell.env("NATS_URL", system.url("a1", "SYS")?).env("VERSION", V2_15);
        let output = shell.stdin(Stdio::null()).output()?;
        assert_eq!(last_line(&output)?["gate"], "passed", "{command}: {output:?}");
        assert!(output.status.success(), "{command}: {output:?}");
    }
    Ok(())
}

/// Two instances are replaced. The inventory wants the new version, too.
#[test]
fn a_gate_waits_until_a_service_is_rolled_out() -> Any<()> {
    let system = start()?;
    let mut old = Service::python("orders", "1.2.0").instances(2).start(&system)?;
    let folder = tempfile::tempdir()?;
    let config = folder.path().join("hindsight.toml");
    let wanted = json!({ "service": "orders", "version": "1.3.0", "instances": 2 });
    let wanted = wanted.to_string().replace("\":", "\" = ");
    fs::write(&config, format!("[inventory]\nservices = [{wanted}]\n"))?;
    let said = folder.path().join("said");
    let mut waiting = Command::new(hindsight()?);
    waiting.args(["gate", "--server", &system.url("a1", "SYS")?]).args(SHORT);
    waiting.args(["--account-server", &system.url("a1", "APP")?, "--service", "orders=1.3.0"]);
    waiting.arg("--inventory").arg("--config").arg(&config).args(["--within", "5m"]);
    waiting.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(fs::File::create(&said)?);
    let waiting = waiting.spawn()?;
    let hears = |text: &str| {
        wait_until(&format!("the gate says {text}"), PATIENCE, || {
            let said = fs::read_to_string(&said).unwrap_or_default();
            if said.contains(text) { Ok(()) } else { Err(said) }
        })
    };
    hears("not yet: service orders: 0 of 2 instances on 1.3.0, 2 on 1.2.0")?;
    hears("not yet: inventory: orders runs 1.2.0 instead of 1.3.0")?;
    let _new = Service::python("orders", "1.3.0").instances(2).start(&system)?;
    hears("2 of 4 instances on 1.3.0, 2 on 1.2.0")?;
    old.stop(2)?;
    let output = waiting.wait_with_output()?;
    let told = last_line(&output)?;
    assert_eq!((output.status.code(), &told["gate"]), (Some(0), &"passed".into()), "{told}");
    Ok(())
}
