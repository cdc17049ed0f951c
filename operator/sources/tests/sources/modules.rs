//! Module sources: registries, archives, redirect pages and pins.

use std::sync::{
    Mutex,
    atomic::{AtomicUsize, Ordering},
};

use ashlar_addr::Constraints;
use ashlar_config::source::ModuleSource;
use ashlar_sources::{Content, Credentials, FetchErrorKind, Keyring, ModuleError, ModuleErrorKind, Pin};

use crate::{
    Fixture, file_map, files, fixture,
    git_server::{Work, http_backend},
    pack::{tar, tar_gz, zip},
    server::{Server, answer, redirect, with},
};

async fn module(
    fixture: &Fixture,
    source: &str,
    version: &str,
    keyring: &Keyring,
    pin: Option<&Pin>,
) -> Result<(Content, Pin), ModuleError> {
    let constraints = match version {
        "" => Constraints::default(),
        version => version.parse().unwrap(),
    };
    let source = ModuleSource::parse(source, !version.is_empty()).unwrap();
    fixture
        .fetcher
        .module(&source, &constraints, keyring, pin, &|_, _| {})
        .await
}

fn assert_error<T: std::fmt::Debug>(
    result: Result<T, ModuleError>,
    summary: ModuleErrorKind,
    kind: FetchErrorKind,
    part: &str,
) {
    let error = result.unwrap_err();
    assert_eq!((error.summary, error.fault.kind), (summary, kind), "{error:?}");
    assert!(error.fault.text.contains(part), "{error:?}");
}

