//! Masks the `configuration` and `variables` of the JSON plan that checks examine. Unlike the changes, these two
//! sections do not flag their sensitive values.
//!
//! A constant is masked if its argument or variable is secret, or if it contains a known secret. A variable or
//! local value also counts as secret if it is the only input of a secret expression.

use std::collections::BTreeSet;

use ashlar_addr::{Mode, Module, Provider, Resource};
use ashlar_config::{Tree, provisioner_schema};
use ashlar_controller_model::reporting::message::REDACTED;
use ashlar_eval::{Subject, references};
use ashlar_plan::{Plan, Schemas, show::is_visible};
use ashlar_runner::{credential_fields, is_secret_name, is_setting};
use ashlar_value::schema::Block;
use serde_json::Value as Json;

use super::{
    instance_keys::InstanceKeys,
    mask::{Mask, children, is_blank},
    module_source::without_credentials,
    secrets::Secrets,
    shape::{Shape, schema},
};
use crate::run::plan::masking::json::{elements, hide};

/// The endings of variable names that denote a credential, even if the variable is not declared sensitive.
const CREDENTIAL_NAMES: [&str; 6] = ["apikey", "password", "privatekey", "secret", "secretkey", "token"];

/// Masks the document, and returns the names of the masked values that a check may have needed.
///
/// Those values are module sources, such as `module.a.source`. A masked source is listed if its module has changes.
///
/// Masked constants are not listed. A check cannot rely on constants anyway, because the JSON omits any constant inside
/// a function call. The check finds the evaluated value in the changes.
pub(super) fn mask(
    document: &mut Json,
    plan: &Plan,
    tree: &Tree,
    schemas: &Schemas,
    secrets: &Secrets,
    keys: &mut InstanceKeys,
) -> Vec<String> {
    let root = Module::root();
    let given = plan.variables.iter().chain(&plan.given);
    let marked = given.filter(|(_, value)| !value.marks_deep().is_empty());
    let mut masker = Masker {
        tree,
        schemas,
        secrets,
        keys,
        secret_names: marked
            .map(|(name, _)| (root.clone(), format!("var.{name}")))
            .collect(),
        hidden_sources: Vec::new(),
    };

    for (_, provider) in members(&mut document["configuration"], "provider_config") {
        masker.provider(provider);
    }
    masker.module(&root, &mut document["configuration"]["root_module"]);
    for (name, variable) in members(document, "variables") {
        masker.constant(variable.get_mut("value"), masker.variable_shape(&root, name));
    }

    let has_changes = |module: &&Module| {
        let mut written = plan
            .changes
            .iter()
            .filter(|change| is_visible(change) && !change.after.is_null());
        written.any(|change| change.address.resource.module.config().0.starts_with(&module.0))
    };
    let hidden = masker.hidden_sources.iter().filter(has_changes);
    hidden.map(|module| format!("{module}.source")).collect()
}

struct Masker<'a> {
    tree: &'a Tree,
    schemas: &'a Schemas,
    secrets: &'a Secrets,
    keys: &'a mut InstanceKeys,
    /// Names such as `var.password` that are secret without being declared sensitive.
    secret_names: BTreeSet<(Module, String)>,
    /// The modules whose `source` was masked because it contains a known secret.
    hidden_sources: Vec<Module>,
}

