//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_graph::Graph as _;
use ashlar_graph::ReadyNode as _;
use ashlar_graph::ReadyNode::{Run as _, Skip as _};
use ashlar_graph::Turn as _;
use ashlar_graph::Turn::{Run as _, Skip as _};
use ashlar_graph::Walk as _;

// ashlar_graph::Graph
const _: () = {
    const _: () = {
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
    };
    const _: () = {
        fn call_new<N>() -> ashlar_graph::Graph<N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::new()
        }
        fn call_add<N>(a0: &mut ashlar_graph::Graph<N>, a1: N)
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::add(a0, a1)
        }
        fn call_insert<N>(a0: &mut ashlar_graph::Graph<N>, a1: N) -> usize
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::insert(a0, a1)
        }
        fn call_depend<N>(a0: &mut ashlar_graph::Graph<N>, a1: N, a2: N)
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::depend(a0, a1, a2)
        }
        fn call_link<N>(a0: &mut ashlar_graph::Graph<N>, a1: usize, a2: usize)
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::link(a0, a1, a2)
        }
        fn call_contains<N>(a0: &ashlar_graph::Graph<N>, a1: &N) -> bool
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::contains(a0, a1)
        }
        fn call_index_of<N>(a0: &ashlar_graph::Graph<N>, a1: &N) -> Option<usize>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::index_of(a0, a1)
        }
        fn call_get<'this, N>(a0: &'this ashlar_graph::Graph<N>, a1: usize) -> Option<&'this N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::get(a0, a1)
        }
        fn call_nodes<'this, N>(a0: &'this ashlar_graph::Graph<N>) -> impl Iterator<Item = &'this N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::nodes(a0)
        }
        fn call_len<N>(a0: &ashlar_graph::Graph<N>) -> usize
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::len(a0)
        }
        fn call_is_empty<N>(a0: &ashlar_graph::Graph<N>) -> bool
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::is_empty(a0)
        }
        fn call_dependencies<'this, N>(
            a0: &'this ashlar_graph::Graph<N>,
            a1: &N,
        ) -> impl Iterator<Item = &'this N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::dependencies(a0, a1)
        }
        fn call_dependency_indexes<N>(a0: &ashlar_graph::Graph<N>, a1: usize) -> impl Iterator<Item = usize>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::dependency_indexes(a0, a1)
        }
        fn call_dependents<'this, N>(
            a0: &'this ashlar_graph::Graph<N>,
            a1: &N,
        ) -> impl Iterator<Item = &'this N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::dependents(a0, a1)
        }
        fn call_transitive_dependents<'a, N>(
            a0: &'a ashlar_graph::Graph<N>,
            a1: impl IntoIterator<Item = &'a N>,
        ) -> std::collections::HashSet<&'a N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::transitive_dependents(a0, a1)
        }
        fn call_transitive_dependencies<'a, N>(
            a0: &'a ashlar_graph::Graph<N>,
            a1: impl IntoIterator<Item = &'a N>,
        ) -> std::collections::HashSet<&'a N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::transitive_dependencies(a0, a1)
        }
        fn call_subgraph<N>(a0: &ashlar_graph::Graph<N>, a1: impl Fn(&N) -> bool) -> ashlar_graph::Graph<N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::subgraph(a0, a1)
        }
        fn call_merge<N>(a0: &mut ashlar_graph::Graph<N>, a1: &ashlar_graph::Graph<N>)
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::merge(a0, a1)
        }
        fn call_cycles<N>(a0: &ashlar_graph::Graph<N>) -> Vec<Vec<N>>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::cycles(a0)
        }
        fn call_order<N>(a0: &ashlar_graph::Graph<N>) -> Option<Vec<N>>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::order(a0)
        }
        fn call_sorted_indexes<N>(a0: &ashlar_graph::Graph<N>) -> Option<Vec<usize>>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::sorted_indexes(a0)
        }
        fn call_walk<N>(a0: &ashlar_graph::Graph<N>) -> ashlar_graph::Walk<N>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Graph<N>>::walk(a0)
        }
    };
    fn traits_0<N>(value: ashlar_graph::Graph<N>) -> impl Send + Sync
    where
        N: Sync + Send,
    {
        value
    }
    fn traits_1<N>(value: ashlar_graph::Graph<N>) -> impl Unpin + Default {
        value
    }
    fn traits_2<N>(value: ashlar_graph::Graph<N>) -> impl Clone
    where
        N: Clone,
    {
        value
    }
    fn traits_3<N>(value: ashlar_graph::Graph<N>) -> impl std::fmt::Debug
    where
        N: std::fmt::Debug,
    {
        value
    }
};

