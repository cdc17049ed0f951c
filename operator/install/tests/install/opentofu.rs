//! OpenTofu's public registry.

use ashlar_install::{Hashes, InstallError, Installed, Installer, Location, Method, SignatureError};
use serde_json::{Value, json};

use crate::site::{World, package};

const OPENTOFU: &str = "registry.opentofu.org/studio/kiln";

async fn install(installer: &Installer, address: &str) -> Result<Installed, InstallError> {
    let (provider, version) = (address.parse().unwrap(), "1.1.0".parse().unwrap());
    installer.install(&provider, &version, &Hashes::new()).await
}

fn direct(world: &World) -> Installer {
    world.public(vec![Method::new(Location::Direct)])
}

fn set_keys(world: &World, keys: Value) {
    world.change(|site| {
        let body = site.files.get_mut(&World::download_path("1.1.0")).unwrap();
        let mut response: Value = serde_json::from_slice(body).unwrap();
        response["signing_keys"] = keys;
        *body = response.to_string().into_bytes();
    });
}

#[tokio::test(flavor = "multi_thread")]
async fn only_opentofus_registry_may_list_no_key() {
    for keys in [
        json!({"gpg_public_keys": []}),
        json!({"gpg_public_keys": null}),
        json!(null),
    ] {
        let world = World::new().await;
        set_keys(&world, keys);
        let error = install(&world.direct(), &world.provider.to_string())
            .await
            .unwrap_err();
        assert!(matches!(error, InstallError::Signature { .. }), "{error}");
        assert_eq!(install(&direct(&world), OPENTOFU).await.unwrap().vouched.len(), 2);

        // The package is in the cache by now.
        let strict = direct(&world).with_required_signatures(true);
        let error = install(&strict, OPENTOFU).await.unwrap_err();
        assert!(
            matches!(
                error,
                InstallError::Signature {
                    error: SignatureError::Required,
                    ..
                }
            ),
            "{error}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_listed_key_and_the_checksum_are_still_verified() {
    let world = World::new().await;
    world.change(|site| {
        site.files.insert(
            "/files/1.1.0_SHA256SUMS.sig".to_owned(),
            crate::site::sign(b"another list"),
        );
        site.files.insert(World::zip("1.1.0"), package("another build"));
    });
    let error = install(&direct(&world), OPENTOFU).await.unwrap_err();
    assert!(matches!(error, InstallError::Signature { .. }), "{error}");
    set_keys(&world, json!(null));
    let error = install(&direct(&world), OPENTOFU).await.unwrap_err();
    assert!(matches!(error, InstallError::Checksum { .. }), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_public_registry_redirects_only_the_direct_method() {
    let world = World::new().await;
    let default = "registry.terraform.io/studio/kiln";
    assert!(
        install(&direct(&world), default)
            .await
            .unwrap_err()
            .is_not_found()
    );

    let only_default = Method {
        include: vec!["studio/*".parse().unwrap()],
        ..Method::new(Location::Direct)
    };
    let installer = world
        .public(vec![Method::new(Location::Network(world.mirror())), only_default])
        .with_public_registry(ashlar_sources::PublicRegistry::OpenTofu);
    let provider = default.parse().unwrap();
    assert_eq!(installer.versions(&provider).await.unwrap().len(), 2);
    assert_eq!(world.times(&format!("/m/{default}/index.json")), 1);
    assert_eq!(
        install(&installer, default).await.unwrap().provider.to_string(),
        OPENTOFU
    );
    let (version, other) = ("1.1.0".parse().unwrap(), ["zh:other".to_owned()].into());
    let error = installer.install(&provider, &version, &other).await.unwrap_err();
    assert!(matches!(error, InstallError::Locked { .. }), "{error}");
}
