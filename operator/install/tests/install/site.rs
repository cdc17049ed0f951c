//! A mock provider registry and network mirror with one provider.

use std::{
    collections::BTreeMap,
    io::{Cursor, Write},
    sync::{Arc, Mutex},
};

use ashlar_addr::Provider;
use ashlar_install::{Cache, InstallEvent, Installation, Installer, Location, Method, Platform};
use ashlar_sources::{Client, Credentials, EgressPolicy, Keyring, Limits};
use pgp::{
    composed::{Deserializable, DetachedSignature, SignedSecretKey},
    crypto::hash::HashAlgorithm,
    packet::{SignatureConfig, SignatureType, Subpacket, SubpacketData},
    ser::Serialize,
    types::{KeyDetails, Password, Timestamp},
};
use serde_json::json;
use sha2::{Digest, Sha256};
use tempfile::TempDir;
use zip::{ZipWriter, write::SimpleFileOptions};

use crate::server::{MockResponse, RecordedRequest, Server, answer, redirect, with};

/// Generated with GnuPG.
const KEY: &str = include_str!("../keys/other.asc");
const SECRET: &str = include_str!("../keys/other.secret.asc");

/// The server's content, which tests modify to inject errors.
#[derive(Default)]
pub(crate) struct Site {
    /// Response bodies by path.
    pub(crate) files: BTreeMap<String, Vec<u8>>,
    /// The statuses and `Retry-After` values to return first, by path.
    pub(crate) failures: BTreeMap<String, Vec<(u16, Option<&'static str>)>>,
    /// Redirect targets by path.
    pub(crate) redirects: BTreeMap<String, String>,
    /// The `Authorization` header that the registry requires, if any.
    pub(crate) token: Option<String>,
}

impl Site {
    fn answer(&mut self, request: &RecordedRequest) -> MockResponse {
        if let Some((status, wait)) = self
            .failures
            .get_mut(&request.path)
            .filter(|failures| !failures.is_empty())
            .map(|failures| failures.remove(0))
        {
            let response = answer(status, "not now");
            return match wait {
                Some(wait) => with(response, "retry-after", wait),
                None => response,
            };
        }
        let needs_token = self
            .token
            .as_ref()
            .is_some_and(|_| request.path.starts_with("/p/"));
        if needs_token && request.header("authorization") != self.token.as_deref() {
            return answer(401, "who are you");
        }
        if let Some(to) = self.redirects.get(&request.path) {
            return redirect(to);
        }
        match self.files.get(&request.path) {
            Some(body) if request.path.ends_with(".zip") || request.path.contains("SHA256SUMS") => {
                answer(200, body.clone())
            }
            Some(body) => with(answer(200, body.clone()), "content-type", "application/json"),
            None => answer(404, "no such thing"),
        }
    }

    /// Replaces a part of a file.
    pub(crate) fn edit(&mut self, path: &str, from: &str, to: &str) {
        let body = self.files.get_mut(path).unwrap();
        let text = String::from_utf8(body.clone()).unwrap();
        assert!(text.contains(from), "{text}");
        *body = text.replace(from, to).into_bytes();
    }
}

/// The test fixture: a running server and a temporary directory for the cache.
pub(crate) struct World {
    pub(crate) root: TempDir,
    pub(crate) server: Server,
    pub(crate) site: Arc<Mutex<Site>>,
    pub(crate) provider: Provider,
    pub(crate) authority: Vec<u8>,
}

/// Builds a reproducible provider archive.
pub(crate) fn package(content: &str) -> Vec<u8> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().unix_permissions(0o755);
    writer.start_file("terraform-provider-kiln_v1", options).unwrap();
    writer.write_all(content.as_bytes()).unwrap();
    writer.finish().unwrap().into_inner()
}

