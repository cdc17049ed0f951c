//! The addresses that select part of a configuration, as in `-target`.
//!
//! Behavior reference: Terraform `internal/addrs/parse_target.go` and `TargetContains`.

use std::fmt;

use crate::{AbsResource, ConfigResource, InstanceKey, ModuleInstance, ResourceInstance, parse::ParseError};

/// A module, resource or resource instance selected by the user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Target {
    /// A module and its descendants. If the last call has no key, all its instances are selected.
    Module(ModuleInstance),
    /// All instances of a resource.
    Resource(AbsResource),
    /// One instance, by its key.
    Instance(ResourceInstance),
}

impl Target {
    /// Whether the target includes a resource instance.
    pub fn contains(&self, instance: &ResourceInstance) -> bool {
        match self {
            Target::Module(module) => module_contains(module, &instance.resource.module),
            Target::Resource(resource) => *resource == instance.resource,
            Target::Instance(target) => target == instance,
        }
    }

    /// Whether the target includes an entire module instance.
    pub fn contains_module(&self, module: &ModuleInstance) -> bool {
        matches!(self, Target::Module(outer) if module_contains(outer, module))
    }

    /// Whether the target includes every possible instance of a resource.
    pub fn contains_all(&self, resource: &ConfigResource) -> bool {
        match self {
            Target::Module(module) => !module.has_keys() && self.overlaps(resource),
            Target::Resource(target) => !target.module.has_keys() && self.overlaps(resource),
            Target::Instance(_) => false,
        }
    }

    /// Whether the target can include any instance of a resource.
    pub fn overlaps(&self, resource: &ConfigResource) -> bool {
        match self {
            Target::Module(module) => resource.module.0.starts_with(&module.config().0),
            Target::Resource(target) | Target::Instance(ResourceInstance { resource: target, .. }) => {
                target.config() == *resource
            }
        }
    }

    /// Whether the target matches a dependency, which the state records without instance keys. As in Terraform, a
    /// module target that has a key never matches.
    pub fn matches_dependency(&self, resource: &ConfigResource) -> bool {
        match self {
            Target::Module(_) => self.contains_all(resource),
            Target::Resource(_) | Target::Instance(_) => self.overlaps(resource),
        }
    }
}

/// Whether `inner` is `outer` or one of its descendants.
fn module_contains(outer: &ModuleInstance, inner: &ModuleInstance) -> bool {
    let Some(((name, key), parents)) = outer.0.split_last() else {
        return true;
    };
    let Some((inner_name, inner_key)) = inner.0.get(parents.len()) else {
        return false;
    };

    // A missing key matches all instances only in the last step. Earlier steps must be equal.
    inner.0.starts_with(parents) && name == inner_name && (*key == InstanceKey::None || key == inner_key)
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Module(module) => module.fmt(f),
            Target::Resource(resource) => resource.fmt(f),
            Target::Instance(instance) => instance.fmt(f),
        }
    }
}

impl std::str::FromStr for Target {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        if text.is_empty() {
            let reason = "expected a module or resource address";
            return Err(ParseError::new(text, 0, reason));
        }

        if let Ok(module) = text.parse() {
            return Ok(Self::Module(module));
        }
        let instance: ResourceInstance = text.parse()?;
        Ok(match instance.key {
            InstanceKey::None => Self::Resource(instance.resource),
            _ => Self::Instance(instance),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn targets_round_trip() {
        for text in [
            "module.a",
            "module.a[0].module.b[\"k\"]",
            "a.b",
            "module.a.data.a.b[\"x\"]",
        ] {
            assert_eq!(text.parse::<Target>().unwrap().to_string(), text);
        }
        for text in ["", "a", "module", "module.a.", "a.b."] {
            assert!(text.parse::<Target>().is_err(), "{text}");
        }
    }

    fn check(target: &str, instance: &str, expected: bool) {
        let (target, instance): (Target, ResourceInstance) =
            (target.parse().unwrap(), instance.parse().unwrap());
        assert_eq!(target.contains(&instance), expected, "{target} {instance}");
    }

    #[test]
    fn a_target_contains_its_descendants() {
        check("a.b", "a.b", true);
        check("a.b", "a.b[0]", true);
        check("a.b[0]", "a.b[1]", false);
        check("a.b", "module.m.a.b", false);
        check("module.m", "module.m.a.b", true);
        check("module.m", "module.m[\"k\"].module.n[2].a.b", true);
        check("module.m[0]", "module.m[1].a.b", false);
        check("module.m.module.n", "module.m[1].module.n.a.b", false);
        check("module.m.module.n", "module.m.a.b", false);
    }

    #[test]
    fn dependencies_match_unless_a_module_target_has_a_key() {
        let matches_dependency = |target: &str, resource: &str| {
            let target: Target = target.parse().unwrap();
            target.matches_dependency(&resource.parse().unwrap())
        };
        assert!(matches_dependency("module.m", "module.m.module.n.a.b"));
        assert!(!matches_dependency("module.m[0]", "module.m.a.b"));
        assert!(matches_dependency("a.b[0]", "a.b"));
        assert!(!matches_dependency("module.m", "a.b"));
        assert!(!matches_dependency("a.b", "module.m.a.b"));
    }

    #[test]
    fn a_target_selects_all_some_or_no_instances() {
        let check = |text: &str, some: bool, all: bool| {
            let resource = "module.m.a.b".parse().unwrap();
            let target: Target = text.parse().unwrap();
            assert_eq!(target.overlaps(&resource), some, "{text}");
            assert_eq!(target.contains_all(&resource), all, "{text}");
        };
        check("module.m", true, true);
        check("module.m[0]", true, false);
        check("module.m.a.b", true, true);
        check("module.m[0].a.b", true, false);
        check("module.m.a.b[0]", true, false);
        check("module.m.a.c", false, false);
        check("module.m.module.n", false, false);
    }
}
