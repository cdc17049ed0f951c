//! Rejects import cycles between the top-level modules of a crate.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;

use super::imports::{self, top_level};

/// For each module, the modules that it imports, each with one example of such an import.
type Graph<'a> = BTreeMap<&'a str, BTreeMap<&'a str, String>>;

/// Returns one message for each cycle found in the crate whose `lib.rs` is in `directory`.
pub(super) fn check(files: &BTreeMap<String, String>, directory: &str) -> Result<Vec<String>> {
    let sources = imports::scan(files, directory)?;
    let mut graph = Graph::new();
    for (file, source) in &sources {
        let edges = graph.entry(top_level(file)).or_default();
        for (target, path) in &source.imports {
            edges.insert(top_level(target), format!("{file} imports `{path}`"));
        }
        edges.remove(top_level(file));
    }
    let describe = |cycle: Vec<&str>| {
        let steps: Vec<_> = cycle
            .windows(2)
            .map(|pair| graph[pair[0]][pair[1]].as_str())
            .collect();
        format!(
            "{directory}: import cycle {} ({}); move the shared items to a lower module",
            cycle.join(" -> "),
            steps.join(", ")
        )
    };
    let cycles = find(graph.keys().copied(), &|module| {
        graph[module].keys().copied().collect()
    });
    Ok(cycles.into_iter().map(describe).collect())
}

/// Returns the cycles that a depth-first search closes. Each starts and ends with the same node.
pub(super) fn find<'a>(
    nodes: impl Iterator<Item = &'a str>,
    targets: &dyn Fn(&str) -> Vec<&'a str>,
) -> Vec<Vec<&'a str>> {
    let (mut cycles, mut visited) = (Vec::new(), BTreeSet::new());
    for root in nodes {
        let mut stack = vec![(root, Vec::new())];
        while let Some((node, mut trail)) = stack.pop() {
            let start = trail.iter().position(|earlier| *earlier == node);
            trail.push(node);
            if let Some(start) = start {
                cycles.push(trail.split_off(start));
            } else if visited.insert(node) {
                stack.extend(targets(node).into_iter().map(|target| (target, trail.clone())));
            }
        }
    }
    cycles
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks a crate in which `a` imports `b`, and `b/inner.rs` has the given text.
    fn errors(inner: &str) -> Vec<String> {
        let files = [
            (
                "lib.rs",
                "mod a; mod b; mod c; pub use a::A; pub use c::C; pub struct Root;",
            ),
            ("a.rs", "use crate::b::B;"),
            ("b/mod.rs", "mod inner; pub use inner::B;"),
            ("b/inner.rs", inner),
            ("c.rs", ""),
        ];
        check(
            &files
                .map(|(file, text)| (format!("src/{file}"), text.to_owned()))
                .into(),
            "src/",
        )
        .unwrap()
    }

    #[test]
    fn imports_in_one_direction_or_within_a_module_are_accepted() {
        for inner in [
            "use crate::c::C;",
            "use crate::C;",
            "use super::X;",
            "#[cfg(test)] use crate::A;",
        ] {
            assert_eq!(errors(inner), [""; 0], "{inner}");
        }
    }

    #[test]
    fn a_cycle_names_its_imports_even_through_a_reexport() {
        for inner in ["use crate::a::A;", "use crate::A;", "fn f() { crate::A::new() }"] {
            let expected = "a -> b -> a (a.rs imports `crate::b::B`, b/inner.rs imports `crate::a::A`)";
            assert!(errors(inner)[0].contains(expected), "{inner}");
        }
    }

    #[test]
    fn an_item_of_the_crate_root_can_close_a_cycle() {
        assert!(errors("use crate::Root;")[0].contains("a -> b -> lib -> a"));
    }
}
