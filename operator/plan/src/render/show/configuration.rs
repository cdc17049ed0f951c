//! The `configuration` of a JSON plan: the declared blocks, with the constant value or the references of each
//! expression.
//!
//! Behavior reference: Terraform `internal/command/jsonconfig`.

mod expression;
mod providers;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{Mode, Module as ModuleAddr, Resource};
use ashlar_config::{DependsOn, ModuleCall, ResourceConfig, Tree, provisioner_schema};
use ashlar_eval::{Reference, evaluate_constant};
use ashlar_syntax::Expr;
use serde_json::{Value as Json, json};

use self::{
    expression::{arguments, expression, subject},
    providers::Providers,
};
use super::{
    find_schema,
    tree::{known, set_nonempty},
};
use crate::Schemas;

/// Converts the configuration, except for the `excluded` root resources. Defaults and constants are not redacted.
pub(super) fn configuration(tree: &Tree, schemas: &Schemas, excluded: BTreeSet<&Resource>) -> Json {
    let providers = Providers::of(tree, schemas);
    let document = Document {
        tree,
        schemas,
        excluded,
        providers,
    };
    let root = document.module(&ModuleAddr::root());
    object(
        [("root_module", root)],
        [("provider_config", document.providers.into_json())],
    )
}

struct Document<'a> {
    tree: &'a Tree,
    schemas: &'a Schemas,
    excluded: BTreeSet<&'a Resource>,
    providers: Providers,
}

impl Document<'_> {
    fn module(&self, path: &ModuleAddr) -> Json {
        let Some(module) = self.tree.members.get(path).map(|member| &member.module) else {
            return json!({});
        };

        let actions = module.actions.iter().map(|((kind, name), action)| {
            let provider = providers::key_of(&action.local_provider.to_string(), path);
            let members = [
                ("address", format!("action.{kind}.{name}").into()),
                ("count_expression", optional(action.count.as_ref())),
                ("for_each_expression", optional(action.for_each.as_ref())),
                ("name", json!(**name)),
                ("provider_config_key", provider.into()),
                ("type", json!(**kind)),
            ];
            object([], members)
        });

        let calls = by_name(&module.calls, |name, call| self.call(&path.child(name), call));
        let outputs = by_name(&module.outputs, |_, output| {
            let members = [
                ("depends_on", dependencies(&output.depends_on)),
                ("description", json!(output.description)),
                ("sensitive", output.sensitive.into()),
            ];
            object([("expression", expression(&output.value))], members)
        });

        let variables = by_name(&module.variables, |_, variable| {
            let default = variable
                .default
                .as_ref()
                .map(|value| ("default", known(value).into()));
            let members = [
                ("description", json!(variable.description)),
                ("sensitive", variable.sensitive.into()),
            ];
            object(default, members)
        });

        let is_listed = |resource: &Resource| {
            let is_excluded = path.is_root() && self.excluded.contains(resource);
            resource.mode != Mode::Ephemeral && !is_excluded
        };
        let mut resources: Vec<_> = module
            .resources
            .iter()
            .filter(|(resource, _)| is_listed(resource))
            .collect();
        resources.sort_by_cached_key(|(resource, _)| (resource.mode == Mode::Data, resource.to_string()));
        let resources = resources
            .iter()
            .map(|(resource, config)| self.resource(path, resource, config));

        let members = [
            ("actions", actions.collect()),
            ("module_calls", calls),
            ("outputs", outputs),
            ("resources", resources.collect()),
            ("variables", variables),
        ];
        object([], members)
    }

    fn call(&self, callee: &ModuleAddr, call: &ModuleCall) -> Json {
        let constant = |expr: &Option<Expr>| {
            let (value, _) = evaluate_constant(expr.as_ref()?);
            value.as_str().cloned()
        };
        let source = constant(&call.source).or_else(|| Some(self.tree.members.get(callee)?.source.clone()));
        let expressions = by_name(&self.tree.arguments(callee), |_, expr| expression(expr));

        let members = [
            ("count_expression", optional(call.count.as_ref())),
            ("depends_on", call.depends_on.as_deref().map(dependencies).into()),
            ("expressions", expressions),
            ("for_each_expression", optional(call.for_each.as_ref())),
            ("source", source.as_deref().into()),
            ("version_constraint", constant(&call.version).as_deref().into()),
        ];
        object([("module", self.module(callee))], members)
    }

    fn resource(&self, path: &ModuleAddr, resource: &Resource, config: &ResourceConfig) -> Json {
        let schema = find_schema(&config.provider_config.provider, resource, self.schemas);
        let expressions = schema.map(|schema| arguments(&config.body, &schema.block));
        let provider = self.providers.key(&config.local_provider.to_string(), path);
        let provisioners = config.provisioners.iter().map(|block| {
            let expressions = provisioner_schema(&block.kind).map(|schema| arguments(&block.body, schema));
            object(
                [],
                [("expressions", expressions.into()), ("type", json!(*block.kind))],
            )
        });

        let members = [
            ("address", resource.to_string().into()),
            ("count_expression", optional(config.count.as_ref())),
            ("depends_on", dependencies(&config.depends_on)),
            ("expressions", expressions.into()),
            ("for_each_expression", optional(config.for_each.as_ref())),
            ("mode", resource.mode.as_str().into()),
            ("name", json!(*resource.name)),
            ("provider_config_key", provider.into()),
            ("provisioners", provisioners.collect()),
            ("schema_version", schema.map_or(0, |schema| schema.version).into()),
            ("type", json!(*resource.kind)),
        ];
        object([], members)
    }
}

