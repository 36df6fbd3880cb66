//! The pods of a large Kubernetes cluster, as `kubectl get --output json` prints them.

use std::fs::{self, File};
use std::io::{BufWriter, Write as _};
use std::path::Path;

use nats_hindsight_testkit::workspace_root;
use serde_json::Value;

use super::Any;
use super::input::Input;

/// The objects to which the pods are added.
const OBJECTS: &str = "fixtures/platform/healthy/kubectl-get.json";

/// Writes a list with this many more pods, ten for each Deployment.
pub(super) fn list(inputs: &Path, count: usize) -> Any<Input> {
    let plan = format!("three NATS servers among {count} other pods");
    Input::reuse_or_generate(&inputs.join(format!("pods-{count}.json")), &plan, |path| {
        let list: Value = serde_json::from_slice(&fs::read(workspace_root().join(OBJECTS))?)?;
        let items = list["items"].as_array().ok_or("the list has no items")?;
        let mut pod = items.iter().find(|it| it["kind"] == "Pod").ok_or("it has no pod")?.clone();
        let mut file = BufWriter::new(File::create(path)?);
        write!(file, r#"{{"apiVersion": "v1", "items": ["#)?;
        for number in 0..count {
            let (meta, owner) = (&mut pod["metadata"], format!("app{}-55bd9fbf5", number / 10));
            meta["name"] = format!("{owner}-{number}").into();
            meta["uid"] = format!("pod-{number}").into();
            meta["ownerReferences"][0]["name"] = owner.into();
            writeln!(file, "{pod:#},")?;
        }
        let rest: Vec<String> = items.iter().map(|item| format!("{item:#}")).collect();
        writeln!(file, r#"{}], "kind": "List"}}"#, rest.join(",\n"))?;
        file.flush()?;
        Ok(0)
    })
}
