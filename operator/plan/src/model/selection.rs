//! The addresses that a run targets or excludes.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{AbsResource, ConfigResource, ModuleInstance, ResourceInstance, Target};
use ashlar_diag::{Diag, DiagKind, Diags, Span};

/// The addresses that a run targets or excludes. If both lists are empty, everything is selected.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// Restricts the run to these addresses and their dependencies.
    pub targets: Vec<Target>,
    /// Omits these addresses and their dependents. It is ignored if there are targets.
    pub excludes: Vec<Target>,
}

impl Selection {
    /// Selects everything.
    pub const fn whole() -> Self {
        Self {
            targets: Vec::new(),
            excludes: Vec::new(),
        }
    }

    /// Whether everything is selected.
    pub fn is_whole(&self) -> bool {
        self.targets.is_empty() && self.excludes.is_empty()
    }

    /// Whether to plan this instance, given that its resource is in the targeted graph. If the resource is there only as
    /// the dependency of a target, all of its instances are planned.
    pub(crate) fn includes(&self, instance: &ResourceInstance) -> bool {
        self.includes_directly(instance) || self.is_dependency(&instance.resource.config())
    }

    /// Whether [`Self::includes`] can be true for an instance of `resource` in `module` or its descendants. `known` has the
    /// addresses of the resource in those of the module instances whose keys are known.
    pub(crate) fn may_include_within(
        &self,
        module: &ModuleInstance,
        resource: &ConfigResource,
        known: &[AbsResource],
    ) -> bool {
        if self.targets.is_empty() {
            let is_excluded = |address: &AbsResource| {
                self.excludes.iter().any(|excluded| match excluded {
                    Target::Module(_) => excluded.contains_module(&address.module),
                    Target::Resource(excluded) => excluded == address,
                    Target::Instance(_) => false,
                })
            };
            let excludes_module = self
                .excludes
                .iter()
                .any(|excluded| excluded.contains_module(module));
            return !excludes_module && (known.is_empty() || !known.iter().all(is_excluded));
        }

        let reaches_module = |target: &Target| {
            let targeted = match target {
                Target::Module(targeted) => targeted,
                Target::Resource(targeted) => &targeted.module,
                Target::Instance(targeted) => &targeted.resource.module,
            };
            target.contains_module(module) || targeted.0.starts_with(&module.0)
        };
        let mut targets = self.targets.iter();
        self.is_dependency(resource)
            || targets.any(|target| target.overlaps(resource) && reaches_module(target))
    }

    /// Returns whether a resource is in the graph only because a target needs it.
    pub(crate) fn is_dependency(&self, resource: &ConfigResource) -> bool {
        !self.targets.is_empty() && !self.targets.iter().any(|target| target.overlaps(resource))
    }

    /// Whether the addresses themselves select this instance, without regard to dependencies.
    pub(crate) fn includes_directly(&self, instance: &ResourceInstance) -> bool {
        let contains = |target: &Target| target.contains(instance);
        if self.targets.is_empty() {
            !self.excludes.iter().any(contains)
        } else {
            self.targets.iter().any(contains)
        }
    }

    /// The warning for creating a targeted plan.
    pub(crate) fn plan_warning(&self) -> Option<Diag> {
        let detail = "This plan targets or excludes specific addresses, so it may omit changes that the \
            configuration requires. Create a full plan afterwards.";
        (!self.is_whole()).then(|| Diag::warning(DiagKind::TargetingInEffect, detail))
    }

    /// The warning for applying a targeted plan.
    pub fn apply_warning(&self) -> Option<Diag> {
        let detail = "Only part of the configuration was applied. Run a plan without targets or exclusions \
            to find the remaining resource and output changes.";
        (!self.is_whole()).then(|| Diag::warning("Applied changes may be incomplete", detail))
    }

    /// Reports moves whose source or destination is not selected. `moved` maps new addresses to old ones, and `span_of`
    /// finds the block that moves a resource.
    pub(crate) fn move_errors(
        &self,
        moved: &BTreeMap<ResourceInstance, ResourceInstance>,
        span_of: impl Fn(&AbsResource) -> Option<Span>,
    ) -> Diags {
        let ends = moved.iter().flat_map(|(to, from)| [from, to]);
        let omitted: BTreeSet<&AbsResource> = ends
            .filter(|instance| !self.includes_directly(instance))
            .map(|instance| &instance.resource)
            .collect();
        if omitted.is_empty() {
            return Diags::new();
        }

        let lines: Vec<String> = omitted.iter().map(|resource| format!("\n  {resource}")).collect();
        let advice = if self.targets.is_empty() {
            "stop excluding these addresses"
        } else {
            "also target these addresses"
        };
        let detail = format!(
            "The plan must include the old and the new address of every moved resource. Create a full \
             plan, or {advice}:{}",
            lines.concat()
        );
        Diags::from(Diag {
            context: omitted.into_iter().find_map(span_of),
            ..Diag::error("Moved resource instances excluded by targeting", detail)
        })
    }
}
