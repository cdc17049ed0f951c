//! One entry of a `required_providers` block: an object, or only a version constraint.
//!
//! In Terraform, `source` and `version` can use variables, locals and functions. Such an argument is *dynamic*. It is
//! set aside here, and `load::early` evaluates it later.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::Provider;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{evaluate_constant, references};
use ashlar_syntax::{Attribute, Expr, Step};
use ashlar_value::Dialect;

use super::ModuleBuilder;
use super::terraform::{INVALID_CONSTRAINT, parse_constraints};
use crate::model::RequiredProvider;
use crate::parse::{
    provider_name,
    static_expr::{self, Item},
};

const KEYS: [&str; 3] = ["source", "version", "configuration_aliases"];
const INVALID_OBJECT: &str = "Invalid required_providers object";
pub(crate) const INVALID_SOURCE: &str = "Invalid source";

/// The arguments of an entry that are not literals. They are evaluated when the module's constant variables are known.
#[derive(Default)]
pub(crate) struct DynamicRequirement {
    pub(crate) source: Option<Expr>,
    pub(crate) version: Option<Expr>,
}

/// The dynamic arguments of a module's entries, by local name.
pub(crate) type DynamicRequirements = BTreeMap<Arc<str>, DynamicRequirement>;

impl ModuleBuilder {
    /// Decodes an entry as if its dynamic arguments were absent, and returns those separately.
    pub(crate) fn required_provider(
        &mut self,
        attribute: &Attribute,
    ) -> Option<(RequiredProvider, DynamicRequirement)> {
        let name = &*attribute.name.name;
        let declared = attribute.expr.span;

        let (value, errors) = evaluate_constant(&attribute.expr);
        let is_primitive = value.is_known() && !value.is_null() && value.ty().is_primitive();
        let arguments = if is_primitive && !errors.has_errors() {
            EntryArguments {
                version: self.version_constraint(attribute).map(|(text, _)| text),
                ..EntryArguments::default()
            }
        } else {
            self.object_arguments(name, &attribute.expr)?
        };

        if let Some(reason) = provider_name::invalid_name_reason(name) {
            let detail = format!("{name:?} is not a valid provider name: {reason}.");
            self.error("Invalid provider name", detail, declared);
            return None;
        }

        let required = RequiredProvider {
            source: arguments
                .source
                .unwrap_or_else(|| Provider::implied(&name.to_lowercase())),
            version: arguments.version.map(|text| (text, declared)),
            aliases: arguments.aliases,
            declared,
        };
        Some((required, arguments.dynamic))
    }

    /// Decodes an entry that has the form of an object.
    fn object_arguments(&mut self, name: &str, expr: &Expr) -> Option<EntryArguments> {
        let object = RequirementObject::parse(name, expr);
        let mut object = self.diags.take(object.map_err(Diags::from))?;

        // Only Terraform has dynamic arguments.
        let is_terraform = self.module.dialect == Dialect::Terraform;
        let defer = |expr: &Expr| (is_terraform && is_dynamic(expr)).then(|| expr.clone());
        let mut dynamic = DynamicRequirement::default();

        let source = object.get("source", |expr, diags| {
            dynamic.source = defer(expr);
            if dynamic.source.is_some() {
                return None;
            }
            let source =
                string(expr, INVALID_SOURCE).and_then(|text| provider_name::source(&text, expr.span));
            diags.take(source.map_err(Diags::from))
        });
        let version = object.get("version", |expr, diags| {
            dynamic.version = defer(expr);
            if dynamic.version.is_some() {
                return None;
            }
            let version =
                string(expr, INVALID_CONSTRAINT).and_then(|text| parse_constraints(&text, expr.span));
            diags.take(version.map_err(Diags::from))
        });
        let aliases = object.get("configuration_aliases", |expr, diags| aliases(name, expr, diags));

        self.diags
            .extend(object.0.into_iter().flat_map(|field| field.diags));
        Some(EntryArguments {
            source,
            version: version.map(|(text, _)| text),
            aliases: aliases.unwrap_or_default(),
            dynamic,
        })
    }
}

/// The valid arguments of an entry, before defaults are applied.
#[derive(Default)]
struct EntryArguments {
    source: Option<Provider>,
    version: Option<Arc<str>>,
    aliases: Vec<Option<Arc<str>>>,
    dynamic: DynamicRequirement,
}

/// The fields of an entry in source order. As in Terraform, fields after an unsupported key are ignored.
struct RequirementObject<'e>(Vec<Field<'e>>);

