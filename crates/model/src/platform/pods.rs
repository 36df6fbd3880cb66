//! What follows from the fields of a pod.

use jiff::{SignedDuration, Timestamp};

use super::{Container, Meta, Pod, Run};

/// How much earlier than its run a server may say that it started, and how much later. Runs are known to the second.
pub(super) const EARLIER: SignedDuration = SignedDuration::from_secs(2);
pub(super) const LATER: SignedDuration = SignedDuration::from_secs(10);

/// `namespace/name`.
pub fn full_name(meta: &Meta) -> String {
    qualified(&meta.namespace, &meta.name)
}

/// The text of `kubectl` may not show the namespace.
pub(super) fn qualified(namespace: &str, name: &str) -> String {
    if namespace.is_empty() { name.to_owned() } else { format!("{namespace}/{name}") }
}

/// The number of a pod of a `StatefulSet`.
pub fn ordinal(set: &str, pod: &str) -> Option<u64> {
    pod.strip_prefix(set)?.strip_prefix('-')?.parse().ok()
}

/// The container that runs nats-server.
pub(super) fn server_container(pod: &Pod) -> Option<&Container> {
    let is_server = |container: &&Container| {
        let name = container
            .image
            .split('@')
            .next()
            .and_then(|image| image.rsplit('/').next()?.split(':').next());
        !container.is_init
            && (container.name == "nats" || matches!(name, Some("nats" | "nats-server")))
    };
    let labelled = || {
        pod.containers.first().filter(|_| {
            pod.meta.component == "nats" && (pod.containers.len() == 1 || pod.printed.is_some())
        })
    };
    pod.containers.iter().find(is_server).or_else(labelled)
}

/// Whether a run is the process that started at a time.
pub fn is_run_of(run: &Run, start: Timestamp) -> bool {
    run.started.is_some_and(|started| (-EARLIER..=LATER).contains(&start.duration_since(started)))
}

/// The repository and the digest of what a container runs. A bare `sha256:…` is another kind of digest, and has none.
pub fn digest_of(container: &Container) -> Option<(&str, &str)> {
    let id = container.image_id.rsplit("://").next()?;
    id.split_once('@')
}

/// A quantity such as `96Mi`, `1.5G` or `1e9` in bytes.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates, and the number is positive"
)]
pub fn bytes_of(quantity: &str) -> Option<u64> {
    let scaled = |(power, unit): (i32, &str)| {
        let binary = quantity
            .strip_suffix('i')
            .and_then(|rest| rest.strip_suffix(unit.to_uppercase().as_str()));
        let (number, base) = binary
            .map(|it| (it, 1024_f64))
            .or_else(|| Some((quantity.strip_suffix(unit)?, 1000.0)))?;
        Some(number.parse::<f64>().ok()? * base.powi(power))
    };
    let units = [(1, "k"), (2, "M"), (3, "G"), (4, "T"), (5, "P"), (6, "E"), (-1, "m")];
    let bytes = quantity.parse().ok().or_else(|| units.into_iter().find_map(scaled))?;
    (bytes >= 1.0 && f64::is_finite(bytes)).then_some(bytes as u64)
}

#[cfg(test)]
mod tests {
    #[test]
    fn quantities_are_read_as_kubernetes_writes_them() {
        let read = ["96Mi", "1.5Gi", "2G", "1e6", "512k", "1024", "2000m", "0", "lots", "inf"]
            .map(super::bytes_of);
        let bytes = [96 << 20, 3 << 29, 2_000_000_000, 1_000_000, 512_000, 1024, 2].map(Some);
        assert_eq!((&read[..7], &read[7..]), (&bytes[..], &[None; 3][..]));
    }
}
