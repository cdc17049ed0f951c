//! State encryption and key rotation, as docs/state.md describes them.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message, output};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::kiln::{self, NAME};

const MODULE: &str = r#"
resource "kiln_pot" "a" { name = "a" }
output "id" { value = kiln_pot.a.id }
"#;

fn set_keys(namespace: &Namespace, names: &[&str]) -> Result<()> {
    let keys = Value::from_iter(names.iter().map(|name| (*name, name.repeat(32))));
    let secret =
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "keys"}, "stringData": keys});
    namespace.kubectl(&["delete", "secret", "keys", "--ignore-not-found"])?;
    namespace.apply(&secret.to_string())
}

fn wait_key(namespace: &Namespace, key: Value) -> Result<()> {
    namespace.wait(NAME, "the key is in use", |workspace| {
        let is_ready = ashlar_e2e::condition(workspace, "Ready")? == "True";
        (is_ready && workspace["status"]["stateEncryptionKey"] == key).then_some(())
    })
}

fn wait_unreadable(namespace: &Namespace, text: &str) -> Result<()> {
    namespace.wait(NAME, text, |workspace| {
        message(workspace, "Ready").contains(text).then_some(())
    })
}

// Guards: guarantee a-state-stays-readable
#[test]
fn a_state_is_encrypted_rotated_and_decrypted() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "encrypted")?;
    let _operator = Operator::start(&namespace, &[])?;
    let set =
        |encryption: Value| namespace.patch(NAME, &json!({"spec": {"state": {"encryption": encryption}}}));
    let pull = || {
        process::output(
            bench
                .cli()
                .args(["state", "pull", "--namespace", &namespace.name, "--suffix", NAME]),
        )
    };
    let is_gzip = || {
        Ok::<_, anyhow::Error>(
            namespace
                .kubectl(&[
                    "get",
                    "secret",
                    "tfstate-default-pots",
                    "-o=jsonpath={.data.tfstate}",
                ])?
                .starts_with("H4sI"),
        )
    };
    let encryption = json!({"secretRef": {"name": "keys"}, "activeKey": "old"});
    let spec = json!({"approval": {"policy": "Auto"}, "state": {"encryption": encryption}});
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec))?;
    wait_unreadable(&namespace, "/keys\" does not exist")?;
    set_keys(&namespace, &["old"])?;
    wait_key(&namespace, json!("old"))?;
    assert!(!is_gzip()? && pull()?.contains("pot-a-1"));

    let reader = r#"
data "terraform_remote_state" "pots" {
  backend = "kubernetes"
  config  = { secret_suffix = "pots" }
}
output "id" { value = data.terraform_remote_state.pots.outputs.id }"#;
    namespace.apply_workspace(
        "reader",
        &json!({"source": {"inline": {"files": {"main.tf": reader}}}, "approval": {"policy": "Auto"}}),
    )?;
    assert_eq!(
        output(&namespace.wait_reason("reader", "Applied")?, "id")?,
        "pot-a-1"
    );

    // The old key is removed too early.
    set_keys(&namespace, &["new"])?;
    wait_unreadable(&namespace, "has no key \"old\"")?;
    assert!(pull().is_err());
    set(json!({"activeKey": "new"}))?;
    wait_key(&namespace, json!("new"))?;
    assert!(pull()?.contains("pot-a-1"));
    set(Value::Null)?;
    wait_unreadable(&namespace, "spec.state.encryption is not set")?;
    set(json!({"secretRef": {"name": "keys"}, "decrypt": true}))?;
    wait_key(&namespace, Value::Null)?;
    assert!(is_gzip()?);
    assert_eq!(namespace.world.count("start", "create", "")?, 1);
    Ok(())
}
