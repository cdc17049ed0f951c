//! Multiple methods, concurrent installs, OCI mirrors and `plugin_cache_dir`.

use std::{
    fs,
    sync::{Arc, Condvar, Mutex},
    time::Duration,
};

use ashlar_addr::Version;
use ashlar_install::{
    Hashes, InstallError, InstallEvent, Installer, Location, Method, MirrorError, Platform,
};

use crate::{
    server::{Server, answer},
    site::{World, package, sum},
};

fn version(text: &str) -> Version {
    text.parse().unwrap()
}

/// Creates a filesystem mirror with these versions in the unpacked layout.
pub(crate) fn filesystem_mirror(world: &World, versions: &[&str]) -> Method {
    let root = world.root.path().join("mirror");
    fs::create_dir_all(&root).unwrap();
    for version in versions {
        let package_dir = root
            .join(world.provider.to_string())
            .join(version)
            .join(Platform::current().to_string());
        fs::create_dir_all(&package_dir).unwrap();
        let binary = package_dir.join("terraform-provider-kiln");
        fs::write(&binary, "from the mirror").unwrap();
        use std::os::unix::fs::PermissionsExt;
        fs::set_permissions(binary, fs::Permissions::from_mode(0o755)).unwrap();
    }
    Method::new(Location::Filesystem(root))
}

