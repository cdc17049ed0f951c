//! The schema, plan and apply of the `terraform_data` resource.

mod store;

use std::{collections::BTreeMap, sync::LazyLock};

use ashlar_port::{PlannedObject, ProviderDiag};
use ashlar_value::{
    Path, Type, Value, ops,
    schema::{IdentitySchema, Schema},
};

use super::common::{attribute, error, get, schema, with_attributes};

/// The schema of `terraform_data` in Terraform 1.15 and OpenTofu, which has no `store` block.
pub(super) fn data_schema() -> Schema {
    let identity = IdentitySchema {
        version: 0,
        attributes: BTreeMap::from([("id".into(), (Type::String, true))]),
    };
    Schema {
        identity: Some(identity),
        ..schema([
            ("id", attribute(Type::String, |it| it.computed = true)),
            ("input", attribute(Type::Dynamic, |it| it.optional = true)),
            ("output", attribute(Type::Dynamic, |it| it.computed = true)),
            (
                "triggers_replace",
                attribute(Type::Dynamic, |it| it.optional = true),
            ),
        ])
    }
}

/// The schema of `terraform_data` in Terraform 1.16, which adds the `store` block.
pub(super) fn data_schema_with_store() -> Schema {
    let mut schema = data_schema();
    schema.block.blocks.insert("store".into(), store::block());
    schema
}

/// The type of a `terraform_data` object that has a `store` block.
pub(super) static DATA_TYPE_WITH_STORE: LazyLock<Type> =
    LazyLock::new(|| data_schema_with_store().block.ty());

/// The type of a `terraform_data` object.
pub(super) static DATA_TYPE: LazyLock<Type> = LazyLock::new(|| data_schema().block.ty());

/// The `id` of an object that is yet to be created: unknown, but not null. It is a static so that all planned objects
/// share one allocation.
static UNKNOWN_ID: LazyLock<Value> = LazyLock::new(|| ops::refine_not_null(Value::unknown(Type::String)));

/// Returns an error for each computed attribute that `config` sets.
pub(super) fn read_only_errors(config: &Value) -> Vec<ProviderDiag> {
    let block = get(config, "store");
    let top_level = ["id", "output"].map(|name| (config, name));
    top_level
        .into_iter()
        .chain(store::OUTPUTS.map(|name| (&block, name)))
        .filter(|(object, name)| !get(object, name).is_null())
        .map(|(_, name)| error(format!("{name:?} attribute is read-only"), ""))
        .collect()
}

/// Adds a null `store` to an object that lacks the attribute.
pub(super) fn with_null_store(object: &Value) -> Value {
    let mut attributes = object.as_entries().cloned().unwrap_or_default();
    attributes.insert("store".into(), Value::null(store::block().block.ty()));
    Value::object_of(attributes)
}

/// Plans the change from the `prior` object to the `proposed` one. A null `prior` means that the object is created.
pub(super) fn plan(prior: &Value, proposed: &Value) -> Result<PlannedObject, ProviderDiag> {
    let (mut state, is_triggered) = plan_data(prior, proposed);
    let mut requires_replace = Vec::new();
    if is_triggered {
        requires_replace.push(Path::root().attr("triggers_replace"));
    }

    // The object has this attribute only if the run uses the schema with the `store` block.
    if let Some(config) = proposed.attr("store") {
        let (block, replaces) = store::plan(&get(prior, "store"), &config)?;
        state = with_attributes(&state, [("store", Some(block))]);
        if replaces && !prior.is_null() {
            requires_replace.push(Path::root().attr("store").attr("input"));
        }
    }

    Ok(PlannedObject {
        state: Some(state),
        requires_replace,
        ..PlannedObject::default()
    })
}

/// Returns the `planned` object with its unknown attributes filled in.
pub(super) fn apply(planned: &Value, config: &Value, uuids: &dyn Fn() -> String) -> Value {
    let block = planned
        .attr("store")
        .map(|block| store::apply(&block, &get(config, "store")));
    with_attributes(&apply_data(planned, uuids), [("store", block)])
}

