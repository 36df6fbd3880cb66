//! Names the streams that take the storage of a server, for the findings about that storage.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::read::Sample;
use crate::engine::display::show_name;
use crate::engine::episode::Episode;
use crate::report::{Amount, Contributor, Sentence, Subject};

const MOST: usize = 3;

pub(super) fn add(finding: &mut Episode, sample: &Sample, names: &BTreeMap<SmolStr, SmolStr>) {
    let Some(measure) = finding.measure.as_mut().filter(|it| it.contributors.is_empty()) else {
        return;
    };
    let (storage, is_reserved) = match measure.name.as_str() {
        "file storage" => ("file", false),
        "memory storage" => ("memory", false),
        "reserved file storage" => ("file", true),
        _ => return,
    };
    let Some(server) = sample.servers.iter().find(|it| it.subject == finding.subject) else {
        return;
    };
    let streams =
        sample.streams.described().filter(|(_, it)| it.storage.as_deref() == Some(storage));
    let sizes = streams.filter_map(|(stream, _)| {
        let (_, bytes) = stream.holders.iter().find(|(name, _)| *name == server.name)?;
        let size = if is_reserved { stream.max_bytes.max(*bytes) } else { *bytes };
        Some((size.filter(|size| *size > 0)?, &stream.subject))
    });
    let mut sizes: Vec<(u64, &Subject)> = sizes.collect();
    sizes.sort_by_key(|(size, _)| Reverse(*size));
    sizes.truncate(MOST);
    for (size, stream) in &sizes {
        let mut subject = (*stream).clone();
        show_name(&mut subject, &sample.names);
        show_name(&mut subject, names);
        let mut says = Sentence::default().name(subject.short_name());
        let namesakes = sizes.iter().filter(|(_, it)| it.short_name() == subject.short_name());
        if let (Subject::Stream { account, .. }, 2..) = (&subject, namesakes.count()) {
            says = says.text(" in account ").name(account);
        }
        let value = Amount(*size as f64);
        measure.contributors.push(Contributor { says, subject: Some(subject), value });
    }
    if !sizes.is_empty() {
        let title =
            if is_reserved { "Largest streams, by max_bytes or size" } else { "Largest streams" };
        title.clone_into(&mut measure.contributors_title);
    }
}