impl Masker<'_> {
    fn provider(&mut self, json: &mut Json) {
        let address = json["module_address"].as_str().unwrap_or_default();
        let path = self.tree.members.keys().find(|path| path.to_string() == address);
        let provider = json["full_name"]
            .as_str()
            .and_then(|name| name.parse::<Provider>().ok());
        let block = provider.and_then(|provider| Some(&self.schemas.get(&provider)?.provider.block));
        self.settings(&path.cloned().unwrap_or_default(), json, block);
    }

    /// Masks one module of the configuration. Its variables come last, because their uses show which are secret.
    fn module(&mut self, path: &Module, json: &mut Json) {
        let tree = self.tree;
        let module = tree.members.get(path).map(|member| &member.module);
        for resource in elements(json, "resources") {
            self.resource(path, resource);
        }

        for action in elements(json, "actions") {
            self.meta_arguments(path, action);
        }
        for (name, call) in members(json, "module_calls") {
            self.call(path, path.child(name.as_str()), call);
        }

        for (name, output) in members(json, "outputs") {
            let declared = module.and_then(|module| module.outputs.get(name.as_str()));
            let is_secret = declared.is_none_or(|output| output.sensitive || output.ephemeral);
            self.expression(path, &mut output["expression"], secret_if(is_secret));
            self.secrets.mask_member(output, "description");
            self.meta_arguments(path, output);
        }
        for (name, variable) in members(json, "variables") {
            self.constant(variable.get_mut("default"), self.variable_shape(path, name));
            self.secrets.mask_member(variable, "description");
        }
    }

    fn resource(&mut self, path: &Module, json: &mut Json) {
        let kind = json["type"].as_str().unwrap_or_default();
        let name = json["name"].as_str().unwrap_or_default();
        let mode = if json["mode"] == "data" {
            Mode::Data
        } else {
            Mode::Managed
        };
        let member = self.tree.members.get(path);
        let config = member.and_then(|member| member.module.resources.get(&Resource::new(mode, kind, name)));
        let schema =
            config.and_then(|config| schema(self.schemas, &config.provider_config.provider, mode, kind));
        let block = schema.map(|schema| &schema.block);

        for argument in arguments(json.get_mut("expressions"), block) {
            self.expression(path, argument.expression, argument.shape);
        }
        for provisioner in elements(json, "provisioners") {
            let block = provisioner_schema(provisioner["type"].as_str().unwrap_or_default());
            self.settings(path, provisioner, block);
        }
        self.meta_arguments(path, json);
    }

    /// Masks a `module` block in module `path`, and the module `callee` that it calls.
    fn call(&mut self, path: &Module, callee: Module, json: &mut Json) {
        self.module(&callee, &mut json["module"]);
        for (name, expression) in members(json, "expressions") {
            self.expression(path, expression, self.variable_shape(&callee, name));
        }
        self.meta_arguments(path, json);

        if let Some(Json::String(source)) = json.get_mut("source") {
            *source = without_credentials(source);
            if source.split(REDACTED).any(|part| self.secrets.occur_in(part)) {
                *source = REDACTED.to_owned();
                self.hidden_sources.push(callee);
            }
        }
    }

    /// Masks `count` and `for_each`. Call it after the block's other arguments, which show whether
    /// `each.value` is secret.
    fn meta_arguments(&mut self, path: &Module, json: &mut Json) {
        let has_secret_values = self.secret_names.remove(&(path.clone(), "each.value".to_owned()));
        if let Some(count) = json.get_mut("count_expression") {
            self.expression(path, count, Shape::Plain);
        }
        if let Some(for_each) = json.get_mut("for_each_expression") {
            self.expression(path, for_each, secret_if(has_secret_values));
        }
        self.keys.mask_members(json, self.secrets);
    }

    /// Masks the arguments of a provider or provisioner. Their schemas often do not mark credentials, so this also
    /// masks every constant that may be a credential.
    fn settings(&mut self, path: &Module, json: &mut Json, block: Option<&Block>) {
        for Argument {
            names,
            shape,
            expression,
        } in arguments(json.get_mut("expressions"), block)
        {
            if names.iter().any(|name| is_secret_name(name)) {
                self.add_origin(path, expression);
            }
            self.expression(path, expression, shape);
            let mask = possible_credentials(&expression["constant_value"], &names);
            mask.apply(expression.get_mut("constant_value"), hide);
        }
    }

    fn expression(&mut self, path: &Module, json: &mut Json, shape: Shape<'_>) {
        if matches!(shape, Shape::Secret) {
            self.add_origin(path, json);
        }
        self.constant(json.get_mut("constant_value"), shape);
        self.keys.mask_members(json, self.secrets);
    }

    fn constant(&self, value: Option<&mut Json>, shape: Shape<'_>) {
        if let Some(value) = value {
            self.secrets
                .find_in_constant(value, shape)
                .apply(Some(value), hide);
        }
    }

    /// Adds the only input of a secret expression to `secret_names`, if it has exactly one. If that input is a local
    /// value with one input of its own, the search continues there.
    ///
    /// For example, with `password = local.a` and `a = trimspace(var.b)`, both `local.a` and `var.b` become secret.
    fn add_origin(&mut self, path: &Module, expression: &Json) {
        let listed = children(&expression["references"]).filter_map(|(_, reference)| reference.as_str());
        // The subject of `var.a.b[0]` is `var.a`.
        let subject = |reference: &str| reference.split(['.', '[']).take(2).collect::<Vec<_>>().join(".");
        let mut names: BTreeSet<_> = listed.map(subject).collect();
        names.remove("each.key");
        names.remove("count.index");

        let tree = self.tree;
        while names.len() == 1
            && let Some(name) = names.pop_first()
            && self.secret_names.insert((path.clone(), name.clone()))
            && let Some(name) = name.strip_prefix("local.")
            && let Some(local) = tree
                .members
                .get(path)
                .and_then(|member| member.module.locals.get(name))
        {
            let (found, _) = references(&local.expr);
            names.extend(found.iter().map(|reference| match &reference.subject {
                Subject::Var(name) => format!("var.{name}"),
                Subject::Local(name) => format!("local.{name}"),
                // Any other reference counts as an input, but is not followed.
                _ => String::new(),
            }));
        }
    }

    fn variable_shape(&self, path: &Module, name: &str) -> Shape<'static> {
        let declared = self
            .tree
            .members
            .get(path)
            .and_then(|member| member.module.variables.get(name));
        secret_if(
            declared.is_none_or(|variable| variable.sensitive || variable.ephemeral)
                || is_credential_name(name)
                || self.secret_names.contains(&(path.clone(), format!("var.{name}"))),
        )
    }
}

