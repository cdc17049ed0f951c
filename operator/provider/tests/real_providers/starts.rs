//! Schema requests, and binaries that are not plugins.

use std::{collections::BTreeMap, fs, sync::Arc, time::Duration};

use ashlar_addr::Provider as Address;
use ashlar_port::Providers;
use ashlar_provider::SchemaCache;
use ashlar_value::Type;

use crate::workspace::{Workspace, fake, write_program};

#[tokio::test(flavor = "multi_thread")]
async fn schemas_are_cached_by_binary() {
    let workspace = Workspace::new();
    let address: Address = "hashicorp/time".parse().unwrap();
    let first = workspace.plugins(&["hashicorp/time"]);
    let schema = first.schema(&address).await.unwrap();
    first.close().await;
    let second = workspace.plugins(&["hashicorp/time"]);
    assert!(Arc::ptr_eq(&schema, &second.schema(&address).await.unwrap()));
    assert_eq!(workspace.running(), 0, "no process was needed");
    let provider = second.start(&address).await.unwrap();
    assert!(Arc::ptr_eq(&schema, &provider.schema().await.unwrap()));
    assert!(
        schema
            .resources
            .get("time_static")
            .unwrap()
            .block
            .ty()
            .to_string()
            .contains("rfc3339 = string")
    );
    assert_eq!(
        schema.resources.get("time_static").unwrap().block.attributes["id"].ty(),
        Type::String
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn schema_process_receives_no_workspace_inputs() {
    let mut workspace = Workspace::new();
    let cache = workspace.directories.path("schemas");
    workspace.schemas = Arc::new(SchemaCache::with_directory(cache));
    let work_dir = workspace.work_dir();
    let script = format!(
        "if [ -n \"$KILN_DIR\" ] || [ \"$PWD\" = {work_dir:?} ]; then echo tenant >&2; else echo isolated $PLUGIN_PROTOCOL_VERSIONS >&2; fi; \
         exit 3"
    );
    workspace.assert_start_fails(&script, "isolated 5,6").await;
}

/// Mirrors often consist of symbolic links.
#[tokio::test(flavor = "multi_thread")]
async fn symlinked_binary_runs_in_the_sandbox() {
    let workspace = Workspace::new();
    let path = |name: &str| workspace.directories.path(name);
    for directory in ["package", "elsewhere"] {
        fs::create_dir(path(directory)).unwrap();
    }
    // The program reads a file in the directory of the link's target.
    let script = format!("cat {} >&2\nexit 3", path("elsewhere/words").display());
    write_program(&path("elsewhere/program"), &script);
    fs::write(path("elsewhere/words"), "some words of its own").unwrap();
    let link = path("package/terraform-provider-fake");
    std::os::unix::fs::symlink("../elsewhere/program", &link).unwrap();
    let plugins = workspace.with(BTreeMap::from([(fake(), link)]));
    let error = match plugins.start(&fake()).await {
        Err(diags) => diags.to_string(),
        Ok(_) => panic!("the script was accepted as a provider"),
    };
    assert!(error.contains("some words of its own"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn non_plugin_binary_is_rejected() {
    let mut workspace = Workspace::new();
    for (script, expected) in [
        ("echo hello", "not a plugin handshake"),
        ("echo '1|4|netrpc|x|netrpc|'", "does not support gRPC"),
        ("exit 3", "it exited before the handshake: exit status: 3"),
        ("echo 'panic: no luck' >&2; exit 2", "no luck"),
        ("exec >&-; sleep 600", "closed its output"),
        ("yes | tr -d '\\n'", "not a plugin handshake"),
    ] {
        workspace.assert_start_fails(script, expected).await;
    }
    let missing = workspace.with(BTreeMap::from([(
        fake(),
        "/nowhere/terraform-provider-fake".into(),
    )]));
    assert!(
        missing
            .start(&fake())
            .await
            .is_err_and(|diags| diags.to_string().contains("/nowhere/"))
    );
    workspace.handshake = Duration::from_millis(500);
    workspace
        .assert_start_fails("sleep 600", "it did not complete the handshake")
        .await;
    // The handshake names a socket that does not exist.
    workspace
        .assert_start_fails(
            "echo \"1|5|unix|$TMPDIR/missing|grpc|AAAA\"; sleep 600",
            "failed to start",
        )
        .await;
}