/// One `KEY = VALUE` item of an entry. It stores its own diagnostics, so that they are reported in source order,
/// whichever key is looked up first.
struct Field<'e> {
    key: Option<Arc<str>>,
    item: Item<'e>,
    diags: Diags,
}

impl<'e> RequirementObject<'e> {
    fn parse(name: &str, expr: &'e Expr) -> Result<Self, Diag> {
        if let Some(error) = provider_name::check_local_name(name, expr.span) {
            return Err(error);
        }

        let detail = "A required_providers entry must be an object, such as { source = \"hashicorp/aws\" }.";
        let items =
            static_expr::items(expr).ok_or_else(|| Diag::error(INVALID_OBJECT, detail).at(expr.span))?;
        let mut fields: Vec<_> = items.into_iter().map(Field::new).collect();

        let is_unsupported = |field: &Field<'_>| field.key.as_deref().is_some_and(|key| !KEYS.contains(&key));
        if let Some(index) = fields.iter().position(is_unsupported) {
            let detail = "This key has no meaning in required_providers. Use source, version or \
                configuration_aliases here; provider settings belong in a provider block.";
            let error = Diag::error(INVALID_OBJECT, detail).at(fields[index].item.key.span);
            fields[index].diags.push(error);
            fields.truncate(index + 1);
        }
        Ok(Self(fields))
    }

    /// Decodes every field with this key and returns the last result.
    fn get<T>(&mut self, key: &str, mut decode: impl FnMut(&Expr, &mut Diags) -> Option<T>) -> Option<T> {
        let mut last = None;
        for field in &mut self.0 {
            if field.key.as_deref() == Some(key) {
                last = decode(field.item.value, &mut field.diags);
            }
        }
        last
    }
}

impl<'e> Field<'e> {
    fn new(item: Item<'e>) -> Self {
        let (key, mut diags) = match item.keyword {
            Some(keyword) => (Some(keyword.into()), Diags::new()),
            None => {
                let (value, diags) = evaluate_constant(item.key);
                (value.as_str().cloned(), diags)
            }
        };

        if key.is_none() && !diags.has_errors() {
            let detail = "The keys of a required_providers entry must be strings.";
            diags.push(Diag::error("Invalid Attribute", detail).at(item.key.span));
        }
        Self { key, item, diags }
    }
}

/// Whether an expression has a reference or a function call. A source that lacks its quotes, such as `a/b`, has only
/// malformed references and is not dynamic.
fn is_dynamic(expr: &Expr) -> bool {
    let (found, errors) = references(expr);
    if !found.is_empty() {
        return true;
    }

    // Without references, only a function call can prevent the evaluation of a well-formed expression.
    !errors.has_errors() && evaluate_constant(expr).1.has_errors()
}

/// Evaluates a `source` or `version` that must be a constant string. A failure is reported under `summary`.
fn string(expr: &Expr, summary: &'static str) -> Result<Arc<str>, Diag> {
    if is_dynamic(expr) {
        let detail = "Expressions in required_providers are a feature of Terraform 1.17, which OpenTofu does not have. \
            Use a literal string, or select the Terraform dialect.";
        return Err(Diag::error(summary, detail).at(expr.span));
    }

    let (value, errors) = evaluate_constant(expr);
    match value.as_str() {
        Some(text) if !errors.has_errors() => Ok(text.clone()),
        _ => Err(Diag::error(summary, "The value must be a quoted string.").at(expr.span)),
    }
}

/// Decodes the `configuration_aliases` of the provider with the local name `name`. The entry `aws.west` yields
/// `Some("west")`, and a plain `aws` yields `None`, which is the default configuration.
fn aliases(name: &str, list: &Expr, diags: &mut Diags) -> Option<Vec<Option<Arc<str>>>> {
    let alias = |item| -> Result<_, Diags> {
        let traversal = static_expr::traversal(item)?;
        let has_name = &*traversal.root.name == name;
        match &*traversal.steps {
            [] if has_name => Ok(None),
            [Step::Attr { name: alias, .. }] if has_name => Ok(Some(alias.clone())),
            _ => {
                let detail = format!(
                    "Each alias must start with the provider's local name, in the form {name}.ALIAS."
                );
                Err(Diag::error("Invalid configuration_aliases value", detail)
                    .at(list.span)
                    .into())
            }
        }
    };

    let items = diags.take(static_expr::list(list).map_err(Diags::from))?;
    Some(items.iter().filter_map(|item| diags.take(alias(item))).collect())
}