type Member = (&'static str, Json);

/// An object with the `required` members, and those `others` that are not null, false or empty.
fn object(required: impl IntoIterator<Item = Member>, others: impl IntoIterator<Item = Member>) -> Json {
    let mut object = Json::from_iter(required);
    for (name, value) in others {
        set_nonempty(&mut object, name, value);
    }
    object
}

fn by_name<T>(items: &BTreeMap<Arc<str>, T>, convert: impl Fn(&str, &T) -> Json) -> Json {
    items
        .iter()
        .map(|(name, item)| (&**name, convert(name, item)))
        .collect()
}

fn optional(expr: Option<&Expr>) -> Json {
    expr.map(expression).into()
}

fn dependencies(entries: &[DependsOn]) -> Json {
    let address = |entry: &DependsOn| {
        let reference = Reference::parse(&entry.traversal).ok().flatten()?;
        Some(subject(&reference))
    };
    entries.iter().filter_map(address).collect()
}

#[cfg(test)]
mod tests {
    use ashlar_config::{ModuleRequest, ModuleResolver, ResolvedModule, load};
    use ashlar_diag::{Diags, Sources};
    use ashlar_value::Dialect;

    use super::*;

    struct Child;

    impl ModuleResolver for Child {
        fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
            Ok(ResolvedModule {
                files: vec![("m/main.tf".into(), r#"variable "v" { default = null }"#.into())],
                folder: "m".into(),
            })
        }
    }

    #[test]
    fn empty_members_are_omitted_unless_required() {
        let text = r#"
            resource "t" "a" { count = 0 }
            resource "t" "excluded" {}
            module "m" {
              source     = "./m"
              v          = 1
              depends_on = [t.a]
            }
        "#;
        let files = vec![("main.tf".into(), text.into())];
        let (tree, errors) = load(
            files,
            Dialect::Terraform,
            &BTreeMap::new(),
            &mut Child,
            &mut Sources::new(),
        );
        assert!(errors.is_empty(), "{errors}");
        let excluded = Resource::new(Mode::Managed, "t", "excluded");
        let expected = json!({
            "resources": [{
                "address": "t.a", "mode": "managed", "type": "t", "name": "a", "provider_config_key": "t",
                "schema_version": 0, "count_expression": { "constant_value": 0 },
            }],
            "module_calls": { "m": {
                "source": "./m", "depends_on": ["t.a"], "expressions": { "v": { "constant_value": 1 } },
                "module": { "variables": { "v": { "default": null } } },
            }},
        });
        let actual = configuration(&tree, &Schemas::default(), [&excluded].into());
        assert_eq!(actual["root_module"], expected);
    }
}