// ashlar_graph::ReadyNode
const _: () = {
    fn variants<N>(value: &ashlar_graph::ReadyNode<N>) {
        match value {
            ashlar_graph::ReadyNode::Run(f_0) => {
                let _: *const N = f_0;
            }
            ashlar_graph::ReadyNode::Skip(f_0) => {
                let _: *const N = f_0;
            }
        }
    }
    fn traits_0<N>(value: ashlar_graph::ReadyNode<N>) -> impl Send
    where
        N: Send,
    {
        value
    }
    fn traits_1<N>(value: ashlar_graph::ReadyNode<N>) -> impl Sync
    where
        N: Sync,
    {
        value
    }
    fn traits_2<N>(value: ashlar_graph::ReadyNode<N>) -> impl Unpin
    where
        N: Unpin,
    {
        value
    }
    fn traits_3<N>(value: ashlar_graph::ReadyNode<N>) -> impl Clone
    where
        N: Clone,
    {
        value
    }
    fn traits_4<N>(value: ashlar_graph::ReadyNode<N>) -> impl Copy
    where
        N: Copy,
    {
        value
    }
    fn traits_5<N>(value: ashlar_graph::ReadyNode<N>) -> impl std::fmt::Debug
    where
        N: std::fmt::Debug,
    {
        value
    }
    fn traits_6<N>(value: ashlar_graph::ReadyNode<N>) -> impl PartialEq
    where
        N: PartialEq,
    {
        value
    }
    fn traits_7<N>(value: ashlar_graph::ReadyNode<N>) -> impl Eq
    where
        N: Eq,
    {
        value
    }
};

// ashlar_graph::Turn
const _: () = {
    fn same_type<N>(value: std::marker::PhantomData<ashlar_graph::Turn<N>>) {
        let _: std::marker::PhantomData<ashlar_graph::ReadyNode<N>> = value;
    }
};

// ashlar_graph::Walk
const _: () = {
    const _: () = {
        fn call_turn<N>(a0: &mut ashlar_graph::Walk<N>) -> Option<ashlar_graph::ReadyNode<N>>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Walk<N>>::turn(a0)
        }
    };
    const _: () = {
        fn call_next_ready<N>(a0: &mut ashlar_graph::Walk<N>) -> Option<ashlar_graph::ReadyNode<N>>
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Walk<N>>::next_ready(a0)
        }
        fn call_done<N>(a0: &mut ashlar_graph::Walk<N>, a1: &N, a2: bool)
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Walk<N>>::done(a0, a1, a2)
        }
        fn call_is_finished<N>(a0: &ashlar_graph::Walk<N>) -> bool
        where
            N: Clone + Eq + std::hash::Hash + Ord,
        {
            <ashlar_graph::Walk<N>>::is_finished(a0)
        }
    };
    fn traits_0<N>(value: ashlar_graph::Walk<N>) -> impl Send + Sync
    where
        N: Sync + Send,
    {
        value
    }
    fn traits_1<N>(value: ashlar_graph::Walk<N>) -> impl Unpin {
        value
    }
    fn traits_2<N>(value: ashlar_graph::Walk<N>) -> impl Clone
    where
        N: Clone,
    {
        value
    }
    fn traits_3<N>(value: ashlar_graph::Walk<N>) -> impl std::fmt::Debug
    where
        N: std::fmt::Debug,
    {
        value
    }
};
