//! The Kubernetes manifest of a cluster: its command lines make one that answers.

use std::collections::BTreeMap;
use std::process::Stdio;

use nats_hindsight_testkit::{PATIENCE, Process, free_port, wait_until, workspace_root};
use yaml_rust2::{Yaml, YamlLoader};

use crate::{answer, fixture, query, said};

/// The containers of the manifest, by name.
fn containers() -> BTreeMap<String, Yaml> {
    let path = workspace_root().join("docs/deploying/kubernetes/query.yaml");
    let objects = YamlLoader::load_from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let deployments = objects.iter().filter(|object| object["kind"].as_str() == Some("Deployment"));
    let containers = deployments.map(|object| {
        let container = &object["spec"]["template"]["spec"]["containers"][0];
        (container["name"].as_str().unwrap().to_owned(), container.clone())
    });
    containers.collect()
}

#[test]
fn the_command_lines_of_the_manifest_make_a_cluster() {
    let (port, folder) = (free_port().unwrap(), tempfile::tempdir().unwrap());
    // An executor takes the next port as well.
    let listen = free_port().unwrap().max(free_port().unwrap() - 1);
    let here = [
        ("hindsight-scheduler:50050", format!("127.0.0.1:{port}")),
        ("hindsight-scheduler", "127.0.0.1".to_owned()),
        ("0.0.0.0:50050", format!("127.0.0.1:{port}")),
        ("0.0.0.0:50051", format!("127.0.0.1:{listen}")),
        ("$(POD_IP)", "127.0.0.1".to_owned()),
        ("/scratch", folder.path().to_str().unwrap().to_owned()),
    ];
    let containers = containers();
    let start = |name: &str| {
        let args = containers[name]["args"].as_vec().unwrap().iter().map(|arg| {
            let arg = arg.as_str().unwrap().to_owned();
            here.iter().fold(arg, |arg, (there, here)| arg.replace(there, here))
        });
        let mut command = query();
        command.args(args).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        Process::spawn(name, &mut command).unwrap()
    };
    let _processes = [start("scheduler"), start("executor")];
    let (recording, question) = (fixture("healthy"), "SELECT count(*) FROM epochs");
    let told = wait_until("the cluster answers", PATIENCE, || {
        let asked = query()
            .args(["--scheduler", &format!("127.0.0.1:{port}"), &recording, question])
            .output();
        let asked = asked.map_err(|error| error.to_string())?;
        if asked.status.success() { Ok(asked.stdout) } else { Err(said(&asked)) }
    });
    assert_eq!(String::from_utf8(told.unwrap()).unwrap(), answer(&[&recording, question]));
}

#[test]
fn pods_run_without_root_on_a_read_only_system() {
    for (name, container) in containers() {
        let security = &container["securityContext"];
        assert_eq!(security["readOnlyRootFilesystem"].as_bool(), Some(true), "{name}");
        assert_eq!(security["allowPrivilegeEscalation"].as_bool(), Some(false), "{name}");
        assert!(container["resources"]["limits"]["memory"].as_str().is_some(), "{name}");
    }
}

#[test]
fn a_containerfile_builds_the_image_of_the_manifest() {
    let path = workspace_root().join("docs/deploying/Containerfile.query");
    let recipe = std::fs::read_to_string(path).unwrap();
    let program = std::path::Path::new(env!("CARGO_BIN_EXE_hindsight-query")).file_name();
    let program = program.unwrap().to_str().unwrap();
    assert!(recipe.contains(&format!("--bin {program}\n")), "{recipe}");
    assert!(recipe.contains(&format!("ENTRYPOINT [\"/usr/local/bin/{program}\"]")), "{recipe}");
    for (name, container) in containers() {
        assert!(container["image"].as_str().unwrap().contains(&format!("/{program}:")), "{name}");
        assert!(container["command"].is_badvalue(), "{name} relies on the entry point");
    }
}
