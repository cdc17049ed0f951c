//! The directories that a command searches, and the shortest arguments that select some of their roots.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use anyhow::{Context, ensure};
use ashlar_api::shell_word;

use crate::{
    create::{
        answer::option,
        args::Args,
        checkout::{Checkout, ancestors, parent},
    },
    generated::relative_path,
    paths::{below, canonical, with_slashes},
};

/// All paths are relative to the root of the repository.
pub(super) struct Selection {
    /// Each DIR, and how the user wrote it.
    included: BTreeMap<String, String>,
    excluded: BTreeSet<String>,
}

impl Selection {
    pub(super) fn new(checkout: &Checkout, args: &Args) -> anyhow::Result<Self> {
        let locate = |directory: &Path| {
            let shown = directory.display();
            ensure!(directory.is_dir(), "{shown} is not a directory.");
            below(&checkout.repository.root, &canonical(directory)?).with_context(|| {
                format!("The directory {shown} is not in the same Git checkout as the first DIR.")
            })
        };
        let included = args
            .directories
            .iter()
            .map(|directory| Ok((locate(directory)?, with_slashes(directory).unwrap_or_default())));
        Ok(Self {
            included: included.collect::<anyhow::Result<_>>()?,
            excluded: args
                .exclude
                .iter()
                .map(|directory| locate(directory))
                .collect::<anyhow::Result<_>>()?,
        })
    }

    /// The DIR in which a directory is found, if any. The nearest argument decides.
    pub(super) fn top<'a>(&self, path: &'a str) -> Option<&'a str> {
        let nearest = ancestors(path)
            .find(|path| self.included.contains_key(*path) || self.excluded.contains(*path))?;
        (!self.excluded.contains(nearest)).then_some(nearest)
    }

    /// The arguments that select the `wanted` directories, but none of the `others`.
    pub(super) fn arguments(&self, wanted: &BTreeSet<&str>, others: &BTreeSet<&str>) -> Vec<String> {
        let mut cover = Cover::default();
        let others = others
            .iter()
            .copied()
            .chain(self.excluded.iter().map(String::as_str));
        for (path, is_wanted) in others
            .map(|path| (path, false))
            .chain(wanted.iter().map(|path| (*path, true)))
        {
            cover.add(path, is_wanted);
        }

        let is_outermost = |top: &&String| {
            !ancestors(top)
                .skip(1)
                .any(|path| self.included.contains_key(path))
        };
        let (mut included, mut excluded) = (Vec::new(), Vec::new());
        for top in self.included.keys().filter(is_outermost) {
            let [switches, _] = cover.switches(top);
            for (path, is_included) in switches {
                let path = join(&self.included[top], &relative_path(top, path));
                if is_included {
                    included.push(shell_word(&path));
                } else {
                    excluded.push(option("--exclude", &path));
                }
            }
        }
        [included, excluded].concat()
    }
}

fn join(written: &str, rest: &str) -> String {
    let path = match (written.trim_end_matches('/'), rest) {
        (_, "") => written.to_owned(),
        (".", _) => rest.to_owned(),
        (written, _) => format!("{written}/{rest}"),
    };
    if path.starts_with('-') {
        format!("./{path}")
    } else {
        path
    }
}

/// A tree of directories, some of which must be selected or not selected.
#[derive(Default)]
struct Cover<'a> {
    required: BTreeMap<&'a str, bool>,
    children: BTreeMap<&'a str, BTreeSet<&'a str>>,
}

/// The directories at which the selection changes, and whether each is included.
type Switches<'a> = Vec<(&'a str, bool)>;

impl<'a> Cover<'a> {
    fn add(&mut self, path: &'a str, is_wanted: bool) {
        self.required.insert(path, is_wanted);
        for path in ancestors(path).filter(|path| !path.is_empty()) {
            self.children.entry(parent(path)).or_default().insert(path);
        }
    }

    /// The fewest switches at or below `path` if its parent is not selected, and if it is. A tie goes to the deeper ones.
    fn switches(&self, path: &'a str) -> [Switches<'a>; 2] {
        let mut below = [Vec::new(), Vec::new()];
        for child in self.children.get(path).into_iter().flatten() {
            let [without, with] = self.switches(child);
            below[0].extend(without);
            below[1].extend(with);
        }

        [false, true].map(|is_inherited| {
            let kept = below[usize::from(is_inherited)].clone();
            let switched = [&[(path, !is_inherited)], &below[usize::from(!is_inherited)][..]].concat();
            match self.required.get(path) {
                Some(required) if *required == is_inherited => kept,
                None if kept.len() <= switched.len() => kept,
                _ => switched,
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arguments_select_exactly_the_wanted_roots() {
        let all = ["", "a/1", "a/2", "a/3", "a/3/inner", "b", "-c"];
        let selection = Selection {
            included: [(String::new(), ".".to_owned())].into(),
            excluded: BTreeSet::new(),
        };
        for (wanted, expected) in [
            (&all[..], "."),
            (&all[1..5], "a"),
            (&all[1..4], "a --exclude a/3/inner"),
            (&all[4..], "./-c a/3/inner b"),
            (&all[..1], ". --exclude ./-c --exclude a --exclude b"),
        ] {
            let wanted = BTreeSet::from_iter(wanted.iter().copied());
            let others = &BTreeSet::from(all) - &wanted;
            assert_eq!(selection.arguments(&wanted, &others).join(" "), expected);
        }
    }
}
