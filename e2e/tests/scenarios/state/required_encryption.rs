//! The chart value `requireStateEncryption`.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, eventually};
use serde_json::json;

fn is_rejected<T>(result: Result<T>) -> bool {
    result.is_err_and(|error| format!("{error:#}").contains("requires encrypted states"))
}

// Guards: admission state-encryption/active-key
#[test]
fn encryption_cannot_be_omitted_or_turned_off_but_older_workspaces_remain_editable() -> Result<()> {
    let namespace = Namespace::without_release(&Bench::open()?, "required-encryption")?;
    let plain = json!({"source": {"configMapRef": {"name": "module"}}});
    let mut encrypted = plain.clone();
    encrypted["state"] = json!({"encryption": {"secretRef": {"name": "keys"}, "activeKey": "first"}});
    namespace.apply_workspace("old", &plain)?;

    let namespace = namespace.with_chart(&["requireStateEncryption=true".to_owned()])?;
    eventually("the policy rejects a new Workspace", || {
        namespace.kubectl(&["delete", "workspace", "new", "--ignore-not-found"])?;
        Ok(is_rejected(namespace.apply_workspace("new", &plain)))
    })?;

    namespace.apply_workspace("new", &encrypted)?;
    namespace.patch("old", &json!({"spec": {"suspend": true}}))?;
    namespace.patch("old", &json!({"spec": encrypted}))?;
    for name in ["old", "new"] {
        let set = |encryption| namespace.patch(name, &json!({"spec": {"state": {"encryption": encryption}}}));
        assert!(is_rejected(set(json!(null))));
        assert!(is_rejected(set(json!({"activeKey": null, "decrypt": true}))));
        set(json!({"activeKey": "second"}))?;
    }
    Ok(())
}
