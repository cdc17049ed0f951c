use super::*;

/// Asserts that reading and writing a file reproduces it exactly.
fn assert_round_trip(file: &str) -> State {
    let state = read(file.as_bytes()).unwrap();
    let version = file
        .split("terraform_version\": \"")
        .nth(1)
        .and_then(|rest| rest.split('"').next());
    assert_eq!(
        String::from_utf8(write(&state, version.unwrap()).unwrap()).unwrap(),
        file
    );
    state
}

fn assert_rejected(file: &str, summary: &str, word: &str) {
    let diags = read(file.as_bytes()).unwrap_err();
    let found = diags
        .iter()
        .any(|diag| diag.summary == summary && diag.detail.contains(word));
    assert!(found, "{diags}");
}

/// A file whose only resource has these instances.
fn with_instances(instances: &str) -> String {
    format!(
        "{{\"version\":4,\"serial\":1,\"lineage\":\"l\",\"outputs\":{{}},\"resources\":[{{\"mode\":\"managed\",\
         \"type\":\"t\",\"name\":\"n\",\"provider\":\"provider[\\\"h.example/n/t\\\"]\",\"instances\":[{instances}]}}]}}"
    )
}

#[test]
fn terraform_states_round_trip_exactly() {
    assert_round_trip(include_str!("sample-backend.json"));
    let state = assert_round_trip(include_str!("sample-every-field.json"));
    assert_eq!(state.resources.len(), 6);
    assert_eq!(state.objects().count(), 8);
    let addresses: Vec<String> = state
        .objects()
        .map(|(address, deposed, _)| {
            format!(
                "{address}{}",
                deposed.map(|key| format!(" {key}")).unwrap_or_default()
            )
        })
        .collect();
    assert!(
        addresses.contains(&"t.each[\"0\"]".to_owned()) && addresses.contains(&"t.each[0]".to_owned()),
        "{addresses:?}"
    );
}

#[test]
fn provider_key_is_stored_per_instance() {
    let file_with = |provider: &str| {
        format!(
            "{{\"version\":4,\"serial\":1,\"lineage\":\"l\",\"outputs\":{{}},\"resources\":[{{\"mode\":\"managed\",\"type\":\"t\",\
             \"name\":\"n\",\"instances\":[{{\"index_key\":0,\"provider\":\"provider[\\\"h.example/n/t\\\"].by[\\\"eu\\\"]\",\
             \"schema_version\":0,\"attributes\":{{}}}},{{\"index_key\":1,\"provider\":\"{provider}\",\"schema_version\":0,\
             \"attributes\":{{}}}}]}}]}}"
        )
    };
    let state = read(file_with("provider[\\\"h.example/n/t\\\"].by[\\\"us\\\"]").as_bytes()).unwrap();
    let again = read(&write(&state, "1.12.6").unwrap()).unwrap();
    assert_eq!(again, state);
    let stored = state.resources.values().next().unwrap();
    assert_eq!(stored.provider.to_string(), "provider[\"h.example/n/t\"].by");
    let providers: Vec<String> = stored
        .instances
        .keys()
        .map(|key| stored.provider_of(key).to_string())
        .collect();
    let wanted = ["eu", "us"].map(|key| format!("provider[\"h.example/n/t\"].by[{key:?}]"));
    assert_eq!(providers, wanted);
    let text = String::from_utf8(write(&state, "1.12.6").unwrap()).unwrap();
    assert_eq!(text.matches("\"provider\"").count(), 2, "{text}");

    // Instances may mix keyed and unkeyed addresses of one provider block, but not different blocks.
    let mixed = read(file_with("provider[\\\"h.example/n/t\\\"].by").as_bytes()).unwrap();
    assert_eq!(read(&write(&mixed, "1.12.6").unwrap()).unwrap(), mixed);
    let other = file_with("provider[\\\"h.example/n/t\\\"].other[\\\"us\\\"]");
    assert_rejected(
        &other,
        "Provider instance field conflict in state",
        "one provider block",
    );
}

#[test]
fn an_unsupported_format_is_rejected() {
    for text in [
        "",
        "{",
        "[]",
        "tfstate",
        "\u{0}\u{1}",
        "{\"version\":\"4\"}",
        "{}",
        "{\"version\":0}",
        "{\"version\":-4}",
        "{\"version\":4.0}",
        "{\"version\":null}",
        "{\"x\":{\"version\":4}}",
        "{\"version\":4}x",
    ] {
        assert_rejected(text, UNSUPPORTED_FORMAT, "");
    }
    assert_rejected(
        "{\"version\":5,\"terraform_version\":\"9.0.0\"}",
        UNSUPPORTED_FORMAT,
        "format 5 needs a later release",
    );
    for text in ["[4]", "[4,4]"] {
        assert_rejected(text, UNSUPPORTED_FORMAT, "not a JSON object");
    }
}

