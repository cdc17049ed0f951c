//! Runs the `list` blocks of a query, which ask providers for existing objects. The results are not stored in a plan.
//!
//! ```text
//! list "aws_instance" "all" {
//!   provider         = aws
//!   limit            = 50      # The meta-arguments become `ListOptions`.
//!   include_resource = true
//!   config { region = "..." }  # The provider's arguments.
//! }
//! ```
//!
//! Each instance has two results: a [`Listing`] for the user, and the value `{ config, data }`, to which other `list`
//! blocks can refer.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_plan_instance_query.go`, `eval_query.go`,
//! `transform_query.go`.

use std::sync::Arc;

use ashlar_addr::{ConfigResource, ResourceInstance};
use ashlar_config::{ListArguments, ResourceConfig};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Scope, decode_block};
use ashlar_port::{ListRequest, ListedObject, ProviderDiag};
use ashlar_syntax::Expr;
use ashlar_value::{Type, Value, schema::Schema};
use futures::future::join_all;

use super::{
    PlanWalk,
    results::{Record, Visit, merge_instances},
};
use crate::{
    model::{Listing, unmarked},
    objchange::mark_sensitive,
    runtime::{
        Argument, Defect, ModuleValues, Repetition, Rule, combine, expand_resource, extend_or_fail,
        fail_on_errors, locate_all,
    },
};

/// The maximum number of objects to list if the block sets no `limit`.
const DEFAULT_LIMIT: u64 = 100;

impl<'a> PlanWalk<'_, 'a> {
    /// Runs all instances of a `list` block, and sets its value.
    pub(super) async fn list(
        &self,
        resource: &ConfigResource,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Ok(Diags::new());
        };
        // Only the root module has query files.
        let module = self.engine.values.root();
        let address = resource.resource.within(module.address.clone());

        let may_defer = false;
        let expansion = expand_resource(config, module, may_defer)?;
        let keys = expansion.keys();
        let visits = keys.iter().map(|key| async {
            let address = address.instance(key.clone());
            let mut records = Vec::new();
            let visit = self.list_instance(module, address, config, expansion.repetition(key), &mut records);
            Visit::new(visit.await, records)
        });
        let visits = join_all(visits).await;

        let (values, result) = merge_instances(keys, visits, records);
        let warnings = result?;
        module.set_resource(&address.resource, combine(&expansion, values));
        Ok(warnings)
    }

    /// Asks the provider for the objects of one instance, and records its [`Listing`]. Returns the instance's value and
    /// any warnings.
    async fn list_instance(
        &self,
        module: &Arc<ModuleValues<'a>>,
        address: ResourceInstance,
        config: &ResourceConfig,
        repetition: Repetition,
        records: &mut Vec<Record>,
    ) -> Result<(Value, Diags), Diags> {
        let engine = self.engine;
        let provider_config = engine.provider_of(config, module, &address, &repetition)?;
        let provider = engine.provider(&provider_config)?;
        let resource = &address.resource.resource;
        let config_schema = engine.block_schema(resource, config)?;

        // Evaluate the nested `config` block, which `config.body` holds.
        let scope = module.instance_scope(repetition, None);
        let (decoded, mut diags) = decode_block(&config.body, &config_schema.block, &scope);
        fail_on_errors(&mut diags)?;
        let marked_config = mark_sensitive(&config_schema.block, decoded);
        let plain_config = unmarked(&marked_config);
        if !plain_config.is_wholly_known() {
            let detail = format!(
                "Cannot list {address} because its config block is unknown until apply. Use a value that \
                 is known during planning, or apply its dependencies first."
            );
            diags.push(Diag::error("config is not known", detail).at(config.header));
            return Err(diags);
        }

        let meta_arguments = config.list.as_ref();
        let ListOptions { limit, with_objects } = ListOptions::evaluate(meta_arguments, module)?;

        // The listed objects have the schema of the managed resource type with the same name.
        let kind = &*resource.kind;
        let provider_schema = engine.schemas.get(&provider_config.provider);
        let object_schema = provider_schema.and_then(|schemas| schemas.resources.get(kind));
        let identity_schema = object_schema.and_then(|schema| schema.identity.as_ref());

        // Record a listing without objects first, so that a failed call is reported too. After a successful call, a
        // second record with the same address replaces this one.
        let has_config = meta_arguments.is_some_and(|list| list.has_config);
        let mut listing = Listing {
            address: address.clone(),
            config: has_config.then(|| marked_config.clone()),
            identity_version: identity_schema.map_or(0, |identity| identity.version),
            objects: None,
        };
        records.push(Record::Listing(Box::new(listing.clone())));

        let located = |reported| locate_diags(reported, config, meta_arguments, &address);
        let response = {
            let _permit = engine.permit().await;
            let reported = provider.validate_list(kind, &plain_config).await;
            extend_or_fail(&mut diags, located(reported))?;
            let request = ListRequest {
                kind,
                config: &plain_config,
                with_objects,
                limit,
            };
            provider.list(request).await
        };
        extend_or_fail(&mut diags, located(response.diags))?;

        let data = response
            .value
            .iter()
            .map(|listed| listed_value(listed, object_schema))
            .collect();
        let value = Value::object([("config", marked_config), ("data", Value::tuple(data))]);
        listing.objects = Some(response.value);
        records.push(Record::Listing(Box::new(listing)));
        Ok((value, diags))
    }
}

