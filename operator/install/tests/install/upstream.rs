//! An installer that obtains its packages from the cache of another.

use std::{
    fs,
    io::{Cursor, Read},
    os::unix::fs::PermissionsExt,
    path::Path,
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use ashlar_addr::Provider;
use ashlar_install::{
    Cache, CacheMiss, Hashes, InstallError, Installation, Installed, Installer, Location, Method,
    PackageManifest, PackageQuery, Platform, ProviderQuery, UpstreamCache,
};
use async_trait::async_trait;
use serde_json::json;

use crate::{many::filesystem_mirror, site::World};

struct Operator {
    installer: Installer,
    allows_providers: bool,
    /// The number of transfers that are still to be corrupted.
    corruptions: Arc<AtomicUsize>,
}

impl Operator {
    fn new(installer: Installer) -> Self {
        Self {
            installer,
            allows_providers: true,
            corruptions: Arc::default(),
        }
    }
}

#[async_trait]
impl UpstreamCache for Operator {
    async fn versions(&self, query: &ProviderQuery) -> Result<Vec<String>, CacheMiss> {
        let is_allowed = |_: &Provider| self.allows_providers;
        self.installer.export_versions(query, is_allowed).await
    }

    async fn package(
        &self,
        query: &PackageQuery,
    ) -> Result<(PackageManifest, Box<dyn Read + Send>), CacheMiss> {
        let is_allowed = |_: &Provider| self.allows_providers;
        let package = self.installer.export_package(query, is_allowed).await?;
        let files = package.files().into_iter();
        let mut content = Vec::from_iter(files.flat_map(|(path, _)| fs::read(path).unwrap()));
        let decrement = |count: usize| count.checked_sub(1);
        if self
            .corruptions
            .try_update(Ordering::SeqCst, Ordering::SeqCst, decrement)
            .is_ok()
        {
            content[0] ^= 1;
        }
        Ok((package.manifest().clone(), Box::new(Cursor::new(content))))
    }
}

/// Supplies one package, whatever happens to the mirror that it came from.
struct Snapshot(PackageManifest, Vec<u8>);

#[async_trait]
impl UpstreamCache for Snapshot {
    async fn versions(&self, _: &ProviderQuery) -> Result<Vec<String>, CacheMiss> {
        Err(CacheMiss::Declined)
    }

    async fn package(&self, _: &PackageQuery) -> Result<(PackageManifest, Box<dyn Read + Send>), CacheMiss> {
        Ok((self.0.clone(), Box::new(Cursor::new(self.1.clone()))))
    }
}

struct Failing(CacheMiss);

#[async_trait]
impl UpstreamCache for Failing {
    async fn versions(&self, _: &ProviderQuery) -> Result<Vec<String>, CacheMiss> {
        Err(self.0.clone())
    }

    async fn package(&self, _: &PackageQuery) -> Result<(PackageManifest, Box<dyn Read + Send>), CacheMiss> {
        Err(self.0.clone())
    }
}

/// An installer with its own cache, and without credentials.
fn job(world: &World, methods: Vec<Method>, upstream: impl UpstreamCache + 'static) -> Installer {
    let installation = Installation {
        methods,
        ..Installation::default()
    };
    let cache = Cache::new(world.root.path().join("job"), 1 << 30);
    Installer::new(installation, cache, Some(world.client(None))).with_upstream(Arc::new(upstream))
}

fn direct() -> Vec<Method> {
    vec![Method::new(Location::Direct)]
}

async fn install(world: &World, installer: &Installer, version: &str) -> Result<Installed, InstallError> {
    let version = version.parse().unwrap();
    installer.install(&world.provider, &version, &Hashes::new()).await
}

fn content(installed: &Installed) -> String {
    fs::read_to_string(installed.binary().unwrap()).unwrap()
}

#[tokio::test]
async fn a_job_gets_the_operators_results_without_contacting_the_registry() {
    let world = World::new().await;
    world.change(|site| site.token = Some("Bearer secret".to_owned()));
    let operator = world.installer(direct(), Some("secret"));
    let versions = operator.versions(&world.provider).await.unwrap();
    let expected = install(&world, &operator, "1.1.0").await.unwrap();
    let requests = world.server.asked().len();

    let job = job(&world, direct(), Operator::new(operator.clone()));
    assert_eq!(job.versions(&world.provider).await.unwrap(), versions);
    let installed = install(&world, &job, "1.1.0").await.unwrap();
    assert_eq!(world.server.asked().len(), requests);
    assert_ne!(installed.folder, expected.folder);
    assert_eq!(
        (&installed.hashes, &installed.vouched),
        (&expected.hashes, &expected.vouched)
    );
    assert_eq!(
        job.digests().sha256(&installed.binary().unwrap()).unwrap(),
        operator.digests().sha256(&expected.binary().unwrap()).unwrap()
    );

    // A modified copy is replaced.
    fs::write(installed.binary().unwrap(), "modified").unwrap();
    assert_eq!(content(&install(&world, &job, "1.1.0").await.unwrap()), "1.1.0");

    let version = "1.1.0".parse().unwrap();
    let locked = Hashes::from([format!("zh:{}", "0".repeat(64))]);
    let error = job.install(&world.provider, &version, &locked).await.unwrap_err();
    assert!(matches!(error, InstallError::Locked { .. }), "{error}");
    assert!(install(&world, &job, "9.0.0").await.unwrap_err().is_not_found());
    assert_eq!(job.upstream_failure(), None);
}

#[tokio::test]
async fn the_operator_uses_only_its_own_methods_and_rules() {
    let world = World::new().await;
    world.change(|site| site.token = Some("Bearer secret".to_owned()));
    let operator = || Operator::new(world.installer(direct(), Some("secret")));
    let forbidding = Operator {
        allows_providers: false,
        ..operator()
    };
    let mirror = vec![Method::new(Location::Network(world.mirror()))];
    for job in [
        job(&world, direct(), forbidding),
        job(&world, direct(), operator()).with_required_signatures(true),
    ] {
        assert!(install(&world, &job, "1.1.0").await.is_err());
    }
    // The operator does not have this method, so the Job downloads the package itself.
    let job = job(&world, mirror, operator());
    assert_eq!(content(&install(&world, &job, "1.1.0").await.unwrap()), "1.1.0");
    assert!(world.cache_entries().is_empty());
}

#[tokio::test]
async fn a_corrupt_transfer_is_repeated() {
    let world = World::new().await;
    let installer = world.installer(direct(), None);
    install(&world, &installer, "1.1.0").await.unwrap();
    tokio::time::pause();
    let operator = Operator::new(installer);
    let corruptions = operator.corruptions.clone();
    let job = job(&world, direct(), operator);
    // An outage that has ended does not shorten the wait for the next.
    for _ in 0..2 {
        corruptions.store(2, Ordering::SeqCst);
        let installed = install(&world, &job, "1.1.0").await.unwrap();
        assert!(installed.folder.starts_with(world.root.path().join("job")));
        assert_eq!(content(&installed), "1.1.0");
        fs::write(installed.binary().unwrap(), "needs another transfer").unwrap();
        tokio::time::sleep(Duration::from_secs(600)).await;
    }
    assert_eq!(job.upstream_failure(), None);
}

#[tokio::test]
async fn a_job_runs_the_provider_from_its_own_mirror_only_if_that_is_identical() {
    let alterations: [fn(&Path); 7] = [
        |_| (),
        |binary| fs::write(binary, "from the MIRROR").unwrap(),
        |binary| fs::set_permissions(binary, fs::Permissions::from_mode(0o644)).unwrap(),
        |binary| {
            fs::set_permissions(
                binary.with_file_name("LICENSE"),
                fs::Permissions::from_mode(0o755),
            )
            .unwrap()
        },
        |binary| fs::write(binary.with_file_name("extra"), "").unwrap(),
        |binary| fs::remove_file(binary).unwrap(),
        |binary| {
            fs::remove_file(binary).unwrap();
            assert!(Command::new("mkfifo").arg(binary).status().unwrap().success());
        },
    ];
    for (index, alter) in alterations.into_iter().enumerate() {
        let world = World::new().await;
        let methods = vec![filesystem_mirror(&world, &["1.0.0"])];
        let license = format!("mirror/{}/1.0.0/{}/LICENSE", world.provider, Platform::current());
        fs::write(world.root.path().join(license), "").unwrap();
        let installer = world.installer(methods.clone(), None);
        let expected = install(&world, &installer, "1.0.0").await.unwrap();
        let sha256 = installer.digests().sha256(&expected.binary().unwrap()).unwrap();
        let query = json!({"version": "1.0.0", "locked": [], "source": {
            "provider": world.provider.to_string(),
            "platform": Platform::current().to_string(),
            "location": installer.describe_locations(&world.provider)[0],
            "public_registry": installer.public_registry().to_string(),
            "requires_signatures": false,
        }});
        let query = serde_json::from_value(query).unwrap();
        let package = installer.export_package(&query, |_| true).await.unwrap();
        alter(&expected.binary().unwrap());
        let job = job(
            &world,
            methods,
            Snapshot(package.manifest().clone(), "from the mirror".into()),
        );
        let installed = install(&world, &job, "1.0.0").await.unwrap();
        assert_eq!(installed.folder == expected.folder, index == 0, "{index}");
        assert_eq!(content(&installed), "from the mirror");
        assert_eq!(installed.hashes, expected.hashes);
        assert_eq!(
            job.digests().sha256(&installed.binary().unwrap()).unwrap(),
            sha256
        );
    }
}

#[tokio::test]
async fn a_job_uses_a_method_itself_if_the_cache_fails() {
    let world = World::new().await;
    let job = job(
        &world,
        direct(),
        Failing(CacheMiss::Failed("it is full".to_owned())),
    );
    assert_eq!(content(&install(&world, &job, "1.1.0").await.unwrap()), "1.1.0");
    assert_eq!(job.upstream_failure(), Some("it is full"));
    world.change(|site| site.token = Some("Bearer secret".to_owned()));
    let error = install(&world, &job, "1.0.0").await.unwrap_err().to_string();
    assert!(error.contains("it is full. Without the cache: "), "{error}");
}

#[tokio::test(start_paused = true)]
async fn an_outage_never_lets_a_later_method_replace_the_operators_mirror() {
    let world = World::new().await;
    let unmounted = Method::new(Location::Filesystem(world.root.path().join("unmounted")));
    let mounted = filesystem_mirror(&world, &["1.0.0"]);
    let outage = || Failing(CacheMiss::Unreachable("it is down".to_owned()));
    let blocked = job(&world, vec![unmounted.clone(), mounted.clone()], outage());
    let error = install(&world, &blocked, "1.0.0").await.unwrap_err();
    assert!(
        error.is_transient() && error.to_string().ends_with("it is down"),
        "{error}"
    );

    // The Job's own mirror serves during an outage, and if the operator's lacks the package.
    let during_outage = job(&world, vec![mounted.clone()], outage());
    let after_miss = job(&world, vec![unmounted, mounted], Failing(CacheMiss::NotFound));
    for job in [during_outage, after_miss] {
        assert_eq!(
            content(&install(&world, &job, "1.0.0").await.unwrap()),
            "from the mirror"
        );
    }
}
