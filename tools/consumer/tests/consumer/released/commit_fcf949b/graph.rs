//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_graph::Graph as _;
use ashlar_graph::Turn as _;
use ashlar_graph::Turn::{Run as _, Skip as _};
use ashlar_graph::Walk as _;

// ashlar_graph::Graph
const _: () = {
    const _: () = {
        fn name_new<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::new;
        }
        fn name_add<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::add;
        }
        fn name_depend<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::depend;
        }
        fn name_contains<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::contains;
        }
        fn name_nodes<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::nodes;
        }
        fn name_len<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::len;
        }
        fn name_is_empty<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::is_empty;
        }
        fn name_dependencies<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::dependencies;
        }
        fn name_dependents<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::dependents;
        }
        fn call_needing<'a, N>(
            a0: &'a ashlar_graph::Graph<N>,
            a1: impl IntoIterator<Item = &'a N>,
        ) -> std::collections::HashSet<&'a N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::needing(a0, a1)
        }
        fn call_needed_by<'a, N>(
            a0: &'a ashlar_graph::Graph<N>,
            a1: impl IntoIterator<Item = &'a N>,
        ) -> std::collections::HashSet<&'a N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::needed_by(a0, a1)
        }
        fn call_part<N>(a0: &ashlar_graph::Graph<N>, a1: impl Fn(&N) -> bool) -> ashlar_graph::Graph<N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::part(a0, a1)
        }
        fn name_merge<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::merge;
        }
        fn name_cycles<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::cycles;
        }
        fn name_order<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::order;
        }
        fn name_walk<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Graph<N>>::walk;
        }
    };
};

// ashlar_graph::Turn
const _: () = {
    fn variants<N>(value: &ashlar_graph::Turn<N>) {
        match value {
            ashlar_graph::Turn::Run { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_graph::Turn::Skip { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_graph::Walk
const _: () = {
    const _: () = {
        fn name_turn<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Walk<N>>::turn;
        }
        fn name_done<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Walk<N>>::done;
        }
        fn name_is_finished<N>()
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            let _ = <ashlar_graph::Walk<N>>::is_finished;
        }
    };
};
