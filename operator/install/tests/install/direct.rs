//! Installs with a single method, from correct and misbehaving servers.

use ashlar_addr::Version;
use ashlar_install::{Hashes, InstallError, InstallEvent, Installer, Platform};

use crate::site::{World, package, record_events, sign, sum};

fn version(text: &str) -> Version {
    text.parse().unwrap()
}

async fn install_error(installer: &Installer, world: &World) -> InstallError {
    let installed = installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await;
    installed.unwrap_err()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_registry_has_versions_and_signed_packages() {
    let world = World::new().await;
    let (installer, events) = record_events(world.direct());
    let provider = &world.provider;
    let newest = installer
        .select_version(provider, &">= 1.0".parse().unwrap(), &[])
        .await
        .unwrap();
    assert_eq!(newest, version("1.1.0"));
    let installed = installer
        .install(provider, &newest, &Hashes::new())
        .await
        .unwrap();
    let binary = installed.binary().unwrap();
    assert_eq!(std::fs::read_to_string(binary).unwrap(), "1.1.0");
    let zh = format!("zh:{}", sum(&package("1.1.0")));
    assert!(installed.hashes.contains(&zh) && installed.hashes.len() == 2);
    assert_eq!(installed.vouched, [zh, format!("zh:{}", sum(b"other"))].into());
    let origin = format!("the registry {}", provider.host);
    assert_eq!(
        *events.lock().unwrap(),
        [
            InstallEvent::Fetching(provider.clone(), newest.clone(), origin),
            InstallEvent::Fetched(provider.clone(), newest, Some("7C2288E450E26DAF".to_owned())),
        ]
    );
    // A second installer finds the package and its signed hashes in the cache, without any request.
    let before = world.server.asked().len();
    let again = world
        .direct()
        .install(provider, &version("1.1.0"), &installed.hashes)
        .await
        .unwrap();
    assert_eq!(
        (again.folder, again.vouched),
        (installed.folder, installed.vouched)
    );
    assert_eq!(world.server.asked().len(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mirror_supplies_no_hashes_for_other_platforms() {
    let world = World::new().await;
    let installer = world.mirrored();
    let newest = installer
        .select_version(&world.provider, &"< 1.1".parse().unwrap(), &[])
        .await
        .unwrap();
    let installed = installer
        .install(&world.provider, &newest, &Hashes::new())
        .await
        .unwrap();
    assert_eq!(newest, version("1.0.0"));
    assert!(
        installed
            .hashes
            .contains(&format!("zh:{}", sum(&package("1.0.0"))))
    );
    assert!(installed.vouched.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mirror_package_without_hashes_requires_https() {
    let (_reserved, closed) = crate::server::closed_port();
    let world = World::new().await;
    let index = format!("/m/{}/studio/kiln/1.1.0.json", world.server.host());
    world.change(|site| {
        let zip = format!("\"../../../..{}\"", World::zip("1.1.0"));
        site.edit(&index, &zip, &format!("\"http://{closed}/x.zip\""));
    });
    let error = install_error(&world.mirrored(), &world).await;
    assert!(matches!(error, InstallError::Fetch { .. }), "{error}");
    world.change(|site| site.edit(&index, "zh:", "xx:"));
    let unknown_scheme = install_error(&world.mirrored(), &world).await;
    assert!(
        matches!(unknown_scheme, InstallError::Fetch { .. }),
        "{unknown_scheme}"
    );
    world.change(|site| site.edit(&index, "hashes", "none"));
    let error = install_error(&world.mirrored(), &world).await;
    assert!(matches!(error, InstallError::Answer { .. }), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unsupported_hash_scheme_fails_verification() {
    let world = World::new().await;
    let index = format!("/m/{}/studio/kiln/1.1.0.json", world.server.host());
    world.change(|site| site.edit(&index, "zh:", "xx:"));
    let error = install_error(&world.mirrored(), &world).await;
    assert!(matches!(error, InstallError::Checksum { .. }), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unmatched_constraint_lists_the_requiring_modules() {
    let world = World::new().await;
    let requirements = ["the root module (main.tf line 3) asks for ~> 2.0".to_owned()];
    let error = world
        .direct()
        .select_version(&world.provider, &"~> 2.0".parse().unwrap(), &requirements)
        .await;
    let error = error.unwrap_err().to_string();
    let want = format!(
        "no version of provider {} matches ~> 2.0. Available versions: 1.1.0, 1.0.0\n  - the root module \
         (main.tf line 3) asks for ~> 2.0",
        world.provider
    );
    assert_eq!(error, want);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_package_with_the_wrong_checksum_is_rejected() {
    let world = World::new().await;
    world
        .site
        .lock()
        .unwrap()
        .files
        .insert(World::zip("1.1.0"), package("evil"));
    for installer in [world.direct(), world.mirrored()] {
        let error = install_error(&installer, &world).await;
        assert!(matches!(error, InstallError::Checksum { .. }), "{error}");
    }
    let list = format!("{}  {}\n", sum(&package("evil")), "other.zip");
    world.change(|site| {
        site.files
            .insert("/files/1.1.0_SHA256SUMS.sig".to_owned(), sign(list.as_bytes()));
        site.files
            .insert("/files/1.1.0_SHA256SUMS".to_owned(), list.into_bytes());
    });
    let error = install_error(&world.direct(), &world).await;
    assert!(matches!(error, InstallError::Sums { .. }), "{error}");
    assert!(
        world.cache_entries().is_empty(),
        "a rejected package must not be cached"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_package_with_the_wrong_h1_hash_is_not_cached() {
    let world = World::new().await;
    let installed = world
        .mirrored()
        .install(&world.provider, &version("1.0.0"), &Hashes::new())
        .await
        .unwrap();
    let h1 = installed
        .hashes
        .iter()
        .find(|hash| hash.starts_with("h1:"))
        .unwrap();
    let before = world.cache_entries();
    // The mirror lists only an `h1:` hash, as `terraform providers mirror` does, but it belongs to another package.
    let index = format!("/m/{}/studio/kiln/1.1.0.json", world.server.host());
    let zh = format!("zh:{}", sum(&package("1.1.0")));
    world.change(|site| site.edit(&index, &zh, h1));
    let error = install_error(&world.mirrored(), &world).await;
    assert!(matches!(error, InstallError::Checksum { .. }), "{error}");
    assert_eq!(world.cache_entries(), before);
    // The package now matches the mirror's hash, but not the lock file.
    world.change(|site| {
        site.files.insert(World::zip("1.1.0"), package("1.0.0"));
    });
    for locked_hashes in ["h1:of another package", &zh] {
        let locked = world
            .mirrored()
            .install(
                &world.provider,
                &version("1.1.0"),
                &[locked_hashes.to_owned()].into(),
            )
            .await
            .unwrap_err();
        assert!(matches!(locked, InstallError::Locked { .. }), "{locked}");
    }
    let world = World::new().await;
    let locked_hashes = ["h1:of another package".to_owned()].into();
    let locked = world
        .direct()
        .install(&world.provider, &version("1.1.0"), &locked_hashes)
        .await;
    assert!(matches!(locked, Err(InstallError::Locked { .. })));
    assert!(
        world.cache_entries().is_empty(),
        "a rejected package must not be cached"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_checksum_file_needs_a_valid_signature() {
    let world = World::new().await;
    let signature = "/files/1.1.0_SHA256SUMS.sig".to_owned();
    world
        .site
        .lock()
        .unwrap()
        .files
        .insert(signature.clone(), sign(b"another list"));
    let error = install_error(&world.direct(), &world).await;
    assert!(matches!(&error, InstallError::Signature { .. }), "{error}");
    let diag = ashlar_diag::Diag::from(error);
    assert_eq!(diag.summary, "Failed to install provider");
    world
        .site
        .lock()
        .unwrap()
        .edit(&World::download_path("1.1.0"), "gpg_public_keys", "no_keys");
    let unknown = install_error(&world.direct(), &world).await;
    assert!(unknown.to_string().contains("not signed by any key"), "{unknown}");
    world.site.lock().unwrap().files.remove(&signature);
    let missing = install_error(&world.direct(), &world).await;
    assert!(matches!(missing, InstallError::Query { .. }), "{missing}");
    assert_eq!(
        world.times(&World::zip("1.1.0")),
        0,
        "the package must not be downloaded"
    );
    assert!(world.cache_entries().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_truncated_archive_leaves_nothing() {
    let world = World::new().await;
    let mut zip = package("1.1.0");
    zip.truncate(zip.len() - 10);
    world.change(|site| {
        site.files.insert(World::zip("1.1.0"), zip);
        let index = format!("/m/{}/studio/kiln/1.1.0.json", world.server.host());
        site.edit(&index, "hashes", "none");
    });
    let error = install_error(&world.direct(), &world).await;
    assert!(matches!(error, InstallError::Checksum { .. }), "{error}");
    // The mirror lists no hashes, so the error comes from unpacking.
    let error = install_error(&world.mirrored(), &world).await;
    assert!(matches!(error, InstallError::Keep { .. }), "{error}");
    assert!(world.cache_entries().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_interrupted_download_leaves_nothing_and_can_be_retried() {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    let world = World::new().await;
    // This server sends less than its `Content-Length`.
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let task = tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut request = [0; 4096];
            let _ = stream.read(&mut request).await.unwrap();
            let head = b"HTTP/1.1 200 OK\r\ncontent-length: 100000\r\n\r\nPK\x03\x04";
            stream.write_all(head).await.unwrap();
        }
    });
    let (path, from) = (
        World::download_path("1.1.0"),
        format!("\"{}\"", World::zip("1.1.0")),
    );
    let to = format!("\"http://127.0.0.1:{port}/x.zip\"");
    world.site.lock().unwrap().edit(&path, &from, &to);
    let installer = world.direct();
    let error = install_error(&installer, &world).await;
    assert!(
        error.is_transient() && error.to_string().contains("x.zip failed"),
        "{error}"
    );
    assert!(world.cache_entries().is_empty());
    task.abort();
    world.site.lock().unwrap().edit(&path, &to, &from);
    let installed = installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await
        .unwrap();
    assert_eq!(
        world.cache_entries(),
        [installed.folder.file_name().unwrap().to_str().unwrap()]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn redirects_are_followed_and_loops_fail() {
    let world = World::new().await;
    let (zip, other) = (World::zip("1.1.0"), World::zip("1.0.0"));
    world.change(|site| {
        site.redirects.insert(zip.clone(), "/moved.zip".to_owned());
        let bytes = site.files[&zip].clone();
        site.files.insert("/moved.zip".to_owned(), bytes);
        site.redirects.insert(other.clone(), other);
    });
    let installer = world.direct();
    installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await
        .unwrap();
    let error = installer
        .install(&world.provider, &version("1.0.0"), &Hashes::new())
        .await
        .unwrap_err();
    assert!(
        error.to_string().contains("redirects more than 10 times"),
        "{error}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_honor_retry_after() {
    let world = World::new().await;
    let versions = "/p/studio/kiln/versions".to_owned();
    let installer = world.direct();
    world
        .site
        .lock()
        .unwrap()
        .failures
        .insert(versions.clone(), vec![(429, Some("1"))]);
    world
        .site
        .lock()
        .unwrap()
        .failures
        .insert(World::zip("1.1.0"), vec![(503, Some("0"))]);
    let started = std::time::Instant::now();
    installer
        .select_version(&world.provider, &"1.1.0".parse().unwrap(), &[])
        .await
        .unwrap();
    assert!(started.elapsed().as_millis() >= 1000, "Retry-After was ignored");
    installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await
        .unwrap();
    assert_eq!(
        (world.times(&versions), world.times(&World::zip("1.1.0"))),
        (2, 2)
    );
    // Retries stop if the delay is too long or the attempts run out.
    for (failures, want) in [
        (vec![(503, Some("3600"))], "Try again in 3600 seconds"),
        (vec![(429, Some("0")); 3], "429 Too Many Requests"),
    ] {
        let fresh = world.direct();
        world
            .site
            .lock()
            .unwrap()
            .failures
            .insert(versions.clone(), failures);
        let error = fresh.versions(&world.provider).await.unwrap_err();
        assert!(
            error.to_string().contains(want) && error.is_transient(),
            "{error}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_is_sent_only_to_the_registry() {
    let world = World::new().await;
    world.site.lock().unwrap().token = Some("Bearer s3cret".to_owned());
    let error = world.direct().versions(&world.provider).await.unwrap_err();
    assert!(error.to_string().contains("401"), "{error}");
    let error = world
        .installer(direct(), Some("wr0ng"))
        .versions(&world.provider)
        .await
        .unwrap_err();
    assert!(!format!("{error} {error:?}").contains("wr0ng"), "{error}");
    // A package on another origin is requested without the token.
    let package_server = crate::server::Server::start(|_| crate::server::answer(200, package("1.1.0"))).await;
    let from = format!("\"{}\"", World::zip("1.1.0"));
    let to = format!("\"{}\"", package_server.url("/x.zip"));
    world
        .site
        .lock()
        .unwrap()
        .edit(&World::download_path("1.1.0"), &from, &to);
    let installer = world.installer(direct(), Some("s3cret"));
    installer
        .install(&world.provider, &version("1.1.0"), &Hashes::new())
        .await
        .unwrap();
    assert_eq!(package_server.asked().len(), 1);
    assert_eq!(package_server.asked()[0].header("authorization"), None);
}

fn direct() -> Vec<ashlar_install::Method> {
    vec![ashlar_install::Method::new(ashlar_install::Location::Direct)]
}

#[tokio::test(flavor = "multi_thread")]
async fn incompatible_providers_and_invalid_registries_have_specific_errors() {
    let world = World::new().await;
    let path = World::download_path("1.1.0");
    let summary = |error: InstallError| ashlar_diag::Diag::from(error).summary.into_owned();
    world.site.lock().unwrap().edit(&path, "5.0", "7.0");
    let (from, to) = (
        "[\"5.0\"],\"version\":\"1.1.0\"",
        "[\"7.0\"],\"version\":\"1.1.0\"",
    );
    world
        .site
        .lock()
        .unwrap()
        .edit("/p/studio/kiln/versions", from, to);
    let protocol = install_error(&world.direct(), &world)
        .await
        .with_constraints(">= 1.0");
    let want = "The nearest compatible version is the older 1.0.0; select it with version = \"1.0.0\" \
                (current constraint: >= 1.0)";
    assert!(protocol.to_string().ends_with(want), "{protocol}");
    assert_eq!(summary(protocol), "Incompatible provider version");
    let missing: Platform = "plan9_mips".parse().unwrap();
    let absent = world
        .direct()
        .install_for(&world.provider, &version("1.0.0"), &missing, &Hashes::new())
        .await;
    let absent = absent.unwrap_err();
    assert!(absent.to_string().contains("for plan9_mips"), "{absent}");
    assert_eq!(summary(absent), "Incompatible provider version");
    let unknown = format!("{}/studio/none", world.server.host()).parse().unwrap();
    let unknown = world.direct().versions(&unknown).await.unwrap_err();
    assert!(matches!(unknown, InstallError::Unknown { .. }), "{unknown}");
    world
        .site
        .lock()
        .unwrap()
        .edit("/.well-known/terraform.json", "providers.v1", "modules.v1");
    let none = world.direct().versions(&world.provider).await.unwrap_err();
    assert_eq!(summary(none), "Invalid provider registry host");
    world
        .site
        .lock()
        .unwrap()
        .edit("/p/studio/kiln/versions", "[{", "{");
    world
        .site
        .lock()
        .unwrap()
        .edit("/.well-known/terraform.json", "modules.v1", "providers.v1");
    let invalid = world.direct().versions(&world.provider).await.unwrap_err();
    assert!(matches!(invalid, InstallError::Answer { .. }), "{invalid}");
}

#[tokio::test(flavor = "multi_thread")]
async fn locked_hashes_are_enforced() {
    let world = World::new().await;
    let installer = world.direct();
    let install = async |locked_hashes: &[&str]| {
        let locked_hashes: Hashes = locked_hashes.iter().map(ToString::to_string).collect();
        installer
            .install(&world.provider, &version("1.1.0"), &locked_hashes)
            .await
    };
    let zh = format!("zh:{}", sum(&package("1.1.0")));
    let installed = install(&[&zh]).await.unwrap();
    let h1 = installed
        .hashes
        .iter()
        .find(|hash| hash.starts_with("h1:"))
        .unwrap();
    install(&[h1, "zh:of another platform"]).await.unwrap();
    let error = install(&["h1:of another package"]).await.unwrap_err();
    assert!(matches!(error, InstallError::Locked { .. }), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrupt_cached_package_is_downloaded_again() {
    let world = World::new().await;
    let install = async || {
        let installed = world
            .direct()
            .install(&world.provider, &version("1.1.0"), &Hashes::new())
            .await;
        installed.unwrap()
    };
    let first = install().await;
    std::fs::write(first.binary().unwrap(), "evil").unwrap();
    let second = install().await;
    assert_eq!(
        std::fs::read_to_string(second.binary().unwrap()).unwrap(),
        "1.1.0"
    );
    assert_eq!(world.times(&World::zip("1.1.0")), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_connection_fails_without_retries() {
    let world = World::new().await;
    let installer = world.direct();
    let (_reserved, closed) = crate::server::closed_port();
    let provider = format!("{closed}/studio/kiln").parse().unwrap();
    let error = installer.versions(&provider).await.unwrap_err();
    // Retries would delay every attempt by 1.5 seconds, but a busy machine delays only some.
    let mut was_retried = true;
    for _ in 0..10 {
        let started = std::time::Instant::now();
        installer.versions(&provider).await.unwrap_err();
        was_retried &= started.elapsed().as_millis() >= 1500;
    }
    assert!(!was_retried);
    assert!(
        matches!(error, InstallError::Host { .. }) && error.is_transient(),
        "{error}"
    );
}