#[tokio::test(flavor = "multi_thread")]
async fn versions_are_merged_and_the_first_method_supplies_the_package() {
    let world = World::new().await;
    let methods = vec![
        filesystem_mirror(&world, &["1.0.0", "0.9.0"]),
        Method::new(Location::Direct),
    ];
    let installer = world.installer(methods, None);
    let versions: Vec<String> = installer
        .versions(&world.provider)
        .await
        .unwrap()
        .iter()
        .map(ToString::to_string)
        .collect();
    assert_eq!(versions, ["0.9.0", "1.0.0", "1.1.0"]);
    for (requested, want) in [("1.0.0", "from the mirror"), ("1.1.0", "1.1.0")] {
        let installed = installer
            .install(&world.provider, &version(requested), &Hashes::new())
            .await
            .unwrap();
        assert_eq!(fs::read_to_string(installed.binary().unwrap()).unwrap(), want);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failing_method_is_not_skipped() {
    let (_reserved, closed) = crate::server::closed_port();
    let world = World::new().await;
    let broken = Method::new(Location::Network(format!("https://{closed}/")));
    let installer = world.installer(vec![broken.clone(), Method::new(Location::Direct)], None);
    let error = installer.versions(&world.provider).await.unwrap_err();
    assert!(matches!(error, InstallError::Query { .. }), "{error}");
    let other = Method {
        exclude: vec![(&world.provider).into()],
        ..broken
    };
    let installer = world.installer(vec![other, Method::new(Location::Direct)], None);
    assert_eq!(installer.versions(&world.provider).await.unwrap().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_provider_error_lists_the_searched_locations() {
    let world = World::new().await;
    let installer = world.installer(
        vec![
            filesystem_mirror(&world, &[]),
            Method::new(Location::Network(world.mirror())),
        ],
        None,
    );
    let other = "forge.test/studio/kiln".parse().unwrap();
    let error = installer.versions(&other).await.unwrap_err().to_string();
    assert!(
        error.contains("the directory /") && error.contains("the provider mirror at https://localhost"),
        "{error}"
    );
    let local_only = world.installer(vec![filesystem_mirror(&world, &[])], None);
    let error = local_only.versions(&other).await.unwrap_err();
    assert!(
        matches!(error, InstallError::Mirror(MirrorError::Absent { .. })),
        "{error}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_installs_share_one_cache_entry() {
    let world = World::new().await;
    let (one, other) = (world.direct(), world.direct());
    let requested = version("1.1.0");
    let none = Hashes::new();
    let install = |installer: &Installer| {
        let (installer, provider, requested, none) = (
            installer.clone(),
            world.provider.clone(),
            requested.clone(),
            none.clone(),
        );
        tokio::spawn(async move {
            installer
                .install(&provider, &requested, &none)
                .await
                .unwrap()
                .folder
        })
    };
    // The second installer simulates another process.
    let (a, b, c) = (install(&one), install(&one), install(&other));
    let (a, b, c) = (a.await.unwrap(), b.await.unwrap(), c.await.unwrap());
    assert!(a == b && b == c);
    assert_eq!(
        world.cache_entries(),
        [format!("sha256-{}", sum(&package("1.1.0")))]
    );
    assert!(
        world.times(&World::zip("1.1.0")) <= 2,
        "a process fetches a package once"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_plugin_cache_is_used_only_with_locked_hashes() {
    let world = World::new().await;
    let plugins = world.root.path().join("plugins");
    let installer = world.direct().with_plugin_cache(Some(plugins.clone()));
    let first = installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await
        .unwrap();
    let package_dir = plugins
        .join(world.provider.to_string())
        .join("1.1.0")
        .join(Platform::current().to_string());
    assert_eq!(fs::read_dir(&package_dir).unwrap().count(), 1);
    let second = installer
        .install(&world.provider, &version("1.1.0"), &first.hashes)
        .await
        .unwrap();
    assert_eq!(second.folder, package_dir);
    // Without locked hashes, the plugin cache cannot be verified.
    let third = installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await
        .unwrap();
    assert_eq!(third.folder, first.folder);
}

/// Starts an OCI registry with version 1.1.0. A nonempty `layer` replaces the archive.
async fn oci(layer: &'static [u8]) -> Server {
    let (zip, platform) = (package("1.1.0"), Platform::current());
    let zip_digest = format!("sha256:{}", sum(&zip));
    let target = serde_json::json!({
        "mediaType": "application/vnd.oci.image.manifest.v1+json",
        "artifactType": "application/vnd.opentofu.provider-target",
        "layers": [{"mediaType": "archive/zip", "digest": zip_digest, "size": zip.len()}],
    })
    .to_string();
    let target_digest = format!("sha256:{}", sum(target.as_bytes()));
    let index = serde_json::json!({
        "mediaType": "application/vnd.oci.image.index.v1+json",
        "artifactType": "application/vnd.opentofu.provider",
        "manifests": [{
            "mediaType": "application/vnd.oci.image.manifest.v1+json",
            "artifactType": "application/vnd.opentofu.provider-target",
            "digest": target_digest, "size": target.len(),
            "platform": {"os": platform.os, "architecture": platform.arch},
        }],
    })
    .to_string();
    Server::start(move |request| {
        let blob = if layer.is_empty() {
            zip.clone()
        } else {
            layer.to_vec()
        };
        let base = "/v2/providers/studio/kiln/";
        match request.path.strip_prefix(base) {
            Some("tags/list") => answer(200, r#"{"tags": ["1.1.0", "1.2.0_x", "latest"]}"#),
            Some("manifests/1.1.0") => answer(200, index.clone()),
            Some(path) if path == format!("manifests/{target_digest}") => answer(200, target.clone()),
            Some(path) if path == format!("blobs/{zip_digest}") => answer(200, blob),
            _ => answer(404, "no such thing"),
        }
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_oci_mirror_has_versions_as_tags_and_packages_by_platform() {
    let world = World::new().await;
    for (layer, is_valid) in [(&b""[..], true), (&b"evil"[..], false)] {
        let server = oci(layer).await;
        let include = [ashlar_install::Pattern::from(&world.provider)];
        let template = format!("{}/providers/${{namespace}}/${{type}}", server.address);
        let template = ashlar_install::Template::parse(&template, &include).unwrap();
        let installer = world.installer(vec![Method::new(Location::Oci(template))], None);
        let versions = installer.versions(&world.provider).await.unwrap();
        let versions: Vec<String> = versions.iter().map(ToString::to_string).collect();
        assert_eq!(versions, ["1.1.0", "1.2.0+x"]);
        let installed = installer
            .install(&world.provider, &version("1.1.0"), &Hashes::new())
            .await;
        if is_valid {
            let installed = installed.unwrap();
            assert_eq!(fs::read_to_string(installed.binary().unwrap()).unwrap(), "1.1.0");
            assert!(
                installed
                    .hashes
                    .contains(&format!("zh:{}", sum(&package("1.1.0"))))
            );
            fs::remove_dir_all(world.root.path().join("cache")).unwrap();
        } else {
            let error = installed.unwrap_err();
            assert!(
                matches!(error, InstallError::Checksum { .. } | InstallError::Keep { .. }),
                "{error}"
            );
        }
        let other = "forge.test/studio/none".parse().unwrap();
        let error = installer.versions(&other).await.unwrap_err();
        assert!(matches!(error, InstallError::NotFound { .. }), "{error}");
    }
}

/// Counts the download events.
#[derive(Default)]
struct Progress {
    fetching: usize,
    fetched: usize,
    /// Whether another download started while all slots were held. `None` until that is known.
    exceeded_limit: Option<bool>,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 12)]
async fn concurrent_downloads_are_limited() {
    let world = World::new().await;
    let progress = Arc::new((Mutex::new(Progress::default()), Condvar::new()));
    let shared = progress.clone();
    // Each finished download holds its slot until the last one has checked whether another download starts.
    let installer = world.direct().with_listener(move |event| {
        let (progress, changed) = &*shared;
        let mut progress = progress.lock().unwrap();
        match event {
            InstallEvent::Fetching(..) => progress.fetching += 1,
            InstallEvent::Fetched(..) => progress.fetched += 1,
            InstallEvent::Warning(..) => {}
        }
        changed.notify_all();
        if !matches!(event, InstallEvent::Fetched(..)) {
            return;
        }
        if progress.fetched == Installer::MAX_CONCURRENT_DOWNLOADS {
            let within_limit =
                |progress: &mut Progress| progress.fetching <= Installer::MAX_CONCURRENT_DOWNLOADS;
            let waited = changed.wait_timeout_while(progress, Duration::from_millis(300), within_limit);
            progress = waited.unwrap().0;
            progress.exceeded_limit = Some(progress.fetching > Installer::MAX_CONCURRENT_DOWNLOADS);
            changed.notify_all();
        }
        // The other downloads may be queued on this worker.
        tokio::task::block_in_place(|| {
            drop(
                changed
                    .wait_while(progress, |progress| progress.exceeded_limit.is_none())
                    .unwrap(),
            )
        });
    });
    let download = |index: usize| {
        let (installer, provider) = (installer.clone(), world.provider.clone());
        let dir = world.root.path().join(format!("mirror-{index}"));
        tokio::spawn(async move {
            let (version, platform, none) = (version("1.1.0"), Platform::current(), Hashes::new());
            let downloaded = installer
                .download_to_mirror(&dir, &provider, &version, &platform, &none)
                .await;
            downloaded.unwrap()
        })
    };
    let downloaded: Vec<_> = (0..=Installer::MAX_CONCURRENT_DOWNLOADS).map(download).collect();
    for downloaded in downloaded {
        assert_eq!(fs::read(downloaded.await.unwrap()).unwrap(), package("1.1.0"));
    }
    assert_eq!(progress.0.lock().unwrap().exceeded_limit, Some(false));
}

#[tokio::test(flavor = "multi_thread")]
async fn hanging_downloads_do_not_block_another_tenant() {
    let world = World::new().await;
    let (installer, wanted, none) = (world.direct(), version("1.1.0"), Hashes::new());
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = silent.local_addr().unwrap().port();
    let (mut hanging, mut connections) = (tokio::task::JoinSet::new(), Vec::new());
    for (index, tenant) in ["a", "a", "b"].into_iter().enumerate() {
        let installer = installer.clone().with_tenant(tenant);
        let provider: ashlar_addr::Provider = format!("localhost:{port}/studio/p{index}").parse().unwrap();
        hanging.spawn(async move {
            installer
                .install(&provider, &version("1.0.0"), &Hashes::new())
                .await
        });
        connections.push(silent.accept().await.unwrap());
    }
    // The first tenant has no turn left for the package that the last one needs too.
    let [first, last] = ["a", "d"].map(|tenant| installer.clone().with_tenant(tenant));
    let winner = tokio::select! {
        biased;
        result = first.install(&world.provider, &wanted, &none) => result.map(|_| "a"),
        result = last.install(&world.provider, &wanted, &none) => result.map(|_| "d"),
    };
    assert_eq!(winner.unwrap(), "d");
    assert!(hanging.try_join_next().is_none());
}
