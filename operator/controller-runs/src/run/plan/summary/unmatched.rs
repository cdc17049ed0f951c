//! Warns about names in the spec and in policy rules that match nothing in the configuration or its
//! providers. Pure.

use std::collections::BTreeSet;

use ashlar_addr::{Provider, ResourceInstance, Target};
use ashlar_config::Tree;
use ashlar_controller_model::{
    run::request::RunSettings,
    settings::{inputs::RunInputs, variables::Precedence},
};
use ashlar_diag::Diag;
use ashlar_plan::{Mode, Plan, Schemas};
use ashlar_policy::{NameKind, RuleName, Rules};
use ashlar_runner::BackendAccess;
use ashlar_value::schema::Block;

/// The warnings for a plan. `tree` must be the current configuration. Do not call this for a plan of the last applied
/// configuration, because the names in the spec may have changed since that apply.
pub(crate) fn warnings(
    plan: &Plan,
    tree: &Tree,
    schemas: &Schemas,
    inputs: &RunInputs,
    settings: &RunSettings,
    rules: &Rules,
) -> Vec<Diag> {
    let has_backend = settings.backend.is_some() || settings.replica.is_some();
    let mut warnings = providers(tree, schemas, inputs, has_backend);
    warnings.extend(variables(tree, inputs));
    warnings.extend(addresses(plan, tree));
    warnings.extend(rule_names(schemas, &planned_types(plan, schemas), rules));
    warnings
}

/// Warns about the ProviderConfigs and sidecars of providers that the plan does not use.
fn providers(tree: &Tree, schemas: &Schemas, inputs: &RunInputs, has_backend: bool) -> Vec<Diag> {
    let used: BTreeSet<_> = schemas.keys().map(Provider::to_string).collect();

    // A backend can take its credentials from a ProviderConfig. If the run reads a remote state, such a ProviderConfig
    // can have an effect although the configuration does not use its provider.
    let mut resources = tree
        .members
        .values()
        .flat_map(|member| member.module.resources.keys());
    let reads_states = has_backend || resources.any(|resource| &*resource.kind == "terraform_remote_state");
    let configured = inputs.providers.iter().enumerate();
    let configured = configured
        .filter(|(_, config)| !reads_states || !BackendAccess::uses_provider(&config.provider))
        .map(|(index, config)| (format!("configRefs[{index}]"), &config.provider));

    // Without `spec.providers.sidecars`, the Workspace gets every sidecar that is on offer, so an unused one is no mistake.
    let mut settings: Vec<_> = configured.collect();
    if inputs.settings.contains_key("providers.sidecars") {
        settings.extend(
            inputs
                .sidecars
                .iter()
                .map(|provider| ("sidecars".to_owned(), provider)),
        );
    }

    let list = used.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
    settings
        .into_iter()
        .filter(|(_, provider)| !used.contains(*provider))
        .map(|(field, provider)| {
            let detail = format!("spec.providers.{field} is for {provider}, but the plan uses [{list}].");
            Diag::warning("Provider setting has no effect", detail)
        })
        .collect()
}

/// Warns about each `TF_VAR_` variable that the root module does not declare.
fn variables(tree: &Tree, inputs: &RunInputs) -> Vec<Diag> {
    let values = inputs.variables.iter();
    values
        .filter(|(name, value)| {
            value.precedence == Precedence::Environment && !tree.root().variables.contains_key(name.as_str())
        })
        .map(|(name, _)| {
            let detail =
                format!("spec.env sets TF_VAR_{name}, but the root module does not declare that variable.");
            Diag::warning("Value for undeclared variable", detail)
        })
        .collect()
}

/// Warns about the addresses in `spec.plan` that match nothing.
fn addresses(plan: &Plan, tree: &Tree) -> Vec<Diag> {
    // A complete plan has no targets or exclusions, and `plan_warnings` checks its addresses in `spec.plan.replace`.
    if plan.is_complete() {
        return Vec::new();
    }

    let options = &plan.options;
    let selection = &options.selection;
    let stored = plan.previous_state.objects().chain(plan.prior_state.objects());
    let planned = plan.changes.iter().map(|change| change.address.clone());
    let instances: Vec<_> = stored.map(|(address, ..)| address).chain(planned).collect();
    // Only a normal plan without deferred changes shows which instance keys the configuration has.
    let checks_keys = options.mode == Mode::Normal && plan.deferred.is_empty();
    let replaced: Vec<_> = options.replace.iter().cloned().map(Target::Instance).collect();

    let mut warnings = Vec::new();
    for (field, targets, checks_keys) in [
        ("targets", &selection.targets, checks_keys),
        ("exclude", &selection.excludes, checks_keys),
        ("replace", &replaced, false),
    ] {
        for target in targets {
            if !has_match(target, tree, &instances, checks_keys) {
                let detail = format!(
                    "spec.plan.{field} names {target}, which matches no resource instance in the state or the plan."
                );
                warnings.push(Diag::warning("Address matches nothing", detail));
            }
        }
    }
    warnings
}