/// Whether a variable is named like a credential. Case, word separators and a plural ending are ignored.
fn is_credential_name(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let name = name.trim_end_matches('s').replace(['_', '-'], "");
    CREDENTIAL_NAMES.iter().any(|end| name.ends_with(end))
}

fn secret_if(is_secret: bool) -> Shape<'static> {
    if is_secret { Shape::Secret } else { Shape::Plain }
}

fn members<'a>(
    object: &'a mut Json,
    name: &str,
) -> impl Iterator<Item = (&'a String, &'a mut Json)> + use<'a> {
    object
        .get_mut(name)
        .and_then(Json::as_object_mut)
        .into_iter()
        .flatten()
}

/// An argument of a block, or of one of its nested blocks.
struct Argument<'a> {
    /// Its own name, followed by those of the nested blocks around it.
    names: Vec<&'a str>,
    shape: Shape<'a>,
    expression: &'a mut Json,
}

/// The arguments of a block at any depth. Without a schema, the secret arguments cannot be identified, so all arguments
/// are removed from `json`.
fn arguments<'a>(json: Option<&'a mut Json>, block: Option<&'a Block>) -> Vec<Argument<'a>> {
    let mut found = Vec::new();
    let Some(Json::Object(members)) = json else {
        return found;
    };
    let Some(block) = block else {
        members.clear();
        return found;
    };

    for (name, member) in members {
        let Some(nested) = block.blocks.get(name.as_str()) else {
            found.push(Argument {
                names: vec![name.as_str()],
                shape: Shape::of_block(block).child(name),
                expression: member,
            });
            continue;
        };

        let is_repeated = !nested.nesting.is_one();
        let bodies = match (is_repeated, member) {
            (true, Json::Array(bodies)) => bodies.iter_mut().collect(),
            (true, Json::Object(bodies)) => bodies.values_mut().collect(),
            (_, body) => vec![body],
        };
        for body in bodies {
            for mut argument in arguments(Some(body), Some(&nested.block)) {
                argument.names.push(name.as_str());
                found.push(argument);
            }
        }
    }
    found
}

/// Selects the parts of a provider's or provisioner's argument that may be credentials: every string that its `names` do
/// not identify as an ordinary setting, such as a region.
fn possible_credentials(value: &Json, names: &[&str]) -> Mask {
    let is_named_secret = || names.iter().any(|name| is_secret_name(name));
    let is_public =
        |name: &&str| *name == "tags" || is_setting(name) || is_setting(name.trim_end_matches('s'));
    let is_credential = match value {
        Json::String(text) => {
            is_named_secret() || !names.iter().any(is_public) || !credential_fields(text).is_empty()
        }
        Json::Number(_) => is_named_secret(),
        _ => false,
    };

    if is_credential && !is_blank(value) {
        return Mask::whole();
    }
    Mask::of_parts(value, |key, part| {
        possible_credentials(part, &[names, &[key]].concat())
    })
}

#[cfg(test)]
mod tests {
    use super::is_credential_name;

    #[test]
    fn credential_names_match_in_any_case_and_with_any_separator() {
        for name in "db_password DB_PASSWORD dbPassword api_key apiKey private-key TOKENS".split(' ') {
            assert!(is_credential_name(name), "{name}");
        }
        for name in ["key", "PASSWORD_LENGTH", "secretName"] {
            assert!(!is_credential_name(name), "{name}");
        }
    }
}