pub(crate) fn sum(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// Creates a detached signature with the publisher's key.
pub(crate) fn sign(list: &[u8]) -> Vec<u8> {
    let (key, _) = SignedSecretKey::from_string(SECRET).unwrap();
    let key = &key.primary_key;
    let mut config = SignatureConfig::v4(SignatureType::Binary, key.algorithm(), HashAlgorithm::Sha256);
    let regular = |data| Subpacket::regular(data).unwrap();
    config.hashed_subpackets = vec![
        regular(SubpacketData::IssuerFingerprint(key.fingerprint())),
        regular(SubpacketData::SignatureCreationTime(Timestamp::from_secs(
            1_700_000_000,
        ))),
    ];
    config.unhashed_subpackets = vec![regular(SubpacketData::IssuerKeyId(key.legacy_key_id()))];
    let signature = config.sign(key, &Password::empty(), list).unwrap();
    DetachedSignature::new(signature).to_bytes().unwrap()
}

impl World {
    /// Publishes versions 1.0.0 and 1.1.0 of `localhost:PORT/studio/kiln`.
    pub(crate) async fn new() -> Self {
        let site = Arc::new(Mutex::new(Site::default()));
        let shared = site.clone();
        let (server, authority) =
            Server::start_tls(move |request| shared.lock().unwrap().answer(request)).await;
        let provider: Provider = format!("{}/studio/kiln", server.host()).parse().unwrap();
        let world = Self {
            root: tempfile::tempdir().unwrap(),
            server,
            site,
            provider,
            authority,
        };
        world.publish();
        world
    }

    fn publish(&self) {
        let mut site = self.site.lock().unwrap();
        let mut put = |path: &str, body: Vec<u8>| drop(site.files.insert(path.to_owned(), body));
        let put_json = |put: &mut dyn FnMut(&str, Vec<u8>), path: &str, body: serde_json::Value| {
            put(path, body.to_string().into_bytes());
        };
        let platform = Platform::current();
        put_json(
            &mut put,
            "/.well-known/terraform.json",
            json!({"providers.v1": "/p/"}),
        );
        put_json(
            &mut put,
            "/p/studio/kiln/versions",
            json!({"versions": [
                {"version": "1.0.0", "protocols": ["5.0"], "platforms": []},
                {"version": "1.1.0", "protocols": ["5.0"], "platforms": []},
            ]}),
        );
        let mirror = format!("/m/{}/studio/kiln", self.server.host());
        put_json(
            &mut put,
            &format!("{mirror}/index.json"),
            json!({"versions": {"1.0.0": {}, "1.1.0": {}}}),
        );
        for version in ["1.0.0", "1.1.0"] {
            let zip = package(version);
            let name = format!("terraform-provider-kiln_{version}_{platform}.zip");
            let list = format!(
                "{}  {name}\n{}  terraform-provider-kiln_{version}_plan9_mips.zip\n",
                sum(&zip),
                sum(b"other")
            );
            put_json(
                &mut put,
                &format!(
                    "/p/studio/kiln/{version}/download/{}/{}",
                    platform.os, platform.arch
                ),
                json!({
                    "protocols": ["5.0"], "os": platform.os, "arch": platform.arch, "filename": name,
                    "download_url": format!("/files/{name}"), "shasum": sum(&zip),
                    "shasums_url": format!("/files/{version}_SHA256SUMS"),
                    "shasums_signature_url": format!("/files/{version}_SHA256SUMS.sig"),
                    "signing_keys": {"gpg_public_keys": [{"key_id": "X", "ascii_armor": KEY, "trust_signature": ""}]},
                }),
            );
            put_json(
                &mut put,
                &format!("{mirror}/{version}.json"),
                json!({"archives": {platform.to_string(): {"url": format!("../../../../files/{name}"), "hashes": [format!("zh:{}", sum(&zip))]}}}),
            );
            put(&format!("/files/{version}_SHA256SUMS.sig"), sign(list.as_bytes()));
            put(&format!("/files/{version}_SHA256SUMS"), list.into_bytes());
            put(&format!("/files/{name}"), zip);
        }
    }

    /// Modifies the server's content.
    pub(crate) fn change(&self, change: impl FnOnce(&mut Site)) {
        change(&mut self.site.lock().unwrap());
    }

    /// The URL path of a version's archive.
    pub(crate) fn zip(version: &str) -> String {
        format!(
            "/files/terraform-provider-kiln_{version}_{}.zip",
            Platform::current()
        )
    }

    /// The URL path of the registry's download metadata for a version.
    pub(crate) fn download_path(version: &str) -> String {
        let platform = Platform::current();
        format!(
            "/p/studio/kiln/{version}/download/{}/{}",
            platform.os, platform.arch
        )
    }

    pub(crate) fn mirror(&self) -> String {
        self.server.url("/m/")
    }

    pub(crate) fn cache(&self) -> Cache {
        Cache::new(self.root.path().join("cache"), Cache::DEFAULT_MAX_BYTES)
    }

    pub(crate) fn client(&self, token: Option<&str>) -> Client {
        let mut keyring = Keyring::default();
        let ca_only = Credentials {
            authorities: Some(self.authority.clone()),
            ..Credentials::default()
        };
        keyring.add(&self.server.host(), ca_only);
        let token = token.map(str::to_owned);
        let keyring = keyring.with_tokens(move |_| token.clone());
        let egress = EgressPolicy::restricted(
            ["127.0.0.0/8", "::1/128"]
                .map(|network| network.parse().unwrap())
                .to_vec(),
        );
        Client::new(Limits::default(), egress, keyring).unwrap()
    }

    pub(crate) fn installer(&self, methods: Vec<Method>, token: Option<&str>) -> Installer {
        let installation = Installation {
            methods,
            ..Installation::default()
        };
        Installer::new(installation, self.cache(), Some(self.client(token)))
    }

    /// An installer for which this server is OpenTofu's registry. Terraform's is an empty path on the same server.
    pub(crate) fn public(&self, methods: Vec<Method>) -> Installer {
        let services = [
            ("registry.opentofu.org", "/p/"),
            ("registry.terraform.io", "/empty/"),
        ]
        .map(|(host, path)| {
            (
                host.to_owned(),
                [("providers.v1".to_owned(), self.server.url(path))].into(),
            )
        });
        let ca_only = Credentials {
            authorities: Some(self.authority.clone()),
            ..Credentials::default()
        };
        let keyring = Keyring::default()
            .with_fallback(move |_| Some(ca_only.clone()))
            .with_services(services.into());
        let client = Client::new(Limits::default(), EgressPolicy::unrestricted(), keyring).unwrap();
        let installation = Installation {
            methods,
            ..Installation::default()
        };
        Installer::new(installation, self.cache(), Some(client))
    }

    /// An installer that uses the registry.
    pub(crate) fn direct(&self) -> Installer {
        self.installer(vec![Method::new(Location::Direct)], None)
    }

    /// An installer that uses the network mirror.
    pub(crate) fn mirrored(&self) -> Installer {
        self.installer(vec![Method::new(Location::Network(self.mirror()))], None)
    }

    /// Counts the requests for a path.
    pub(crate) fn times(&self, path: &str) -> usize {
        self.server
            .asked()
            .iter()
            .filter(|request| request.path == path)
            .count()
    }

    /// The names of the packages and staging directories in the cache.
    pub(crate) fn cache_entries(&self) -> Vec<String> {
        let Ok(entries) = std::fs::read_dir(self.root.path().join("cache")) else {
            return Vec::new();
        };
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names
            .filter(|name| !name.ends_with(".use") && name != "known")
            .collect();
        names.sort();
        names
    }
}

pub(crate) fn record_events(installer: Installer) -> (Installer, Arc<Mutex<Vec<InstallEvent>>>) {
    let events = Arc::new(Mutex::new(Vec::new()));
    let shared = events.clone();
    (
        installer.with_listener(move |event| shared.lock().unwrap().push(event)),
        events,
    )
}