/// Starts a mock module registry that requires a token. It returns absolute and relative package locations, in a header
/// or in the body.
async fn registry(packages: String) -> (Server, Keyring) {
    let (server, authority) = Server::start_tls(move |request| {
        let json = |text: String| with(answer(200, text), "content-type", "application/json");
        if request.path != "/m.zip" && request.header("authorization") != Some("Bearer t0ken") {
            return answer(401, "");
        }
        match &*request.path {
            "/.well-known/terraform.json" => json(r#"{"modules.v1":"/api/modules"}"#.to_owned()),
            "/api/modules/team/vpc/aws/versions" => {
                let versions = [
                    "0.8.0",
                    "0.9.0",
                    "1.0.0",
                    "1.2.0",
                    "1.10.0",
                    "2.0.0-beta1",
                    "nonsense",
                ];
                let versions = versions
                    .map(|version| format!(r#"{{"version":"{version}"}}"#))
                    .join(",");
                json(format!(
                    r#"{{"modules":[{{"versions":[{versions}]}},{{"versions":[]}}]}}"#
                ))
            }
            "/api/modules/team/empty/aws/versions" => json(r#"{"modules":[{"versions":[]}]}"#.to_owned()),
            "/api/modules/team/odd/aws/versions" => json("[]".to_owned()),
            "/api/modules/team/vpc/aws/0.8.0/download" => {
                with(answer(204, ""), "x-terraform-get", "git::FILE:///nonexistent")
            }
            "/api/modules/team/vpc/aws/0.9.0/download" => with(
                answer(204, ""),
                "x-terraform-get",
                &format!("git::HTTP://{}/r", request.header("host").unwrap()),
            ),
            "/api/modules/team/vpc/aws/1.0.0/download" => {
                with(answer(204, ""), "x-terraform-get", "../../../../../../m.zip")
            }
            "/api/modules/team/vpc/aws/1.2.0/download" => with(
                answer(204, ""),
                "x-terraform-get",
                &format!("git::{packages}?ref=v1.2.0"),
            ),
            "/api/modules/team/vpc/aws/1.10.0/download" => {
                json(r#"{"location":"/m.zip//*?archive=zip"}"#.to_owned())
            }
            "/api/modules/team/vpc/aws/2.0.0-beta1/download" => {
                with(answer(204, ""), "x-terraform-get", "file:///nonexistent")
            }
            "/m.zip" => {
                assert_eq!(
                    request.header("authorization"),
                    None,
                    "a registry's token is not for its packages"
                );
                answer(200, zip(&[("main.tf", "zip"), ("top-1/sub/main.tf", "sub")]))
            }
            _ => answer(404, ""),
        }
    })
    .await;
    let mut keyring = Keyring::default();
    let ca_only = Credentials {
        authorities: Some(authority),
        ..Credentials::default()
    };
    keyring.add(&server.host(), ca_only);
    (server, keyring.with_tokens(|_| Some("t0ken".to_owned())))
}

#[tokio::test(flavor = "multi_thread")]
async fn the_newest_matching_registry_version_is_selected() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("repos/r"));
    repo.write("main.tf", "git");
    let commit = repo.commit();
    repo.git(&["tag", "v1.2.0"]);
    let root = fixture.root.path().join("repos");
    let (git, authority) = Server::start_tls(move |request| http_backend(&root, request)).await;
    let (server, mut keyring) = registry(format!("https://{}/r/.git", git.host())).await;
    let ca_only = Credentials {
        authorities: Some(authority),
        ..Credentials::default()
    };
    keyring.add(&git.host(), ca_only);
    let host = server.host();
    let source = |name: &str| format!("{host}/team/{name}/aws");

    let (content, pin) = module(&fixture, &source("vpc"), "1.0.0", &keyring, None)
        .await
        .unwrap();
    assert_eq!(files(&content)["main.tf"], "zip");
    assert_eq!(
        (pin.source, pin.version.as_deref()),
        (source("vpc"), Some("1.0.0"))
    );
    let (content, pin) = module(&fixture, &source("vpc"), "~> 1.2.0", &keyring, None)
        .await
        .unwrap();
    assert_eq!(files(&content), file_map(&[("main.tf", "git")]));
    assert_eq!((pin.version.as_deref(), pin.revision), (Some("1.2.0"), commit));
    let (_, pin) = module(
        &fixture,
        &format!("{}//sub", source("vpc")),
        ">= 1.0",
        &keyring,
        None,
    )
    .await
    .unwrap();
    assert_eq!(
        (pin.version.as_deref(), &*pin.folder),
        (Some("1.10.0"), "top-1/sub")
    );

    let check =
        async |name: &str, version: &str, summary: ModuleErrorKind, kind: FetchErrorKind, part: &str| {
            assert_error(
                module(&fixture, &source(name), version, &keyring, None).await,
                summary,
                kind,
                part,
            );
        };
    check(
        "vpc",
        ">= 3.0",
        ModuleErrorKind::NoneFits,
        FetchErrorKind::Absent,
        "up to and including 1.10.0",
    )
    .await;
    check(
        "vpc",
        "2.0.0-beta1",
        ModuleErrorKind::InvalidLocation,
        FetchErrorKind::Refused,
        "local path",
    )
    .await;
    check(
        "vpc",
        "0.8.0",
        ModuleErrorKind::InvalidLocation,
        FetchErrorKind::Refused,
        "local path",
    )
    .await;
    check(
        "vpc",
        "0.9.0",
        ModuleErrorKind::InvalidLocation,
        FetchErrorKind::Refused,
        "not encrypted",
    )
    .await;
    check(
        "none",
        "1.0.0",
        ModuleErrorKind::NotFound,
        FetchErrorKind::Absent,
        "team/none/aws",
    )
    .await;
    check(
        "empty",
        ">= 0.0.0",
        ModuleErrorKind::NoVersions,
        FetchErrorKind::Absent,
        "no release",
    )
    .await;
    check(
        "odd",
        "1.0.0",
        ModuleErrorKind::InvalidResponse,
        FetchErrorKind::Refused,
        "Expected the versions of",
    )
    .await;
    let mut without_token = Keyring::default();
    without_token.add(&host, ca_credentials(&keyring, &host));
    let result = module(&fixture, &source("vpc"), "1.0.0", &without_token, None).await;
    assert_error(
        result,
        ModuleErrorKind::Inaccessible,
        FetchErrorKind::Denied,
        "401",
    );
}

/// The host's CA certificate, without its token.
fn ca_credentials(keyring: &Keyring, host: &str) -> Credentials {
    Credentials {
        bearer_token: None,
        ..keyring.for_host(host)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pin_yields_the_same_content_or_an_error() {
    let first = fixture();
    let repo = Work::new(first.root.path().join("repos/r"));
    repo.write("main.tf", "one");
    let commit = repo.commit();
    let root = first.root.path().join("repos");
    let git = Server::start(move |request| http_backend(&root, request)).await;
    let source = format!("git::{}?ref=main", git.url("/r/.git"));
    let keyring = Keyring::default();
    let (content, pin) = module(&first, &source, "", &keyring, None).await.unwrap();
    repo.write("main.tf", "two");
    repo.commit();
    // Cached content needs no request.
    let requests_before = git.asked().len();
    let (again, _) = module(&first, &source, "", &keyring, Some(&pin)).await.unwrap();
    assert_eq!(
        (again.digest, git.asked().len()),
        (content.digest, requests_before)
    );
    // With an empty cache, the pinned commit is fetched although the branch has moved.
    let second = fixture();
    let (again, new_pin) = module(&second, &source, "", &keyring, Some(&pin)).await.unwrap();
    assert_eq!(
        (files(&again), &again.revision, &new_pin),
        (file_map(&[("main.tf", "one")]), &commit, &pin)
    );
    let (new, _) = module(&second, &source, "", &keyring, None).await.unwrap();
    assert_eq!(files(&new), file_map(&[("main.tf", "two")]));
    // The pin does not apply to a source with a different reference.
    let other = source.replace("ref=main", "ref=master");
    let result = module(&second, &other, "", &keyring, Some(&pin)).await;
    assert_error(
        result,
        ModuleErrorKind::Failed,
        FetchErrorKind::Absent,
        "no tag or branch",
    );

    let version = AtomicUsize::new(0);
    let archives = Server::start(move |_| {
        let text = version.fetch_add(1, Ordering::Relaxed).to_string();
        answer(200, zip(&[("main.tf", &text)]))
    })
    .await;
    let source = archives.url("/m.zip");
    let (_, pin) = module(&first, &source, "", &keyring, None).await.unwrap();
    let result = module(&second, &source, "", &keyring, Some(&pin)).await;
    assert_error(
        result,
        ModuleErrorKind::Failed,
        FetchErrorKind::Changed,
        "changed after it was pinned",
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn http_sources_resolve_archives_and_redirect_pages() {
    let fixture = fixture();
    let plain = [("main.tf", "x"), ("sub/a.tf", "a")];
    let tarred = tar(&plain);
    let pack = |program: &str| {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("f"), &tarred).unwrap();
        let output = std::process::Command::new(program)
            .arg("-c")
            .arg(dir.path().join("f"))
            .output()
            .unwrap();
        assert!(output.status.success(), "{program}");
        output.stdout
    };
    let bodies = [
        ("/m.zip", zip(&plain)),
        ("/m.tar", tarred.clone()),
        ("/m.tar.gz", tar_gz(&plain)),
        ("/m.tar.xz", pack("xz")),
        ("/m.tar.bz2", pack("bzip2")),
        ("/m.tar.zst", zstd::encode_all(&tarred[..], 0).unwrap()),
    ];
    let sum = hex::encode(<sha2::Sha256 as sha2::Digest>::digest(&bodies[0].1));
    let list = format!("{sum}  m.zip\n");
    let server = Server::start(move |request| {
        if let Some((_, body)) = bodies.iter().find(|(path, _)| *path == request.path) {
            return answer(200, body.clone());
        }
        match &*request.path {
            "/unnamed" if !request.query.contains("terraform-get") => answer(200, bodies[0].1.clone()),
            "/sums" => answer(200, list.clone()),
            "/page" => answer(
                200,
                "<html><meta name=\"terraform-get\" content=\"/m.zip//sub\"></html>",
            ),
            "/header" => with(answer(204, ""), "x-terraform-get", "./moved"),
            "/moved" => redirect("/page?terraform-get=1"),
            "/loop" => with(answer(204, ""), "x-terraform-get", "/loop"),
            "/mute" => answer(200, "<html></html>"),
            "/out" => with(answer(204, ""), "x-terraform-get", "/etc/passwd/../../m"),
            _ => answer(404, ""),
        }
    })
    .await;
    let keyring = Keyring::default();
    let fetch = async |path: &str| module(&fixture, &server.url(path), "", &keyring, None).await;
    for path in [
        "/m.zip",
        "/m.tar",
        "/m.tar.gz",
        "/m.tar.xz",
        "/m.tar.bz2",
        "/m.tar.zst",
        "/unnamed?archive=zip",
    ] {
        let (content, _) = fetch(path).await.unwrap();
        assert_eq!(files(&content), file_map(&plain), "{path}");
    }
    for path in ["/page", "/header"] {
        let (content, pin) = fetch(path).await.unwrap();
        assert_eq!(
            (files(&content), &*pin.folder),
            (file_map(&[("a.tf", "a")]), ""),
            "{path}"
        );
    }
    let (_, pin) = module(&fixture, &server.url("/m.zip//sub"), "", &keyring, None)
        .await
        .unwrap();
    assert_eq!(pin.folder, "sub");
    let sums = server.url("/sums");
    for checksum in [sum.clone(), format!("sha256:{sum}"), format!("file:{sums}")] {
        fetch(&format!("/m.zip?checksum={checksum}")).await.unwrap();
    }
    let zeros = "0".repeat(64);
    for (path, kind, part) in [
        (
            &*format!("/m.zip?checksum={zeros}"),
            FetchErrorKind::Changed,
            "checksum",
        ),
        (
            &*format!("/m.tar?checksum=file:{sums}"),
            FetchErrorKind::Absent,
            "has no entry",
        ),
        ("/m.zip?archive=rar", FetchErrorKind::Asked, "rar"),
        ("/m.gz", FetchErrorKind::Asked, "single compressed file"),
        ("/m.zip?archive=tar.gz", FetchErrorKind::Refused, "corrupt"),
        ("/loop", FetchErrorKind::Refused, "redirect loop"),
        ("/mute", FetchErrorKind::Absent, "no module location"),
        ("/nothing.zip", FetchErrorKind::Absent, "404"),
        ("/nothing", FetchErrorKind::Absent, "404"),
    ] {
        assert_error(fetch(path).await, ModuleErrorKind::Failed, kind, part);
    }
    let (_reserved, closed) = crate::server::closed_port();
    let local = fixture.root.path().to_str().unwrap();
    for (source, part) in [
        (&*format!("hg::http://{closed}/x"), "Mercurial"),
        (&*format!("ssh://git@{closed}/x"), "git::"),
        (local, "local path"),
        (&*format!("git::file://{local}"), "local path"),
    ] {
        let error = module(&fixture, source, "", &keyring, None).await.unwrap_err();
        assert!(error.fault.text.contains(part), "{error:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn errors_and_callbacks_omit_secrets_in_the_source() {
    let fixture = fixture();
    let server = Server::start(|_| answer(404, "")).await;
    let keyring = Keyring::default();
    let notices = Mutex::new(Vec::new());
    for source in [
        server.url("/m.zip?token=s3cret").replace("//", "//me:s3cret@"),
        format!(
            "git::{}?sshkey=czNjcmV0&ref=x",
            server.url("/r").replace("//", "//me:s3cret@")
        ),
        format!(
            "s3::{}?aws_access_key_id=s3cret&aws_access_key_secret=s3cret",
            server.url("/b/k.zip")
        ),
    ] {
        let source = ModuleSource::parse(&source, false).unwrap();
        let notice =
            |name: &str, _: Option<&ashlar_addr::Version>| notices.lock().unwrap().push(name.to_owned());
        let result = fixture
            .fetcher
            .module(&source, &Constraints::default(), &keyring, None, &notice)
            .await;
        let result = format!("{:?} {:?}", result.unwrap_err(), notices.lock().unwrap());
        assert!(
            !result.contains("s3cret") && !result.contains("czNjcmV0"),
            "{result}"
        );
    }
    assert_eq!(notices.lock().unwrap().len(), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn public_modules_can_come_from_opentofus_registry_with_the_same_pin() {
    let (server, authority) = Server::start_tls(|request| match request.path.rsplit('/').next() {
        Some("versions") => answer(200, r#"{"modules": [{"versions": [{"version": "1.0.0"}]}]}"#),
        Some("download") => answer(200, r#"{"location": "/m.tar.gz"}"#),
        _ => answer(200, tar_gz(&[("main.tf", "x")])),
    })
    .await;
    let services = ["registry.terraform.io", "registry.opentofu.org"].map(|host| {
        (
            host.to_owned(),
            [("modules.v1".to_owned(), server.url(&format!("/{host}/")))].into(),
        )
    });
    let ca_only = Credentials {
        authorities: Some(authority),
        ..Credentials::default()
    };
    let keyring = Keyring::default()
        .with_fallback(move |_| Some(ca_only.clone()))
        .with_tokens(|host| Some(host.to_owned()))
        .with_services(services.into());
    let (_, pin) = module(&fixture(), "team/vpc/aws", "1.0.0", &keyring, None)
        .await
        .unwrap();

    let (mut opentofu, before) = (fixture(), server.asked().len());
    opentofu.fetcher = opentofu
        .fetcher
        .with_public_registry(ashlar_sources::PublicRegistry::OpenTofu);
    let (_, again) = module(&opentofu, "team/vpc/aws", "1.0.0", &keyring, Some(&pin))
        .await
        .unwrap();
    assert_eq!(again, pin);
    let request = &server.asked()[before];
    assert_eq!(request.path, "/registry.opentofu.org/team/vpc/aws/1.0.0/download");
    assert_eq!(
        request.header("authorization"),
        Some("Bearer registry.opentofu.org")
    );
}
