//! Plans with a provider argument that depends on an unknown root variable.

use super::*;

#[test]
fn a_provider_with_an_unknown_variable_is_not_called_and_its_changes_are_deferred() {
    let resources = format!("{}{}", key(""), with_box(""));
    let state = run_from_empty_state(&format!("{resources}resource \"f_box\" \"old\" {{}}")).state;
    let text = format!(
        "variable \"key\" {{}}\nprovider \"f\" {{ key = var.key }}\n{resources}resource \"f_box\" \"new\" {{}}"
    );
    let providers = FakeProvider(Arc::default());
    let plan = |mode, allow_deferral| {
        let options = Options {
            mode,
            allow_deferral,
            ..Options::default()
        };
        let variables = [("key".into(), Value::unknown(Type::String))].into();
        plan_text(&text, &state, options, variables, &providers)
    };
    let (_, schemas, deferring, diags) = plan(Mode::Normal, true);
    let deferring = deferring.unwrap();
    assert!(diags.is_empty() && deferring.changes.is_empty(), "{diags}");
    let reasons = deferring.deferred.iter().map(|deferred| deferred.reason.as_str());
    assert_eq!(Vec::from_iter(reasons), ["provider_config_unknown"; 3]);
    let shown = ashlar_plan::text::render_with_config(&deferring, None, &schemas, ashlar_diag::Style::Plain);
    assert!(
        ["f_box.b", "f_box.new", "f_box.old"]
            .iter()
            .all(|address| shown.contains(address)),
        "{shown}"
    );
    for (mode, allow_deferral) in [(Mode::Normal, false), (Mode::Destroy, true)] {
        assert!(
            plan(mode, allow_deferral)
                .3
                .to_string()
                .contains("no longer available")
        );
    }
    assert_eq!(*providers.0.calls.lock(), [""; 0]);
}
