//! The `configuration` of a JSON plan: the declared blocks, with the constant value or the references of each
//! expression.
//!
//! Behavior reference: Terraform `internal/command/jsonconfig`.

mod expression;
mod providers;

use std::collections::BTreeSet;

use ashlar_addr::{Mode, Module as ModuleAddr, Resource};
use ashlar_config::{DependsOn, Module, ModuleCall, ResourceConfig, Tree, provisioner_schema};
use ashlar_eval::{Reference, Variable, evaluate_constant};
use ashlar_value::{
    Type,
    schema::{self, Attribute, AttributeType},
};
use serde_json::{Value as Json, json};

use self::{
    expression::{arguments, expression, subject},
    providers::Providers,
};
use super::{find_schema, tree::set_nonempty};
use crate::Schemas;

/// Converts the configuration, except for the `excluded` root resources. Defaults and constants are not redacted.
pub(super) fn configuration(tree: &Tree, schemas: &Schemas, excluded: BTreeSet<&Resource>) -> Json {
    let converter = Converter {
        excluded,
        tree,
        schemas,
        providers: Providers::of(tree, schemas),
    };
    let mut out = json!({});
    out["root_module"] = converter.module(&ModuleAddr::root());
    set_nonempty(&mut out, "provider_config", converter.providers.into_json());
    out
}

struct Converter<'a> {
    excluded: BTreeSet<&'a Resource>,
    tree: &'a Tree,
    schemas: &'a Schemas,
    providers: Providers,
}

impl Converter<'_> {
    fn module(&self, path: &ModuleAddr) -> Json {
        let mut out = json!({});
        let Some(member) = self.tree.members.get(path) else {
            return out;
        };
        let module = &member.module;
        let outputs = module.outputs.iter().map(|(name, output)| {
            let mut entry = json!({});
            set_nonempty(&mut entry, "sensitive", output.sensitive.into());
            entry["expression"] = expression(&output.value);
            set_nonempty(&mut entry, "depends_on", depends_on(&output.depends_on));
            set_nonempty(&mut entry, "description", output.description.clone().into());
            (name.to_string(), entry)
        });
        set_nonempty(&mut out, "outputs", outputs.collect());
        set_nonempty(&mut out, "resources", self.resources(path, module));
        let calls = module.calls.iter().map(|(name, call)| {
            let inner = path.child(name.clone());
            (name.to_string(), self.call(&inner, call))
        });
        set_nonempty(&mut out, "module_calls", calls.collect());
        let variables = module.variables.iter();
        let variables = variables.map(|(name, declared)| (name.to_string(), variable(declared)));
        set_nonempty(&mut out, "variables", variables.collect());
        let actions = module.actions.iter().map(|((kind, name), action)| {
            // Terraform resolves inherited provider configurations only for resources, not for actions.
            let key = providers::key_of(&action.local_provider.to_string(), path);
            let mut entry = json!({});
            entry["address"] = format!("action.{kind}.{name}").into();
            entry["type"] = (**kind).into();
            entry["name"] = (**name).into();
            entry["provider_config_key"] = key.into();
            set_repetition(&mut entry, action.count.as_ref(), action.for_each.as_ref());
            entry
        });
        set_nonempty(&mut out, "actions", actions.collect());
        out
    }

    /// Lists managed resources and then data sources, each sorted by address.
    fn resources(&self, path: &ModuleAddr, module: &Module) -> Json {
        let mut entries: Vec<_> = module
            .resources
            .iter()
            .filter(|(resource, _)| resource.mode != Mode::Ephemeral)
            .filter(|(resource, _)| !path.is_root() || !self.excluded.contains(resource))
            .map(|(resource, config)| {
                let entry = self.resource(path, resource, config);
                (resource.mode == Mode::Data, resource.to_string(), entry)
            })
            .collect();
        entries.sort_by(|(data, a, _), (other, b, _)| (data, a).cmp(&(other, b)));
        entries.into_iter().map(|(_, _, entry)| entry).collect()
    }

    fn resource(&self, path: &ModuleAddr, resource: &Resource, config: &ResourceConfig) -> Json {
        let schema = find_schema(&config.provider_config.provider, resource, self.schemas);
        let key = self.providers.key(&config.local_provider.to_string(), path);
        let mut out = json!({});
        out["address"] = resource.to_string().into();
        out["mode"] = resource.mode.as_str().into();
        out["type"] = (*resource.kind).into();
        out["name"] = (*resource.name).into();
        out["provider_config_key"] = key.into();
        let provisioners = config.provisioners.iter().map(|provisioner| {
            let mut entry = json!({});
            entry["type"] = (*provisioner.kind).into();
            let schema = provisioner_schema(&provisioner.kind);
            let inner = schema.map_or(Json::Null, |schema| arguments(&provisioner.body, schema));
            set_nonempty(&mut entry, "expressions", inner);
            entry
        });
        set_nonempty(&mut out, "provisioners", provisioners.collect());
        if let Some(schema) = schema {
            set_nonempty(&mut out, "expressions", arguments(&config.body, &schema.block));
        }
        let version = schema.map_or(0, |schema| schema.version);
        out["schema_version"] = version.into();
        set_repetition(&mut out, config.count.as_ref(), config.for_each.as_ref());
        set_nonempty(&mut out, "depends_on", depends_on(&config.depends_on));
        out
    }

    fn call(&self, path: &ModuleAddr, call: &ModuleCall) -> Json {
        let mut out = json!({});
        let text = |expr: Option<&ashlar_syntax::Expr>| {
            let (value, _) = evaluate_constant(expr?);
            value.as_str().map(ToString::to_string)
        };
        let source = text(call.source.as_ref());
        let source = source.or_else(|| Some(self.tree.members.get(path)?.source.to_string()));
        set_nonempty(&mut out, "source", source.into());
        set_nonempty(&mut out, "version_constraint", text(call.version.as_ref()).into());
        set_repetition(&mut out, call.count.as_ref(), call.for_each.as_ref());
        if let Some(member) = self.tree.members.get(path) {
            let schema = call_schema(&member.module);
            set_nonempty(&mut out, "expressions", arguments(&call.body, &schema));
        }
        out["module"] = self.module(path);
        let dependencies = call.depends_on.as_deref().unwrap_or_default();
        set_nonempty(&mut out, "depends_on", depends_on(dependencies));
        out
    }
}

