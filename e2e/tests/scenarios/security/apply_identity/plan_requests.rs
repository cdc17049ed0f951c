//! Local plans of an editor, under the production values.

use anyhow::Result;
use serde_json::json;

use super::{KEY_SECRET, READER, Site, WRITER};
use crate::{
    plan_requests::{Checkout, plan},
    team::{APP, User},
    workspaces::unattended::pots,
};

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn an_editor_plans_local_files_and_manifests_without_the_apply_identity() -> Result<()> {
    let Some(site) = Site::start("local-writer", &[])? else {
        return Ok(());
    };
    let module = format!("variable \"key\" {{ default = \"\" }}\n{}", pots("a"));
    site.write(APP, &module, json!({}))?;
    site.apply_next("")?;
    let calls = site.namespace.world.log()?.len();
    let alice = User::new(&site.namespace, "alice");
    let submit =
        |options: &str, input: &str| plan(&alice, &format!("{options} --as-group=developers"), input);

    let checkout = Checkout::with_module(&pots("a b"))?;
    submit(&format!("{APP} {}", checkout.option()), "")?.expect(2, &["1 to add", "two-person"]);

    let live = site.namespace.workspace(APP)?;
    let edited = |name: &str, field: &str, value| {
        let mut manifest = json!({"apiVersion": live["apiVersion"], "kind": "Workspace", "metadata": {"name": name}, "spec": live["spec"]});
        manifest["spec"][field] = value;
        manifest["spec"]
            .as_object_mut()
            .map(|spec| spec.remove("applyIdentity"));
        submit("-f -", &manifest.to_string())
    };
    edited(APP, "serviceAccountName", json!(WRITER))?
        .expect(2, &["Not previewed:", "spec.serviceAccountName"]);
    edited("new", "serviceAccountName", json!(WRITER))?.expect(1, &["only spec.applyIdentity can name it"]);
    let variable =
        json!({"name": "key", "valueFrom": {"secretKeyRef": {"name": KEY_SECRET, "key": "value"}}});
    edited(APP, "variables", json!([variable]))?.expect_no("write-key-0");

    let planned = site.namespace.world.log_from(calls)?;
    assert!(
        !planned.is_empty()
            && planned
                .iter()
                .all(|call| call.account == READER && call.access_key == "read-key")
    );
    Ok(())
}
