use ashlar_value::{Marks, Number, Value};

use super::*;
use crate::{
    Action, Op,
    render::text::sample::{change, plan},
};

const VERSION: &str = "1.15.5";

/// A state with one instance of `kiln_pot.a` for each ID.
fn state(ids: &[&str]) -> State {
    let instance = |(index, id)| format!(r#"{{"index_key":{index},"attributes":{{"id":"{id}"}}}}"#);
    let instances = Vec::from_iter(ids.iter().enumerate().map(instance)).join(",");
    let text = format!(
        r#"{{"version":4,"serial":1,"lineage":"l","resources":[{{"mode":"managed","type":"kiln_pot","name":"a",
        "provider":"provider[\"h.example/n/kiln\"]","instances":[{instances}]}}]}}"#
    );
    ashlar_state::read(text.as_bytes()).unwrap()
}

/// A value that the stored form does not preserve exactly.
fn lossy() -> Value {
    Value::number(Number::parse("3").unwrap()).with_marks(Marks::DEPRECATED)
}

fn sample() -> Plan {
    let (old, new) = (r#"{"id": "a", "size": 1}"#, r#"{"id": "?", "size": 0.1}"#);
    let mut plan = plan(vec![
        change("kiln_pot.a[0]", Action::NoOp, old, old),
        change("kiln_pot.a[1]", Action::Update, old, new),
    ]);
    plan.changes[1].dependencies = ["kiln_pot.b".parse().unwrap()].into();
    plan.changes[1].after_identity = Some(lossy());
    plan.drift = vec![change("kiln_pot.a[1]", Action::Update, "{}", old)];
    plan.variables.insert("v".into(), lossy());
    plan.previous_state = state(&["a", "b"]);
    plan.prior_state = state(&["a", "c"]);
    plan.steps.push(Step {
        op: Op::Write(1),
        after: Vec::new(),
    });
    plan
}

fn share_first_object(one: &State, other: &State) -> bool {
    let address = "kiln_pot.a[0]".parse().unwrap();
    Arc::ptr_eq(one.current(&address).unwrap(), other.current(&address).unwrap())
}

#[test]
fn changes_are_stored_as_plain_sequences() {
    let plan = sample();
    let bytes = encode(&plan, VERSION).unwrap();
    let wire: PlanWire<'_, Vec<ChangeWire>> = rmp_serde::from_slice(&bytes).unwrap();
    assert_eq!((wire.changes.len(), wire.drift.len()), (2, 1));
    assert_eq!(
        wire.previous_state,
        ashlar_state::write(&plan.previous_state, VERSION).unwrap()
    );
    assert_eq!(
        wire.prior_state,
        ashlar_state::write(&plan.prior_state, VERSION).unwrap()
    );
    assert_eq!(rmp_serde::to_vec(&wire).unwrap(), bytes);
}

#[test]
fn a_decoded_plan_shares_what_it_repeats() {
    let plan = decode(&encode(&sample(), VERSION).unwrap()).unwrap();
    assert!(share_first_object(&plan.previous_state, &plan.prior_state));
    assert_eq!(plan.prior_state, sample().prior_state);
    let (no_op, update) = (&plan.changes[0], &plan.changes[1]);
    let values = [&no_op.before, &no_op.after, &update.before];
    let [before, after, other] = values.map(|value| value.as_entries().unwrap());
    assert!(std::ptr::eq(before, after));
    assert!(
        before
            .keys()
            .zip(other.keys())
            .all(|(one, other)| Arc::ptr_eq(one, other))
    );
    assert!(Arc::ptr_eq(
        &no_op.provider.provider.name,
        &update.provider.provider.name
    ));
}

#[test]
fn a_round_trip_equals_decoding_and_retains_the_objects() {
    let original = sample();
    let decoded = decode(&encode(&original, VERSION).unwrap()).unwrap();
    let plan = round_trip(original.clone(), VERSION).unwrap();
    assert!(plan == decoded && plan != original);
    assert!(
        plan.changes[0]
            .before
            .has_identical_content(&decoded.changes[0].before)
    );
    assert!(share_first_object(&plan.prior_state, &original.prior_state));
    assert!(Arc::ptr_eq(
        &plan.changes[1].dependencies,
        &original.changes[1].dependencies
    ));
}

#[test]
fn a_round_trip_fails_like_encoding() {
    let edits: [fn(&mut Plan); 2] = [
        |plan| plan.changes[1].after = (0..513).fold(Value::bool(true), |inner, _| Value::tuple(vec![inner])),
        |plan| {
            let (address, _, object) = plan.prior_state.objects().next().unwrap();
            let object = ashlar_state::Object {
                schema_version: -1,
                ..ashlar_state::Object::clone(object)
            };
            plan.prior_state
                .set(&address, None, &plan.changes[0].provider, Some(object.into()));
        },
    ];
    for (edit, cause) in edits
        .into_iter()
        .zip(["nested too deeply", "an object of kiln_pot.a[0]"])
    {
        let mut plan = sample();
        edit(&mut plan);
        let error = encode(&plan, VERSION).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
        assert_eq!(round_trip(plan, VERSION).unwrap_err().to_string(), error);
    }
}

#[test]
fn a_wrong_version_is_reported_before_an_invalid_change() {
    let mut plan = sample();
    plan.changes[0].address.key = ashlar_addr::InstanceKey::Wildcard;
    let mut bytes = encode(&plan, VERSION).unwrap();
    let is_version_error = |bytes: &[u8]| decode(bytes).unwrap_err().to_string().contains("format version");
    assert!(!is_version_error(&bytes));
    // The version follows the three bytes of the array header.
    bytes[3] += 1;
    assert!(is_version_error(&bytes));
}