/// Plans the top-level attributes. Also returns whether the instance must be replaced.
fn plan_data(prior: &Value, proposed: &Value) -> (Value, bool) {
    // The proposed object is null in a deletion.
    if proposed.as_entries().is_none() {
        return (proposed.clone(), false);
    }

    let input = get(proposed, "input");
    let replaced = !prior.is_null() && get(prior, "triggers_replace") != get(proposed, "triggers_replace");
    let is_new = prior.is_null() || replaced;

    let output = if is_new && input.is_null() {
        // A null input gives a null output, which is known at plan time.
        Some(input)
    } else if is_new || get(prior, "input") != input {
        Some(Value::unknown(input.ty()))
    } else {
        None
    };
    let id = is_new.then(|| UNKNOWN_ID.clone());

    let planned = with_attributes(proposed, [("id", id), ("output", output)]);
    (planned, replaced)
}

/// Fills in the unknown top-level attributes: `id` with a new UUID, and `output` with the value of `input`.
fn apply_data(planned: &Value, uuids: &dyn Fn() -> String) -> Value {
    let is_unknown = |name| !get(planned, name).is_known();
    let id = is_unknown("id").then(|| Value::string(uuids()));
    let output = is_unknown("output").then(|| get(planned, "input"));
    with_attributes(planned, [("id", id), ("output", output)])
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = "00000000-0000-4000-8000-000000000001";

    fn object(id: Value, input: Value, output: Value, triggers: Value) -> Value {
        Value::object([
            ("id", id),
            ("input", input),
            ("output", output),
            ("triggers_replace", triggers),
        ])
    }

    fn null() -> Value {
        Value::null(Type::Dynamic)
    }

    /// Checks the plan, and returns the applied state.
    fn check(prior: &Value, proposed: &Value, planned: &Value, replaced: bool) -> Value {
        let got = plan_data(prior, proposed);
        assert!(got.0 == *planned && got.1 == replaced, "unexpected plan");
        apply_data(planned, &|| ID.to_owned())
    }

    #[test]
    fn an_unchanged_object_is_shared() {
        let text = Value::string("a");
        let object = object(Value::string(ID), text.clone(), text, null());
        let (planned, _) = plan_data(&object, &object);
        for result in [planned, apply_data(&object, &|| ID.to_owned())] {
            assert!(std::ptr::eq(
                result.as_entries().unwrap(),
                object.as_entries().unwrap()
            ));
        }
    }

    #[test]
    fn plans_and_applies_the_lifecycle() {
        let absent = Value::null(DATA_TYPE.clone());
        let (a, b, one) = (Value::string("a"), Value::string("b"), Value::string("1"));
        let id = Value::string(ID);
        let no_id = Value::null(Type::String);
        // Create.
        let proposed = object(no_id.clone(), a.clone(), null(), null());
        let planned = object(
            UNKNOWN_ID.clone(),
            a.clone(),
            Value::unknown(Type::String),
            null(),
        );
        let created = check(&absent, &proposed, &planned, false);
        assert!(created == object(id.clone(), a.clone(), a.clone(), null()));
        // No change.
        assert!(check(&created, &created, &created, false) == created);
        // A changed input updates the object.
        let proposed = object(id.clone(), b.clone(), a.clone(), null());
        let planned = object(id.clone(), b.clone(), Value::unknown(Type::String), null());
        let changed = check(&created, &proposed, &planned, false);
        assert!(changed == object(id.clone(), b.clone(), b.clone(), null()));
        // A changed trigger replaces it.
        let proposed = object(id.clone(), b.clone(), b.clone(), one.clone());
        let planned = object(
            UNKNOWN_ID.clone(),
            b.clone(),
            Value::unknown(Type::String),
            one.clone(),
        );
        check(&changed, &proposed, &planned, true);
        // A trigger also changes if only its type does.
        let number = Value::number(1_i64);
        let with = |trigger: Value| object(id.clone(), null(), null(), trigger);
        assert!(plan_data(&with(one), &with(number)).1);
        // Without input.
        let proposed = object(no_id, null(), null(), null());
        let planned = object(UNKNOWN_ID.clone(), null(), null(), null());
        check(&absent, &proposed, &planned, false);
        // Delete.
        assert!(plan_data(&created, &absent) == (absent.clone(), false));
        assert!(apply_data(&absent, &|| ID.to_owned()) == absent);
    }
}