/// Whether `target` matches a declaration or an instance. With `checks_keys`, a target that has an instance
/// key must match an instance.
fn has_match(target: &Target, tree: &Tree, instances: &[ResourceInstance], checks_keys: bool) -> bool {
    let is_declared = match target {
        Target::Module(module) => tree.members.contains_key(&module.config()),
        Target::Resource(resource) | Target::Instance(ResourceInstance { resource, .. }) => {
            tree.resource(&resource.config()).is_some()
        }
    };
    let needs_instance = checks_keys && target.to_string().contains('[');
    (is_declared && !needs_instance) || instances.iter().any(|instance| target.contains(instance))
}

/// The schemas of the resource and data source types in the plan. Schemas are loaded on demand, so this avoids loading
/// those of other types.
fn planned_types<'a>(plan: &'a Plan, schemas: &'a Schemas) -> Vec<(&'a str, &'a Block)> {
    let types: BTreeSet<_> = plan
        .changes
        .iter()
        .map(|change| &*change.address.resource.resource.kind)
        .collect();

    let mut blocks = Vec::new();
    for ty in types {
        for schema in schemas.values() {
            let found = [schema.resources.get(ty), schema.data_sources.get(ty)];
            blocks.extend(found.into_iter().flatten().map(|schema| (ty, &schema.block)));
        }
    }
    blocks
}

/// Warns about the providers, types and attributes that rules name, and that are probably typos.
fn rule_names(schemas: &Schemas, planned: &[(&str, &Block)], rules: &Rules) -> Vec<Diag> {
    let addresses: Vec<_> = schemas.keys().map(Provider::to_string).collect();
    let providers: Vec<_> = addresses.iter().map(String::as_str).collect();
    let types = schemas.values().flat_map(|schema| {
        let resources = schema.resources.keys().chain(schema.data_sources.keys());
        resources.chain(schema.actions.keys())
    });
    let types: Vec<_> = types.map(|ty| &**ty).collect();

    let texts = rules.check_names(|name| match name.kind {
        NameKind::Provider => name
            .intended(&providers)
            .map(|used| format!("the plan uses {used}, not {}", name.text)),
        NameKind::ResourceType => unknown_type(name, &types),
        NameKind::Attribute => unknown_attribute(name, planned, schemas),
        _ => None,
    });
    let warning = |text: String| Diag::warning("Unknown name in a rule", text + ".");
    texts.into_iter().map(warning).collect()
}

/// Describes a resource type in a rule that is probably a typo. `types` has all types of the plan's providers.
///
/// A policy also covers Workspaces with other providers. So an unknown type is reported only if it resembles one of
/// `types`, or has the same provider prefix, such as `aws_`.
fn unknown_type(name: RuleName<'_>, types: &[&str]) -> Option<String> {
    let text = name.text;
    if let Some(intended) = name.intended(types) {
        return Some(format!("unknown type {text}, similar to {intended}"));
    }

    let provider_prefix = &text[..=text.find('_')?];
    let is_unknown = !name.is_among(types) && types.iter().any(|ty| ty.starts_with(provider_prefix));
    is_unknown.then(|| format!("unknown type {text}"))
}

