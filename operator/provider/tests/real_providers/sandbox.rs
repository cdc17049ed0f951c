//! The file access and the user of a sandboxed plugin.

use std::{
    collections::BTreeMap,
    fs,
    num::NonZeroU32,
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::PathBuf,
};

use ashlar_addr::Provider as Address;
use ashlar_port::{Providers, ReadDataRequest};
use ashlar_provider::ProcessLimits;

use crate::{
    mirror,
    setup::{
        change::{Object, apply, validated_config},
        values::{config, text},
    },
    until,
    workspace::{Workspace, configured},
};

#[tokio::test(flavor = "multi_thread")]
async fn sandbox_restricts_file_access() {
    let workspace = Workspace::new();
    let secret = workspace.directories.path("token");
    fs::write(&secret, "secret").unwrap();
    let plugins = workspace.plugins(&["hashicorp/local"]);
    let provider = configured(&plugins, "hashicorp/local").await;
    let schema = provider.schema().await.unwrap();

    // Only allowed paths are readable.
    let block = &schema.data_sources.get("local_file").unwrap().block;
    let own = PathBuf::from(format!("/proc/{}/environ", std::process::id()));
    for (path, readable) in [
        (secret.clone(), false),
        (own, false),
        ("/proc/1/environ".into(), false),
        (workspace.work_dir().join("mine"), true),
    ] {
        if path.starts_with(workspace.directories.path("")) {
            fs::write(&path, "secret").unwrap();
        }
        let settings = config(block, &[("filename", text(path.to_str().unwrap()))]);
        let request = ReadDataRequest {
            kind: "local_file",
            config: &settings,
            deferral_allowed: false,
            meta: None,
        };
        let response = provider.read_data(request).await;
        assert_eq!(
            response.has_errors(),
            !readable,
            "{} {:?}",
            path.display(),
            response.diags
        );
    }
    // Only allowed paths are writable.
    for (path, writable) in [
        (workspace.directories.path("new"), false),
        (workspace.work_dir().join("new"), true),
    ] {
        let overrides = [
            ("filename", text(path.to_str().unwrap())),
            ("content", text("x")),
            ("file_permission", text("0600")),
            ("directory_permission", text("0700")),
        ];
        let settings = validated_config(&*provider, "local_file", &overrides).await;
        let response = apply(&*provider, "local_file", &Object::absent(&settings), &settings).await;
        assert_eq!(
            (response.has_errors(), path.exists()),
            (!writable, writable),
            "{:?}",
            response.diags
        );
    }
}

/// Mirrors the chart's setup with a separate provider user, which requires root.
#[tokio::test(flavor = "multi_thread")]
async fn provider_runs_as_a_separate_user() {
    const USER: u32 = 61_003;
    let mut workspace = Workspace::new();
    workspace.bounds = ProcessLimits {
        user: NonZeroU32::new(USER),
        memory: Some(1 << 30),
        open_files: Some(1024),
        file_size: Some(64 << 20),
        processes: Some(500),
        ..ProcessLimits::default()
    };
    let source = "hashicorp/random";
    let provider: Address = source.parse().unwrap();
    // That user may not have access to the mirror.
    let binary = workspace.directories.path("terraform-provider-random");
    fs::copy(workspace.directories.binary(mirror(), &provider), &binary).unwrap();
    fs::set_permissions(workspace.directories.path(""), fs::Permissions::from_mode(0o755)).unwrap();
    let plugins = workspace.with(BTreeMap::from([(provider.clone(), binary)]));
    if !rustix::process::geteuid().is_root() {
        let rejected = plugins.start(&provider).await.map(drop).unwrap_err().to_string();
        assert!(
            rejected.contains("failed to set the user and resource limits"),
            "{rejected}"
        );
        ashlar_testkit::skip::report("changing the user requires root");
        return;
    }
    let random = configured(&plugins, source).await;
    for private in fs::read_dir(workspace.directories.path("s")).unwrap() {
        let private = private.unwrap().metadata().unwrap();
        assert_eq!((private.uid(), private.mode() & 0o777), (USER, 0o700));
    }
    random.close().await;
    until(|| workspace.running() == 0).await;
}