/// Builds the schema of a call to this module from its variables.
pub(super) fn call_schema(module: &Module) -> schema::Block {
    let attributes = module.variables.iter().map(|(name, variable)| {
        let attribute = Attribute {
            ty: AttributeType::Plain(Type::Dynamic),
            required: variable.default.is_none(),
            optional: variable.default.is_some(),
            computed: false,
            sensitive: false,
            write_only: false,
            deprecated: None,
        };
        (name.clone(), attribute)
    });
    schema::Block {
        attributes: attributes.collect(),
        ..schema::Block::default()
    }
}

fn set_repetition(
    out: &mut Json,
    count: Option<&ashlar_syntax::Expr>,
    for_each: Option<&ashlar_syntax::Expr>,
) {
    for (name, expr) in [("count_expression", count), ("for_each_expression", for_each)] {
        set_nonempty(out, name, expr.map_or(Json::Null, expression));
    }
}

fn depends_on(entries: &[DependsOn]) -> Json {
    let addresses = entries.iter().filter_map(|entry| {
        let reference = Reference::parse(&entry.traversal).ok().flatten()?;
        Some(Json::from(subject(&reference)))
    });
    addresses.collect()
}

fn variable(variable: &Variable) -> Json {
    let mut out = json!({});
    if let Some(default) = &variable.default {
        out["default"] = super::tree::known(default).unwrap_or(Json::Null);
    }
    set_nonempty(&mut out, "description", variable.description.clone().into());
    set_nonempty(&mut out, "sensitive", variable.sensitive.into());
    out
}
