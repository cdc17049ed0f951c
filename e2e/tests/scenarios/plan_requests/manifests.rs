//! `kubectl ashlar plan -f`, with and without the base.

use anyhow::Result;
use serde_json::{Value, json};

use super::{Checkout, create_app, manifest, plan};
use crate::{
    team::{APP, Team},
    workspaces::unattended::{pot, pots},
};

fn documents(objects: &[&Value]) -> String {
    objects
        .iter()
        .map(|object| format!("---\n# Source: chart\n{object}\n"))
        .collect()
}

fn with(manifest: &Value, pointer: &[&str], value: Value) -> Value {
    let mut edited = manifest.clone();
    *pointer.iter().fold(&mut edited, |parent, name| &mut parent[name]) = value;
    edited
}

// Guards: guarantee a-submitted-plan-changes-nothing-and-hides-nothing
#[test]
fn each_added_changed_renamed_or_removed_workspace_is_reported() -> Result<()> {
    let team = Team::new("manifests", &[])?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    let module = format!(
        "variable \"glaze\" {{ default = \"red\" }}\n{}",
        pot("a", "glaze = var.glaze")
    );
    let app = create_app(&team, &module, json!({"deletionPolicy": "Destroy"}))?;
    let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}});
    let checkout = Checkout::with_module("")?;
    let base = checkout.write("base.yaml", documents(&[&app, &deployment]))?;
    let compare = |options: &str, head: &[&Value]| {
        plan(&author, &format!("-f - --base {base}{options}"), &documents(head))
    };

    compare("", &[&deployment, &app])?.expect(0, &["change no resource"]);
    compare("", &[])?.expect(1, &["Check the command that renders"]);
    compare("", &[&deployment])?.expect(1, &["--allow-empty"]);
    compare(" --allow-empty", &[&deployment])?.expect(2, &["destroys its 1 resource"]);

    let edited = with(
        &app,
        &["spec", "variables"],
        json!([{"name": "glaze", "value": "blue"}]),
    );
    let new = manifest(namespace, "new", &pots("n"), json!({}));
    let list = json!({"apiVersion": "v1", "kind": "List", "items": [edited, new]});
    let document = compare(" -o json", &[&list])?.expect(2, &[]).json()?;
    let results = document["workspaces"].as_array().into_iter().flatten();
    let results = Vec::from_iter(results.map(|found| json!([found["name"], found["new"], found["summary"]])));
    assert_eq!(
        results,
        [json!([APP, false, "+0 ~1 -0"]), json!(["new", true, "+1 ~0 -0"])]
    );
    compare(" new", &[&list])?
        .expect(2, &["1 to add"])
        .expect_no("1 to change");

    let copy = with(&app, &["metadata", "name"], json!("shop"));
    compare("", &[&copy])?.expect(
        2,
        &[
            "1 to add",
            "destroys its 1 resource",
            "set spec.state.secretSuffix to \"app\"",
        ],
    );
    let renamed = with(&copy, &["spec", "state"], json!({"secretSuffix": APP}));
    compare("", &[&renamed])?.expect(0, &["renamed to shop", "destroys nothing"]);
    // Without the removal, the manifest is a new Workspace, which must not see the state.
    compare("", &[&app, &renamed])?.expect(2, &["1 to add", "Not previewed: spec.state"]);

    for (field, value) in [
        ("serviceAccountName", json!("admin")),
        ("env", json!([{"name": "KILN_DIR", "value": "/elsewhere"}])),
        ("source", json!({"git": {"url": "https://git.example.com/other"}})),
    ] {
        let printed = compare("", &[&with(&app, &["spec", field], value)])?;
        printed
            .expect(2, &[&format!("Not previewed: spec.{field}")])
            .expect_no("No changes");
    }
    let moved = with(&app, &["spec", "state"], json!({"secretSuffix": "other"}));
    compare("", &[&moved])?.expect(
        1,
        &[
            "Not previewed: spec.state",
            "would reject the manifest",
            "immutable",
        ],
    );
    let mut upgraded = app.clone();
    upgraded["metadata"]["annotations"] = json!({"ashlar.dev/upgradeProviders": "1"});
    compare("", &[&upgraded])?.expect(2, &["Not previewed: metadata.annotations"]);

    // The base has a dependent, which is unchanged while its dependency is renamed.
    let dependent = manifest(
        namespace,
        "web",
        &pots("w"),
        json!({"dependsOn": [{"name": APP}]}),
    );
    let with_dependent = checkout.write("dependent.yaml", documents(&[&app, &dependent]))?;
    plan(
        &author,
        &format!("-f - --base {with_dependent}"),
        &documents(&[&renamed, &dependent]),
    )?
    .expect(2, &["Not previewed: Workspace/app"]);

    let inert = with(&app, &["spec", "interval"], json!("1h"));
    compare("", &[&inert])?.expect(0, &["do not affect the plan: spec.interval"]);

    let misspelled = with(&app, &["spec", "variabels"], json!([]));
    compare("", &[&misspelled])?.expect(1, &["variabels"]);
    assert_eq!(namespace.world.pots()?, ["pot-a-1"]);
    assert_eq!(namespace.list("workspaces")?.len(), 1);
    Ok(())
}
