//! Applies the table to the stacks of a profile. Each name is compared once, so the time is linear in its size.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_bundle::profile::Heap;
use nats_hindsight_snapshot::secrets::{Content, quotable};

use super::table::{HELPERS, RULES, Rule};
use super::{Part, Use};

/// Without the owner of the repository, so that forks are recognized.
const PACKAGE: &str = "/nats-server/v2/server";

/// Most characters of a function name that are kept.
const MAX_NAME: usize = 120;

/// One bit for each rule.
type RuleSet = u64;
const _: () = assert!(RULES.len() <= RuleSet::BITS as usize);

/// What the table says of some consecutive frames. Functions are positions among the strings of the profile.
#[derive(Clone, Copy, Default)]
struct Frames {
    innermost: Option<usize>,
    site: Option<usize>,
    by_site: RuleSet,
    by_frame: RuleSet,
}

impl Frames {
    fn of_function(at: usize, name: &str) -> Self {
        let own = in_server(name);
        let is_in = |list: &[&str]| list.iter().any(|it| own.unwrap_or(name).starts_with(it));
        let fitting = |list: fn(&Rule) -> &'static [&'static str]| -> RuleSet {
            let lists = RULES.iter().map(list).enumerate();
            lists.map(|(bit, it)| RuleSet::from(it.is_empty() || is_in(it)) << bit).sum()
        };
        let is_site = own.is_some() && !is_in(HELPERS);
        Self {
            innermost: Some(at),
            site: is_site.then_some(at),
            by_site: if is_site { fitting(|rule| rule.sites) } else { 0 },
            by_frame: fitting(|rule| rule.frames),
        }
    }

    fn called_by(self, outer: Self) -> Self {
        let with_site = if self.site.is_some() { self } else { outer };
        Self {
            innermost: self.innermost.or(outer.innermost),
            by_frame: self.by_frame | outer.by_frame,
            ..with_site
        }
    }

    fn used_for(self) -> Use {
        match RULES.get((self.by_site & self.by_frame).trailing_zeros() as usize) {
            Some(rule) => rule.used_for,
            None if self.site.is_some() => Use::Other,
            None => Use::Outside,
        }
    }
}

/// `(*client).readLoop` or `stree.newLeaf` for a function of the server. Type arguments can name it in others, too.
fn in_server(function: &str) -> Option<&str> {
    let (module, name) = function.split_once(PACKAGE)?;
    name.strip_prefix(['.', '/']).filter(|_| !module.contains('['))
}

/// Whether a server runs in the process. Tools such as `nats` link its package only for the types.
pub(crate) fn is_of_server(heap: &Heap) -> bool {
    let running = ["(*Server).", "(*client).", "(*stream).", "NewServer"];
    let mut own = heap.strings.iter().filter_map(|name| in_server(name));
    heap.program.rsplit(['/', '\\']).next().is_some_and(|file| file.starts_with("nats-server"))
        || own.any(|name| running.iter().any(|it| name.starts_with(it)))
}

/// The uses of a heap, the largest first.
pub(super) fn parts(heap: &Heap) -> Vec<Part> {
    let mut functions = BTreeMap::new();
    let mut function = |at: &usize| {
        *functions.entry(*at).or_insert_with(|| Frames::of_function(*at, &heap.strings[*at]))
    };
    let mut locations = BTreeMap::new();
    let mut location = |at: &usize| {
        *locations.entry(*at).or_insert_with(|| {
            heap.locations[*at].iter().map(&mut function).fold(Frames::default(), Frames::called_by)
        })
    };
    let mut uses: BTreeMap<Use, BTreeMap<Option<usize>, u64>> = BTreeMap::new();
    for stack in heap.stacks.iter().filter(|stack| stack.bytes > 0) {
        let frames =
            stack.locations.iter().map(&mut location).fold(Frames::default(), Frames::called_by);
        let sum = uses
            .entry(frames.used_for())
            .or_default()
            .entry(frames.site.or(frames.innermost))
            .or_default();
        *sum = sum.saturating_add(stack.bytes);
    }
    let mut parts = Vec::new();
    for (used_for, sites) in uses {
        let largest = sites.iter().max_by_key(|(_, bytes)| **bytes).and_then(|(site, _)| *site);
        let function = largest.map(|at| shortened(&heap.strings[at])).unwrap_or_default();
        parts.push(Part {
            used_for,
            bytes: sites.into_values().fold(0, u64::saturating_add),
            function,
        });
    }
    parts.sort_by_key(|part| Reverse(part.bytes));
    parts
}

/// A function without its type arguments, which spell out whole structs.
fn shortened(function: &str) -> String {
    let name = in_server(function).unwrap_or(function);
    let name = match name.split_once('[').zip(name.rsplit_once(']')) {
        Some(((before, _), (_, after))) => [before, after].concat(),
        None => name.to_owned(),
    };
    quotable(Content::Name, &name).chars().take(MAX_NAME).collect()
}
