//! Runs the `list` blocks of a query, which ask providers for existing objects. The results are not stored in a plan.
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
        let new_diags = result?;
        module.set_resource(&address.resource, combine(&expansion, values));
        Ok(new_diags)
    }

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
        let schema = engine.block_schema(resource, config)?;

        let scope = module.instance_scope(repetition, None);
        let (marked, mut diags) = decode_block(&config.body, &schema.block, &scope);
        fail_on_errors(&mut diags)?;
        let marked = mark_sensitive(&schema.block, marked);
        let plain = unmarked(&marked);
        if !plain.is_wholly_known() {
            let detail = format!(
                "Cannot list {address} because its config block is unknown until apply. Use a value that \
                 is known during planning, or apply its dependencies first."
            );
            diags.push(Diag::error("config is not known", detail).at(config.header));
            return Err(diags);
        }

        let arguments = config.list.as_ref();
        let ListOptions { limit, with_objects } = ListOptions::evaluate(arguments, module)?;

        let kind = &*resource.kind;
        let provider_schema = engine.schemas.get(&provider_config.provider);
        let object_schema = provider_schema.and_then(|schemas| schemas.resources.get(kind));
        let identity = object_schema.and_then(|schema| schema.identity.as_ref());
        let has_config = arguments.is_some_and(|list| list.has_config);
        let mut listing = Listing {
            address: address.clone(),
            config: has_config.then(|| marked.clone()),
            identity_version: identity.map_or(0, |identity| identity.version),
            objects: None,
        };
        // This record reports a failed listing, unless the one below replaces it.
        records.push(Record::Listing(Box::new(listing.clone())));

        let locate_diags = |new_diags| locate_diags(new_diags, config, arguments, &address);
        let response = {
            let _permit = engine.permit().await;
            let reported = provider.validate_list(kind, &plain).await;
            extend_or_fail(&mut diags, locate_diags(reported))?;
            let request = ListRequest {
                kind,
                config: &plain,
                with_objects,
                limit,
            };
            provider.list(request).await
        };
        extend_or_fail(&mut diags, locate_diags(response.diags))?;

        let data = response
            .value
            .iter()
            .map(|listed| listed_value(listed, object_schema))
            .collect();
        let value = Value::object([("config", marked), ("data", Value::tuple(data))]);
        listing.objects = Some(response.value);
        records.push(Record::Listing(Box::new(listing)));
        Ok((value, diags))
    }
}

/// The evaluated meta-arguments of a `list` block.
struct ListOptions {
    limit: u64,
    /// The value of `include_resource`.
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
            options.limit = limit.integer().map_or(DEFAULT_LIMIT, i64::unsigned_abs);
        }
        if let Some(expr) = arguments.and_then(|list| list.include_resource.as_ref()) {
            let include = evaluate_argument(expr, "include_resource", &Type::Bool, &module.scope())?;
            options.with_objects = include.is_true();
        }
        Ok(options)
    }
}

/// The value of a listed object in expressions.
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

/// Locates provider diagnostics. As in Terraform, those without an attribute path point at the `list` block.
fn locate_diags(
    new_diags: Vec<ProviderDiag>,
    config: &ResourceConfig,
    arguments: Option<&ListArguments>,
    address: &ResourceInstance,
) -> Diags {
    let mut diags = Diags::new();
    for reported in new_diags {
        let is_about_block =
            reported.fault.is_none() && reported.path.as_ref().is_none_or(|path| path.is_root());
        let new_diags = locate_all(vec![reported], &config.body, address);
        diags.extend(new_diags.map(|mut diag| {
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

/// Rules for `limit` and `include_resource`. `{name}` and `{type}` are replaced with the argument's name and type.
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