/// Describes an attribute name in a rule that is probably a typo.
///
/// A rule can also select types that are not in the plan, and those types may have the attribute. So an unknown name is
/// reported only if at least two of these conditions hold:
///
/// - The name resembles an attribute of a selected type in the plan.
/// - The plan has every type that the rule selects.
/// - No type of the plan's providers has the attribute.
fn unknown_attribute(name: RuleName<'_>, planned: &[(&str, &Block)], schemas: &Schemas) -> Option<String> {
    let text = name.text;
    let selected = planned.iter().filter(|(ty, _)| name.may_select(ty));
    let known = selected.flat_map(|(_, block)| block.attributes.keys().chain(block.blocks.keys()));
    let known: Vec<_> = known.map(|name| &**name).collect();
    let planned_types: Vec<_> = planned.iter().map(|(ty, _)| *ty).collect();
    let has_all_types = name.has_only_types(&planned_types);
    let exists_elsewhere = || {
        let mut all = schemas
            .values()
            .flat_map(|schema| schema.resources.iter().chain(schema.data_sources.iter()));
        all.any(|(_, schema)| {
            schema.block.attributes.contains_key(text) || schema.block.blocks.contains_key(text)
        })
    };

    match name.intended(&known) {
        Some(intended) if has_all_types || !exists_elsewhere() => {
            Some(format!("unknown attribute {text}, similar to {intended}"))
        }
        None if has_all_types && !name.is_among(&known) && !exists_elsewhere() => {
            Some(format!("unknown attribute {text}"))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use ashlar_api::{Approval, PlanPolicySpec};
    use ashlar_diag::Sources;
    use ashlar_runner::load_module;
    use ashlar_value::{
        Dialect,
        schema::{NestedBlock, Nesting, ProviderSchema},
    };
    use serde_json::json;

    use super::*;
    use ashlar_controller_model::settings::inputs::ProviderInputs;

    const AWS: &str = "registry.terraform.io/hashicorp/aws";

    fn load(text: &str) -> Tree {
        let files = [("main.tf".into(), text.into())];
        load_module(
            &files,
            Dialect::Terraform,
            &BTreeMap::new(),
            &mut (),
            &mut Sources::new(),
        )
        .0
    }

    #[test]
    fn settings_for_a_provider_that_the_plan_lacks_are_reported() {
        let schemas = Schemas::from([("forge.test/studio/kiln".parse().unwrap(), Default::default())]);
        let config = |provider: &str| ProviderInputs {
            provider: provider.to_owned(),
            env: Vec::new(),
            files: Vec::new(),
        };
        let inputs = RunInputs {
            providers: [
                "forge.test/studio/kiln",
                "registry.terraform.io/studio/kiln",
                AWS,
                "registry.opentofu.org/hashicorp/google",
            ]
            .map(config)
            .into(),
            sidecars: ["registry.terraform.io/hashicorp/random".to_owned()].into(),
            ..RunInputs::default()
        };
        assert_eq!(providers(&load(""), &schemas, &inputs, false).len(), 3);
        assert_eq!(providers(&load(""), &schemas, &inputs, true).len(), 1);
        let tree = load(r#"data "terraform_remote_state" "a" { backend = "s3" }"#);
        let warnings = providers(&tree, &schemas, &inputs, false);
        assert_eq!(
            Vec::from_iter(warnings.iter().map(|warning| &*warning.detail)),
            [
                "spec.providers.configRefs[1] is for registry.terraform.io/studio/kiln, but the plan uses [forge.test/studio/kiln]."
            ]
        );
    }

    #[test]
    fn an_address_must_be_declared_or_have_an_instance() {
        let tree = load("resource \"a_b\" \"empty\" {}\nresource \"a_b\" \"many\" {}\n");
        let instances = ["a_b.many[0]", "module.removed.a_b.c"].map(|text| text.parse().unwrap());
        for (target, checks_keys, expected) in [
            ("a_b.empty", true, true),
            ("a_b.emtpy", false, false),
            ("a_b.many[0]", true, true),
            ("a_b.many[1]", true, false),
            ("a_b.many[1]", false, true),
            ("module.removed", true, true),
            ("module.other", true, false),
        ] {
            let found = has_match(&target.parse().unwrap(), &tree, &instances, checks_keys);
            assert_eq!(found, expected, "{target}");
        }
    }

    #[test]
    fn a_rule_has_one_warning_for_the_names_that_point_to_a_provider_of_the_plan() {
        let mut schema = ProviderSchema::default();
        schema
            .resources
            .insert("aws_s3_bucket".into(), Default::default());
        let schemas = Schemas::from([(AWS.parse().unwrap(), schema.into())]);
        let mut block = Block::default();
        let acl = NestedBlock {
            nesting: Nesting::Single,
            block: Block::default(),
            min_items: 0,
            max_items: 1,
        };
        block.blocks.insert("acl".into(), acl);
        let check = |types: &[&str], expression: &str| {
            let rule =
                json!({"name": "r", "effect": "Deny", "changes": {"types": types}, "expression": expression});
            let policy: PlanPolicySpec = serde_json::from_value(json!({"rules": [rule]})).unwrap();
            let warnings = rule_names(
                &schemas,
                &[("aws_s3_bucket", &block)],
                &Rules::new([("p", &policy)], &Approval::default()),
            );
            Vec::from_iter(warnings.iter().map(|warning| warning.detail.clone()))
        };
        let tofu = "registry.opentofu.org/hashicorp/aws";
        let valid = ["aws_s3_bucket", "aws_s*", "aws*", "google_x", "awscc_s3_bucket"];
        assert_eq!(
            check(&valid, &format!("change.provider in ['{AWS}', '{tofu}']")),
            [""; 0]
        );
        assert_eq!(
            check(&[], &format!("change.provider == '{tofu}'")),
            [format!("rule p/r: the plan uses {AWS}, not {tofu}.")]
        );
        assert_eq!(
            check(&["asw_s3_bucket", "aws_queue"], "true"),
            ["rule p/r: unknown type asw_s3_bucket, similar to aws_s3_bucket; unknown type aws_queue."]
        );
        assert_eq!(
            check(&[], "change.type.startsWith('aws_s3_bukcet')"),
            ["rule p/r: unknown type aws_s3_bukcet*, similar to aws_s3_bucket."]
        );
        for (types, expression, expected) in [
            (&[][..], "has(change.after.alc)", Some("alc, similar to acl")),
            (
                &[],
                "change.before.?acls.orValue('') == ''",
                Some("acls, similar to acl"),
            ),
            (&["aws_s3_bucket"], "'region' in change.after", Some("region")),
            (&["aws_s3_bucket"], "change.after['acl'].inner == ''", None),
            (&["aws_*"], "has(change.after.region)", None),
            (&["google_x"], "has(change.after.acls)", None),
        ] {
            let expected = expected.map(|text| format!("rule p/r: unknown attribute {text}."));
            assert_eq!(check(types, expression), Vec::from_iter(expected), "{expression}");
        }
    }
}