/// The evaluated meta-arguments of a `list` block.
struct ListOptions {
    /// The maximum number of objects to return.
    limit: u64,
    /// The value of `include_resource`: whether the provider returns whole objects, and not only their identities.
    with_objects: bool,
}

impl ListOptions {
    fn evaluate(arguments: Option<&ListArguments>, module: &ModuleValues<'_>) -> Result<Self, Diags> {
        let mut options = Self {
            limit: DEFAULT_LIMIT,
            with_objects: false,
        };
        if let Some(expr) = arguments.and_then(|list| list.limit.as_ref()) {
            let limit = evaluate_argument(expr, "limit", &Type::Number, &module.scope())?;
            // `RULES` have already rejected numbers that are negative or not integers, so this only changes the type.
            options.limit = limit.integer().map_or(DEFAULT_LIMIT, i64::unsigned_abs);
        }
        if let Some(expr) = arguments.and_then(|list| list.include_resource.as_ref()) {
            let include = evaluate_argument(expr, "include_resource", &Type::Bool, &module.scope())?;
            options.with_objects = include.is_true();
        }
        Ok(options)
    }
}

/// The element of `data` for one listed object. Its `state` is null unless the provider returned the whole object.
fn listed_value(listed: &ListedObject, schema: Option<&Schema>) -> Value {
    let object = match (&listed.object, schema) {
        (Some(object), Some(schema)) => mark_sensitive(&schema.block, object.clone()),
        (None, Some(schema)) => Value::null(schema.block.ty()),
        (_, None) => Value::null(Type::Dynamic),
    };
    Value::object([
        ("display_name", Value::string(&listed.display_name)),
        ("identity", listed.identity.clone()),
        ("state", object),
    ])
}

/// Adds source ranges to a provider's diagnostics. As in Terraform, a diagnostic without an attribute path points at
/// the `list` block instead of its `config` block. The error of a failed call is exempt from this rule. Any diagnostic
/// that would otherwise have no range also points at the `list` block.
fn locate_diags(
    provider_diags: Vec<ProviderDiag>,
    config: &ResourceConfig,
    arguments: Option<&ListArguments>,
    address: &ResourceInstance,
) -> Diags {
    let mut diags = Diags::new();
    for reported in provider_diags {
        let is_failed_call = reported.fault.is_some();
        let names_no_attribute = reported.path.as_ref().is_none_or(|path| path.is_root());
        let is_about_block = !is_failed_call && names_no_attribute;

        let located = locate_all(vec![reported], &config.body, address);
        diags.extend(located.map(|mut diag| {
            if let Some(list) = arguments
                && (is_about_block || diag.subject.is_none())
            {
                diag.subject = Some(list.open);
            }
            diag
        }));
    }
    diags
}

/// Rules for `limit` and `include_resource`. [`evaluate_argument`] replaces `{name}` and `{type}` with the argument's
/// name and expected type, and [`Argument::violation`] replaces `{}` with the conversion error.
const RULES: &[Rule] = &[
    (
        Defect::Inconvertible,
        "The {name} argument has the wrong type: {}.",
    ),
    (
        Defect::NotInteger,
        "The {name} argument must be a whole number that fits in 64 bits.",
    ),
    (Defect::Negative, "The {name} argument must not be negative."),
    (
        Defect::Unknown,
        "The {name} argument is unknown until apply. Use a value that is known during planning, or apply its \
         dependencies first.",
    ),
    (
        Defect::Null,
        "Expected a {type} for {name}, but found null. To use the default, omit the argument.",
    ),
];

/// Evaluates a meta-argument of a list block and checks it against [`RULES`].
fn evaluate_argument(expr: &Expr, name: &str, ty: &Type, scope: &dyn Scope) -> Result<Argument, Diags> {
    let argument = Argument::evaluate(expr, scope, Some(ty))?;
    // The summaries follow Terraform's, so the name is quoted in some of them and not in others.
    let (summary, detail) = match argument.violation(RULES) {
        None => return Ok(argument),
        Some((Defect::Inconvertible, detail)) => ("Incorrect value type".to_owned(), detail),
        Some((Defect::Negative, detail)) => (format!("Invalid {name} argument"), detail),
        Some((_, detail)) => (format!("Invalid {name:?} argument"), detail),
    };
    let detail = detail
        .replace("{name}", name)
        .replace("{type}", &ty.friendly_name());
    Err(Diag::error(summary, detail).at(expr.span).into())
}
