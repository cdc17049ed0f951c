//! What a run is limited to, and the pass that takes everything else out of the graph.
//!
//! A target keeps what it needs and nothing that needs it; what is excluded takes what needs it along. Of the rest, outputs of
//! the root module stay whose every resource stays. A resource that is named is filtered by instance as it is expanded; one
//! that is only needed stays whole.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{AbsResource, ConfigResource, ResourceInstance, Target};
use ashlar_diag::{Diag, Diags, Span};

/// What a run is limited to. Both lists empty: to nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// Only these, and what they need.
    pub targets: Vec<Target>,
    /// Not these, and not what needs them. Only looked at where there are no targets.
    pub excludes: Vec<Target>,
}

impl Selection {
    /// Of a run without limits.
    pub const fn whole() -> Self {
        Self {
            targets: Vec::new(),
            excludes: Vec::new(),
        }
    }

    /// Does it take everything?
    pub fn is_whole(&self) -> bool {
        self.targets.is_empty() && self.excludes.is_empty()
    }

    /// Is this instance of a resource in the graph taken? One that is only needed by something else is, whatever is named.
    pub(crate) fn takes(&self, instance: &ResourceInstance) -> bool {
        self.takes_alone(instance) || self.is_dependency(&instance.resource.config())
    }

    /// Returns whether a resource is in the graph only because a target needs it.
    pub(crate) fn is_dependency(&self, resource: &ConfigResource) -> bool {
        !self.targets.is_empty() && !self.targets.iter().any(|target| target.concerns(resource))
    }

    /// Is an object of this instance taken that nothing can refer to?
    pub(crate) fn takes_alone(&self, instance: &ResourceInstance) -> bool {
        let contains = |target: &Target| target.contains(instance);
        if self.targets.is_empty() {
            !self.excludes.iter().any(contains)
        } else {
            self.targets.iter().any(contains)
        }
    }

    /// What to remark on a plan that is limited.
    pub(crate) fn remark(&self) -> Option<Diag> {
        let detail = "This plan targets or excludes specific addresses, so it may omit changes that the \
            configuration requires. Create a full plan afterwards.";
        (!self.is_whole()).then(|| Diag::warning("Resource targeting is in effect", detail))
    }

    /// What to remark when such a plan was applied.
    pub fn remark_applied(&self) -> Option<Diag> {
        let detail = "The plan targeted or excluded specific addresses, so changes may remain and outputs \
            may be out of date. Create a full plan to check.";
        (!self.is_whole()).then(|| Diag::warning("Applied changes may be incomplete", detail))
    }

    /// The fault of moves that what is selected holds only one end of, or none: `moved` is each new address with the old.
    /// `span_of` finds the block that moves a resource.
    pub(crate) fn move_faults(
        &self,
        moved: &BTreeMap<ResourceInstance, ResourceInstance>,
        span_of: impl Fn(&AbsResource) -> Option<Span>,
    ) -> Diags {
        let ends = moved.iter().flat_map(|(to, from)| [from, to]);
        let left: BTreeSet<&AbsResource> = ends
            .filter(|instance| !self.takes_alone(instance))
            .map(|instance| &instance.resource)
            .collect();
        if left.is_empty() {
            return Diags::new();
        }
        let lines: Vec<String> = left.iter().map(|resource| format!("\n  {resource}")).collect();
        let mend = if self.targets.is_empty() {
            "stop excluding these addresses"
        } else {
            "also target these addresses"
        };
        let detail = format!(
            "The plan must include the old and the new address of every moved resource. Create a full \
             plan, or {mend}:{}",
            lines.concat()
        );
        Diags::from(Diag {
            context: left.into_iter().find_map(span_of),
            ..Diag::error("Moved resource instances excluded by targeting", detail)
        })
    }
}
