//! State files.

use std::sync::Arc;

use ashlar_addr::{DeposedKey, InstanceKey};
use ashlar_state::{Identity, Object, OutputState, State, Status, UnconfirmedUpdate};
use ashlar_value::{Value, json};
use serde_json::{Value as Json, json};

use crate::{
    addresses::{instance, key, name, provider},
    random::{Random, check},
    values::{Format, path, value},
};

pub(crate) const VERSION: &str = "1.15.5";

fn attributes(random: &mut Random) -> Arc<[u8]> {
    let object = Value::object([(name(random), value(random, Format::Json))]);
    json::encode(&object, &object.ty()).unwrap().into()
}

/// Some objects have the record of an unconfirmed update.
fn object(random: &mut Random) -> Arc<Object> {
    let object = plain_object(random);
    if object.is_flat || random.below(4) > 0 {
        return Arc::new(object);
    }

    let mut version = || Object {
        attributes: attributes(random),
        private: random.bytes(),
        ..object.clone()
    };
    let update = UnconfirmedUpdate::new(version(), version());
    Arc::new(update.attach_to(&object).unwrap())
}

fn plain_object(random: &mut Random) -> Object {
    let is_flat = random.below(8) == 0;
    Object {
        schema_version: random.natural(),
        attributes: if is_flat {
            Arc::from(*br#"{"id":"a","tags.%":"0"}"#)
        } else {
            attributes(random)
        },
        is_flat,
        sensitive: random.up_to(2, path),
        private: random.bytes(),
        status: random.pick(&[Status::Ready, Status::Tainted]),
        dependencies: random.up_to(2, |random| instance(random).resource.config()),
        create_before_destroy: random.flag(),
        skip_destroy: random.flag(),
        identity: random.maybe(|random| Identity {
            version: random.natural(),
            json: attributes(random),
        }),
    }
}

fn check_result(random: &mut Random) -> Json {
    let status = |random: &mut Random| random.pick(&["pass", "fail", "error", "unknown"]);
    let object = |random: &mut Random| {
        let mut object = json!({"object_addr": instance(random).to_string(), "status": status(random)});
        if random.flag() {
            object["failure_messages"] = json!([random.text(), random.text()]);
        }
        object
    };
    json!({
        "object_kind": random.pick(&["resource", "output", "check", "var"]),
        "config_addr": instance(random).resource.config().to_string(),
        "status": status(random),
        "objects": random.maybe(|random| random.up_to::<_, Vec<_>>(2, object)),
    })
}

pub(crate) fn state(random: &mut Random) -> State {
    let output = |random: &mut Random| OutputState {
        value: value(random, Format::Json),
        sensitive: random.flag(),
    };
    let mut state = State {
        lineage: random.text(),
        serial: random.bits(),
        resources: Default::default(),
        outputs: random.up_to(2, |random| (name(random), output(random))),
        check_results: random.maybe(|random| json!([check_result(random), check_result(random)])),
    };
    for _ in 0..random.below(4) {
        let (resource, mut provider) = (instance(random).resource, provider(random));
        for _ in 0..=random.below(2) {
            let address = resource.instance(key(random));
            if provider.key != InstanceKey::None {
                provider.key = InstanceKey::String(random.text().into());
            }
            for _ in 0..=random.below(2) {
                let deposed = random.maybe(|random| DeposedKey(random.bits32()));
                state.set(&address, deposed, &provider, Some(object(random)));
            }
        }
    }
    state
}

#[test]
fn states_round_trip() {
    check(300, |random| {
        let state = state(random);
        let bytes = ashlar_state::write(&state, VERSION).unwrap();
        let decoded = ashlar_state::read(&bytes).unwrap();
        assert!(decoded == state, "{}", String::from_utf8_lossy(&bytes));
        assert_eq!(ashlar_state::write(&decoded, VERSION).unwrap(), bytes);
    });
}