#[test]
fn other_fields_do_not_affect_the_format_version() {
    for version in 1..=VERSION {
        let text = format!(
            r#" {{"terraform_version":[],"terraform_version":1,"serial":"x","version": {version} }}"#
        );
        assert_eq!(format_version(text.as_bytes()).unwrap(), version);
    }
}

#[test]
fn an_unsupported_version_is_not_quoted() {
    for version in ["\"777\"".to_owned(), "7".repeat(100_000)] {
        let text = format!(r#"{{"version":{version},"terraform_version":"777"}}"#);
        let diags = format_version(text.as_bytes()).unwrap_err();
        assert_eq!(diags.iter().count(), 1);
        assert!(!diags.to_string().contains("777"));
    }
}

#[test]
fn invalid_fields_are_rejected() {
    assert_rejected(
        "{\"version\":4,\"serial\":-1,\"lineage\":\"l\"}",
        INVALID_FORMAT,
        ".serial",
    );
    let duplicate = "Duplicate resource instance in state";
    assert_rejected(
        &with_instances("{\"attributes\":{}},{\"attributes\":{}}"),
        duplicate,
        "t.n",
    );
    assert_rejected(
        &with_instances(
            "{\"deposed\":\"00000001\",\"attributes\":{}},{\"deposed\":\"00000001\",\"attributes\":{}}",
        ),
        duplicate,
        "00000001",
    );
    assert_rejected(
        &with_instances("{\"index_key\":1.5}"),
        "Invalid resource instance metadata in state",
        "key",
    );
    assert_rejected(
        &with_instances("{\"status\":\"odd\"}"),
        "Invalid resource instance metadata in state",
        "odd",
    );
    assert_rejected(
        &with_instances("{\"private\":\"*\"}"),
        "Invalid resource instance metadata in state",
        "base64",
    );
    assert_rejected(
        &with_instances("{\"dependencies\":[\"x\"]}"),
        "Invalid resource instance metadata in state",
        "dependencies",
    );
    assert_rejected(
        &with_instances("{\"sensitive_attributes\":[[{\"type\":\"x\",\"value\":1}]]}"),
        "Unsupported path step",
        "",
    );
    let deep = format!("{{\"attributes\":{}{}}}", "[".repeat(5000), "]".repeat(5000));
    assert_rejected(
        &with_instances(&deep),
        "Invalid resource instance metadata in state",
        "deep",
    );
}

#[test]
fn empty_state_round_trips() {
    let bytes = write(&State::default(), "1.15.5").unwrap();
    assert_eq!(read(&bytes).unwrap(), State::default());
}

#[test]
fn an_instance_key_may_be_written_as_a_float() {
    let state = read(with_instances("{\"index_key\":1.0}").as_bytes()).unwrap();
    assert_eq!(state.objects().next().unwrap().0.to_string(), "t.n[1]");
}

#[test]
fn content_is_compared_as_it_would_be_written() {
    let one = read(with_instances("{\"attributes\":{\"a\":1}}").as_bytes()).unwrap();
    let mut other = read(with_instances("{\"attributes\":{ \"a\" : 1 }}").as_bytes()).unwrap();
    other.serial = 7;
    assert!(same_content(&one, &other));
    let other = read(with_instances("{\"attributes\":{\"a\":1.0}}").as_bytes()).unwrap();
    assert!(!same_content(&one, &other));
}

#[test]
fn modules_are_sorted_by_their_printed_address() {
    let resource = |module: &str| {
        format!(
            "{{\"module\":{module:?},\"mode\":\"managed\",\"type\":\"t\",\"name\":\"n\",\
             \"provider\":\"provider[\\\"h.example/n/t\\\"]\",\"instances\":[{{\"attributes\":{{}}}}]}}"
        )
    };
    let file = format!(
        "{{\"version\":4,\"lineage\":\"l\",\"resources\":[{},{},{}]}}",
        resource("module.a[2]"),
        resource("module.a[10]"),
        resource("module.a.module.b")
    );
    let written = String::from_utf8(write(&read(file.as_bytes()).unwrap(), "1.15.5").unwrap()).unwrap();
    let order: Vec<&str> = written
        .lines()
        .filter(|line| line.contains("\"module\""))
        .map(str::trim)
        .collect();
    assert_eq!(
        order,
        [
            "\"module\": \"module.a.module.b\",",
            "\"module\": \"module.a[10]\",",
            "\"module\": \"module.a[2]\","
        ]
    );
}

/// Each `NAME.upgraded.json` is the output of `terraform state pull` for `NAME.json`.
#[test]
fn old_states_are_upgraded_as_in_terraform() {
    macro_rules! recorded {
        ($($name:literal),*) => {[$((
            include_str!(concat!("../../../../tests/oracle/states/", $name, ".json")),
            include_str!(concat!("../../../../tests/oracle/states/", $name, ".upgraded.json")),
        )),*]};
    }
    for (old, upgraded) in recorded!("v1", "v2", "v3", "v4") {
        let state = read(old.as_bytes()).unwrap();
        let mut expected = assert_round_trip(upgraded);
        expected.lineage.clone_from(&state.lineage);
        expected.serial = state.serial;
        let text = |state| String::from_utf8(write(state, "").unwrap()).unwrap();
        assert_eq!(text(&state), text(&expected));
    }
}

#[test]
fn a_missing_lineage_is_derived_from_the_content() {
    let lineage = |text: &str| read(text.as_bytes()).unwrap().lineage;
    let deep = format!(
        "{{\"version\":4,\"x\":{}1{}}}",
        "[".repeat(100_000),
        "]".repeat(100_000)
    );
    assert_eq!(lineage(&deep).len(), 36);
    assert_eq!(lineage(&deep), lineage(&deep));
    assert_ne!(lineage(&deep), lineage("{\"version\":4}"));
}

/// A state whose only resource has one instance for each ID.
fn with_ids(ids: impl IntoIterator<Item = String>) -> State {
    let instance =
        |(index, id)| format!(r#"{{"index_key":{index},"attributes":{{"id":"{id}","a":[{{}},[]]}}}}"#);
    let instances: Vec<String> = ids.into_iter().enumerate().map(instance).collect();
    read(with_instances(&instances.join(",")).as_bytes()).unwrap()
}

#[test]
fn a_large_state_is_written_in_small_pieces_with_the_same_layout() {
    let state = with_ids((0..2000).map(|index| "x".repeat(index % 97)));
    let mut pieces = Vec::new();
    write_streamed(&state, "1.15.5", &mut |piece| pieces.push(piece.to_vec())).unwrap();
    assert!(pieces.len() > 5 && pieces.iter().all(|piece| piece.len() < 70_000));
    // Without characters that Go escapes, the layout is that of `serde_json`, which would also sort the members.
    let file = String::from_utf8(pieces.concat()).unwrap();
    let pretty = format!(
        "{:#}\n",
        serde_json::from_str::<serde_json::Value>(&file).unwrap()
    );
    let lines = |text: &str| {
        let mut lines = Vec::from_iter(text.lines().map(|line| line.trim_end_matches(',').to_owned()));
        lines.sort();
        lines
    };
    assert!(file.len() == pretty.len() && lines(&file) == lines(&pretty));
    assert_eq!(read(file.as_bytes()).unwrap(), state);
}

#[test]
fn content_is_compared_by_its_encoding() {
    let state = with_ids(["a".to_owned()]);
    let (address, _, object) = state.objects().next().unwrap();
    let provider = state.resources[&address.resource].provider.clone();
    let with = |address: &str, attributes: &str| {
        let object = crate::Object {
            attributes: attributes.as_bytes().into(),
            ..crate::Object::clone(object)
        };
        let mut changed = State {
            serial: 9,
            ..state.clone()
        };
        changed.set(&address.parse().unwrap(), None, &provider, Some(object.into()));
        changed
    };
    let check = |other: State, expected| {
        assert_eq!(
            [same_content(&state, &other), same_content(&other, &state)],
            [expected; 2]
        );
    };
    check(with("t.n[0]", r#"{ "id": "a", "a": [{}, []] }"#), true);
    check(with("t.n[0]", r#"{"id":"b","a":[{},[]]}"#), false);
    check(with("t.other", "{}"), false);
}

#[test]
fn only_equal_objects_are_shared() {
    let other = with_ids(["a", "b"].map(String::from));
    let mut state = with_ids(["a", "c", "d"].map(String::from));
    let before = state.clone();
    state.share_objects(&other);
    let pairs = state.objects().zip(other.objects());
    let shared = Vec::from_iter(pairs.map(|((.., one), (.., other))| Arc::ptr_eq(one, other)));
    assert_eq!((shared, state), (vec![true, false], before));
}
