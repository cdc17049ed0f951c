//! Git references, credentials, submodules and limits.

use ashlar_sources::{
    Credentials, EgressPolicy, FetchError, FetchErrorKind, Fetcher, GitSource, Limits, Reference,
};

use crate::{
    file_map, files, fixture, fixture_with,
    git_server::{Work, http_backend, serve},
    server::{RecordedRequest, Server, redirect},
    ssh_server::{SshServer, key},
};

fn anonymous() -> Credentials {
    Credentials::default()
}

fn assert_error<T: std::fmt::Debug>(result: Result<T, FetchError>, kind: FetchErrorKind, part: &str) {
    let error = result.unwrap_err();
    assert_eq!(error.kind, kind, "{error}");
    assert!(error.text.contains(part), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_kind_of_reference_is_found() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("repos/r"));
    repo.write("main.tf", "one");
    repo.write("sub/deep/a.txt", "a");
    let one = repo.commit();
    repo.git(&["tag", "--annotate", "--message", "x", "v1.0.0"]);
    repo.write("main.tf", "two");
    let two = repo.commit();
    repo.git(&["tag", "v1.1.0"]);
    repo.git(&["checkout", "--quiet", "-b", "side"]);
    repo.write("main.tf", "three");
    let three = repo.commit();
    repo.git(&["checkout", "--quiet", "main"]);
    repo.write("main.tf", "four");
    let four = repo.commit();
    let server = serve(&fixture.root.path().join("repos"), None).await;
    let check = async |reference: Reference, commit: &str, text: &str| {
        let repository = GitSource::new(server.url("/r/.git"), reference);
        let label = format!("{repository:?}");
        if !matches!(repository.reference, Reference::Name(ref name) if name.len() == 7) {
            assert_eq!(
                fixture
                    .fetcher
                    .git_revision(&repository, &anonymous())
                    .await
                    .unwrap(),
                commit,
                "{label}"
            );
        }
        let content = fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
        assert_eq!(content.revision, commit, "{label}");
        assert_eq!(
            files(&content),
            file_map(&[("main.tf", text), ("sub/deep/a.txt", "a")]),
            "{label}"
        );
        assert!(content.digest.starts_with("sha256:"));
    };
    check(Reference::Head, &four, "four").await;
    check(Reference::Branch("side".into()), &three, "three").await;
    check(Reference::Tag("v1.0.0".into()), &one, "one").await;
    check(Reference::Semver(">=1.0.0".into()), &two, "two").await;
    // This commit is not the tip of a branch, so the server does not advertise it.
    check(Reference::Commit(one.clone()), &one, "one").await;
    check(Reference::Name("v1.1.0".into()), &two, "two").await;
    check(Reference::Name("side".into()), &three, "three").await;
    for name in [
        "tags/v1.0.0",
        "refs/tags/v1.0.0",
        "heads/main",
        "HEAD",
        "@",
        "origin",
        "origin/HEAD",
        "origin/side",
        "remotes/origin/side",
        "refs/remotes/origin/side",
        &one[..5],
    ] {
        let clone = Work {
            dir: fixture.root.path().join("clone"),
        };
        if !clone.dir.exists() {
            repo.git(&["clone", "--quiet", ".", clone.dir.to_str().unwrap()]);
        }
        let commit = clone.git(&["rev-parse", &format!("{name}^{{commit}}")]);
        let text = clone.git(&["show", &format!("{commit}:main.tf")]);
        check(Reference::Name(name.into()), &commit, &text).await;
    }
    check(Reference::Name(two[..7].to_owned()), &two, "two").await;
    let absent = GitSource::new(server.url("/r/.git"), Reference::Branch("nothing".into()));
    assert_error(
        fixture.fetcher.git(&absent, &anonymous()).await,
        FetchErrorKind::Absent,
        "no branch \"nothing\"",
    );
    let absent = GitSource::new(server.url("/r/.git"), Reference::Commit("9".repeat(40)));
    assert_error(
        fixture.fetcher.git(&absent, &anonymous()).await,
        FetchErrorKind::Absent,
        "9999",
    );
    let absent = GitSource::new(server.url("/nothing"), Reference::Head);
    assert_error(
        fixture.fetcher.git(&absent, &anonymous()).await,
        FetchErrorKind::Absent,
        "404",
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cached_commit_is_reused_only_after_the_server_authorizes_the_caller() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("repos/r"));
    repo.write("a", "a");
    repo.commit();
    let server = serve(&fixture.root.path().join("repos"), Some("me:s3cret")).await;
    let repository = GitSource::new(server.url("/r/.git"), Reference::Head);
    let credentials = Credentials::basic("me", "s3cret");
    let first = fixture.fetcher.git(&repository, &credentials).await.unwrap();
    let requests_before = server.asked().len();
    let again = fixture.fetcher.git(&repository, &credentials).await.unwrap();
    assert_eq!((first.digest, first.folder), (again.digest, again.folder));
    assert!(
        server.asked().len() - requests_before <= 2,
        "only references may be requested"
    );
    for other in [anonymous(), Credentials::basic("me", "other")] {
        let result = fixture.fetcher.git(&repository, &other).await;
        assert_error(result, FetchErrorKind::Denied, "401");
    }
    // Credentials in the URL are used but never displayed.
    let with_account = server.url("/r/.git").replace("//", "//me:s3cret@");
    let repository = GitSource::new(with_account, Reference::Branch("no".into()));
    assert!(!format!("{repository:?}").contains("s3cret"));
    let error = fixture.fetcher.git(&repository, &anonymous()).await.unwrap_err();
    assert!(
        !error.text.contains("s3cret") && error.text.contains("no branch"),
        "{error}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn credentials_do_not_follow_a_redirect_to_another_origin() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("repos/r"));
    repo.write("a", "a");
    repo.commit();
    let root = fixture.root.path().join("repos");
    let to = Server::start(move |request| {
        assert_eq!(request.header("authorization"), None);
        http_backend(&root, request)
    })
    .await;
    let target = to.url("");
    let from =
        Server::start(move |request| redirect(&format!("{target}{}?{}", request.path, request.query))).await;
    let repository = GitSource::new(from.url("/r/.git"), Reference::Head);
    let content = fixture
        .fetcher
        .git(&repository, &Credentials::basic("me", "s3cret"))
        .await
        .unwrap();
    assert_eq!(files(&content), file_map(&[("a", "a")]));
    assert!(
        from.asked()
            .iter()
            .all(|request| request.header("authorization").is_some())
    );
    assert!(to.asked().len() >= 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn ssh_authenticates_the_server_and_the_client() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("it's a repo"));
    repo.write("a", "a");
    let commit = repo.commit();
    let (identity, user) = key("ed25519");
    let server = SshServer::start(user).await;
    let url = format!("ssh://git@{}{}", server.address, repo.dir.display()).replace(' ', "%20");
    let repository = GitSource::new(url, Reference::Name("main".into()));
    let good = Credentials {
        identity: Some(identity),
        known_hosts: Some(server.known_hosts.clone()),
        ..anonymous()
    };
    let content = fixture.fetcher.git(&repository, &good).await.unwrap();
    assert_eq!(
        (content.revision.clone(), files(&content)),
        (commit, file_map(&[("a", "a")]))
    );

    let unknown = Credentials {
        known_hosts: None,
        ..good.clone()
    };
    assert_error(
        fixture.fetcher.git(&repository, &unknown).await,
        FetchErrorKind::Denied,
        "known_hosts",
    );
    let other = key("ed25519").1.to_openssh().unwrap();
    let changed = Credentials {
        known_hosts: Some(format!("[127.0.0.1]:{} {other}", server.address.port())),
        ..good.clone()
    };
    assert_error(
        fixture.fetcher.git(&repository, &changed).await,
        FetchErrorKind::Denied,
        "does not match known_hosts",
    );
    let unauthorized = Credentials {
        identity: Some(key("ed25519").0),
        ..good.clone()
    };
    assert_error(
        fixture.fetcher.git(&repository, &unauthorized).await,
        FetchErrorKind::Denied,
        "SSH authentication",
    );
    let missing = GitSource::new(format!("ssh://git@{}/nothing", server.address), Reference::Head);
    assert_error(
        fixture.fetcher.git(&missing, &good).await,
        FetchErrorKind::Absent,
        "does not appear to be a git repository",
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn host_and_user_keys_may_be_of_any_common_type() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("r"));
    repo.write("a", "a");
    let commit = repo.commit();
    for kind in ["ecdsa", "ed25519", "rsa"] {
        let (identity, user) = key(kind);
        let server = SshServer::with_host_key(user, kind).await;
        let url = format!("ssh://git@{}{}", server.address, repo.dir.display());
        let credentials = Credentials {
            identity: Some(identity),
            known_hosts: Some(server.known_hosts.clone()),
            ..anonymous()
        };
        let result = fixture
            .fetcher
            .git_revision(&GitSource::new(url, Reference::Head), &credentials)
            .await;
        assert_eq!(result.unwrap(), commit, "{kind}");
    }
    let broken = Credentials {
        identity: Some(
            "-----BEGIN OPENSSH PRIVATE KEY-----\ns3cret\n-----END OPENSSH PRIVATE KEY-----".to_owned(),
        ),
        known_hosts: Some("* ".to_owned() + &key("ed25519").1.to_openssh().unwrap()),
        ..anonymous()
    };
    let (_reserved, closed) = crate::server::closed_port();
    let unreachable = GitSource::new(format!("ssh://git@{closed}/r"), Reference::Head);
    let error = fixture
        .fetcher
        .git_revision(&unreachable, &broken)
        .await
        .unwrap_err();
    assert!(!error.text.contains("s3cret"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_default_branch_is_the_target_of_head_in_old_and_new_protocols() {
    let fixture = fixture();
    let root = fixture.root.path().join("repos");
    let repo = Work::new(root.join("r"));
    repo.write("main.tf", "one");
    repo.commit();
    repo.git(&["branch", "release/next"]);

    // The client asks for version 2, which an older server ignores.
    for protocol in ["version=0", "version=2"] {
        let root = root.clone();
        let server = Server::start(move |request| {
            let mut headers = request.headers.clone();
            headers.insert("git-protocol", protocol.parse().unwrap());
            let request = RecordedRequest {
                headers,
                ..request.clone()
            };
            http_backend(&root, &request)
        })
        .await;
        let source = GitSource::new(server.url("/r/.git"), Reference::Head);

        for fetcher in [
            fixture.fetcher.clone(),
            fixture.fetcher.clone().with_git_program(),
        ] {
            for (target, expected) in [
                ("main", Some("main")),
                ("release/next", Some("release/next")),
                ("--detach", None),
            ] {
                repo.git(&["checkout", "--quiet", target]);
                let found = fetcher.git_default_branch(&source, &anonymous()).await;

                assert_eq!(found.unwrap().as_deref(), expected, "{protocol} {target}");
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_git_command_fetches_the_same_content() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("repos/r"));
    repo.write("main.tf", "one");
    let one = repo.commit();
    repo.git(&["tag", "--annotate", "--message", "x", "v1.0.0"]);
    repo.write("main.tf", "two");
    let two = repo.commit();
    let local = Fetcher::new(
        fixture.root.path().join("other"),
        Limits::default(),
        EgressPolicy::unrestricted(),
    )
    .unwrap()
    .with_git_program();
    let server = serve(&fixture.root.path().join("repos"), Some("me:s3cret")).await;
    let with_account = server.url("/r/.git").replace("//", "//me:s3cret@");
    for url in [format!("file://{}", repo.dir.display()), with_account.clone()] {
        for (reference, commit, text) in [
            (Reference::Head, &two, "two"),
            (Reference::Tag("v1.0.0".into()), &one, "one"),
            (Reference::Name("main".into()), &two, "two"),
            (Reference::Name("origin/main".into()), &two, "two"),
            (Reference::Name("tags/v1.0.0".into()), &one, "one"),
            (Reference::Name(one[..9].to_owned()), &one, "one"),
            (Reference::Commit(one.clone()), &one, "one"),
            (Reference::Semver("1.x".into()), &one, "one"),
        ] {
            let repository = GitSource::new(url.clone(), reference);
            let content = local.git(&repository, &anonymous()).await.unwrap();
            assert_eq!(
                (&content.revision, files(&content)),
                (commit, file_map(&[("main.tf", text)])),
                "{repository:?}"
            );
        }
    }
    for (url, kind) in [
        (
            format!("file://{}/nothing", repo.dir.display()),
            FetchErrorKind::Absent,
        ),
        (with_account.replace("/r/", "/nothing/"), FetchErrorKind::Absent),
        (with_account.replace("s3cret", "0ther"), FetchErrorKind::Denied),
    ] {
        let error = local
            .git(&GitSource::new(url, Reference::Head), &anonymous())
            .await
            .unwrap_err();
        assert_eq!(error.kind, kind, "{error}");
        assert!(
            !error.text.contains("s3cret") && !error.text.contains("0ther"),
            "{error}"
        );
    }
    let error = local
        .git(&GitSource::new("ext::sh -c true", Reference::Head), &anonymous())
        .await
        .unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Asked, "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restricted_fetcher_blocks_loopback_addresses() {
    let root = tempfile::tempdir().unwrap();
    let restricted = Fetcher::new(
        root.path().join("cache"),
        Limits::default(),
        EgressPolicy::restricted(vec![]),
    )
    .unwrap();
    let server = Server::start(|_| panic!("a blocked server received a request")).await;
    let port = server.address.port();
    let known = Credentials {
        known_hosts: Some("* ".to_owned() + &key("ed25519").1.to_openssh().unwrap()),
        ..anonymous()
    };
    for url in [
        format!("http://127.0.0.1:{port}/r"),
        // Host names are checked after resolution.
        format!("http://localhost:{port}/r"),
        format!("http://[::ffff:127.0.0.1]:{port}/r"),
        format!("http://2130706433:{port}/r"),
        format!("ssh://git@localhost:{port}/r"),
    ] {
        let source = GitSource::new(url.clone(), Reference::Head);
        let error = restricted.git_revision(&source, &known).await.unwrap_err();
        assert!(
            error.kind == FetchErrorKind::Refused && error.text.contains("are blocked"),
            "{url}: {error:?}"
        );
    }
    // Redirect targets are checked too.
    let egress = EgressPolicy::restricted(vec!["127.0.0.1/32".parse().unwrap()]);
    let fetcher = Fetcher::new(root.path().join("cache"), Limits::default(), egress).unwrap();
    let blocked = std::net::TcpListener::bind("[::1]:0")
        .or_else(|_| std::net::TcpListener::bind("127.0.0.2:0"))
        .unwrap();
    let target = format!("http://{}/r", blocked.local_addr().unwrap());
    let redirector = Server::start(move |_| redirect(&target)).await;
    let result = fetcher
        .git(
            &GitSource::new(redirector.url("/r"), Reference::Head),
            &anonymous(),
        )
        .await;
    assert_error(result, FetchErrorKind::Refused, "loopback");
}

#[tokio::test(flavor = "multi_thread")]
async fn submodules_are_fetched_only_on_request() {
    let fixture = fixture();
    let inner = Work::new(fixture.root.path().join("repos/inner"));
    inner.write("i", "inner");
    inner.commit();
    let outer = Work::new(fixture.root.path().join("repos/outer"));
    outer.write("o", "outer");
    outer.git(&["submodule", "--quiet", "add", "../inner", "lib/inner"]);
    outer.commit();
    let server = serve(&fixture.root.path().join("repos"), None).await;
    // The URL is relative to the parent repository.
    outer.git(&[
        "config",
        "--file",
        ".gitmodules",
        "submodule.lib/inner.url",
        "../../inner/.git",
    ]);
    outer.commit();
    let mut repository = GitSource::new(server.url("/outer/.git"), Reference::Head);
    let without = fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
    assert!(!files(&without).contains_key("lib/inner/i"));
    repository.submodules = true;
    let with = fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
    assert_eq!(files(&with)["lib/inner/i"], "inner");
    assert_eq!(with.revision, without.revision);
    // Access to the parent does not imply access to the submodule, so its server is contacted every time.
    let submodule_requests = || {
        let all = server.asked();
        all.iter()
            .filter(|request| request.path.starts_with("/inner/"))
            .count()
    };
    let before = submodule_requests();
    fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
    assert!(submodule_requests() > before);
}

#[tokio::test(flavor = "multi_thread")]
async fn malicious_submodules_are_rejected() {
    let fixture = fixture_with(Limits {
        files: 3,
        ..Limits::default()
    });
    let inner = Work::new(fixture.root.path().join("repos/inner"));
    inner.write("i", "inner");
    let commit = inner.commit();
    let outer = Work::new(fixture.root.path().join("repos/outer"));
    outer.write("o", "outer");
    let link = |name: &str| {
        let info = format!("160000,{commit},{name}");
        outer.git(&["update-index", "--add", "--cacheinfo", &info]);
        outer.git(&["commit", "--quiet", "--message", "x"]);
    };
    outer.commit();
    link("a");
    link("b");
    let server = serve(&fixture.root.path().join("repos"), None).await;
    let mut repository = GitSource::new(server.url("/outer/.git"), Reference::Head);
    fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
    link("c");
    let result = fixture.fetcher.git(&repository, &anonymous()).await;
    assert_error(result, FetchErrorKind::Refused, "limit of 3 files");

    // A remote repository cannot have a local submodule, even if the policy allows local sources.
    let local = Fetcher::new(
        fixture.root.path().join("other"),
        Limits::default(),
        EgressPolicy::unrestricted(),
    )
    .unwrap()
    .with_git_program();
    let modules = format!(
        "[submodule \"a\"]\npath = a\nurl = file://{}\n",
        inner.dir.display()
    );
    outer.write(".gitmodules", &modules);
    outer.git(&["add", ".gitmodules"]);
    outer.git(&["commit", "--quiet", "--message", "x"]);
    repository.submodules = true;
    let result = local.git(&repository, &anonymous()).await;
    assert_error(result, FetchErrorKind::Refused, "local path");
    let local_source = GitSource {
        url: format!("file://{}", outer.dir.display()),
        ..repository
    };
    let content = local.git(&local_source, &anonymous()).await.unwrap();
    assert_eq!(files(&content)["a/i"], "inner");
}

#[tokio::test(flavor = "multi_thread")]
async fn links_are_copied_and_executable_bits_are_preserved() {
    let fixture = fixture();
    let repo = Work::new(fixture.root.path().join("repos/r"));
    repo.write("run.sh", "#!/bin/sh");
    repo.write("folder/a", "a");
    use std::os::unix::fs::{PermissionsExt, symlink};
    std::fs::set_permissions(repo.dir.join("run.sh"), std::fs::Permissions::from_mode(0o755)).unwrap();
    symlink("../run.sh", repo.dir.join("folder/link")).unwrap();
    symlink("folder", repo.dir.join("again")).unwrap();
    symlink("nothing", repo.dir.join("dangling")).unwrap();
    repo.commit();
    let server = serve(&fixture.root.path().join("repos"), None).await;
    let repository = GitSource::new(server.url("/r/.git"), Reference::Head);
    let content = fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
    let sh = "#!/bin/sh";
    let want = [
        ("again/a", "a"),
        ("again/link", sh),
        ("folder/a", "a"),
        ("folder/link", sh),
        ("run.sh", sh),
    ];
    assert_eq!(files(&content), file_map(&want));
    let mode = |name: &str| content.folder.join(name).metadata().unwrap().permissions().mode() & 0o111;
    assert!(mode("again/link") != 0 && mode("folder/a") == 0);
    symlink(fixture.root.path(), repo.dir.join("out")).unwrap();
    let not_utf8 = <std::ffi::OsStr as std::os::unix::ffi::OsStrExt>::from_bytes(b"caf\xe9");
    repo.write("latin/a", "a");
    std::fs::write(repo.dir.join("latin").join(not_utf8), "").unwrap();
    repo.commit();
    let content = fixture.fetcher.git(&repository, &anonymous()).await.unwrap();
    let check = |directory: &str| ashlar_sources::check_unpacked(&content.folder.join(directory));
    assert_eq!(check("folder"), Ok(()));
    assert_error(check("."), FetchErrorKind::Refused, "outside the package");
    assert_error(check("latin"), FetchErrorKind::Refused, "not UTF-8");
}

#[tokio::test(flavor = "multi_thread")]
async fn tree_objects_count_against_the_size_limit() {
    let check = async |unpacked_bytes: u64| {
        let fixture = fixture_with(Limits {
            unpacked_bytes,
            ..Limits::default()
        });
        let repo = Work::new(fixture.root.path().join("repos/r"));
        for name in ["a", "b", "c"] {
            repo.write(&name.repeat(200), "");
        }
        repo.commit();
        let server = serve(&fixture.root.path().join("repos"), None).await;
        let repository = GitSource::new(server.url("/r/.git"), Reference::Head);
        fixture.fetcher.git(&repository, &anonymous()).await
    };
    assert_error(
        check(600).await,
        FetchErrorKind::Refused,
        "unpacked package exceeds",
    );
    check(2000).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_error_for_a_large_repository_names_the_exceeded_limit() {
    let check = async |limits: Limits, part: &str| {
        let fixture = fixture_with(limits);
        let repo = Work::new(fixture.root.path().join("repos/r"));
        let mut seed = 1u32;
        let mut next = || {
            seed ^= seed << 13;
            seed ^= seed >> 17;
            seed ^= seed << 5;
            char::from(b'a' + (seed % 26) as u8)
        };
        let noise: String = (0..40_000).map(|_| next()).collect();
        repo.write("a", &noise);
        repo.write("b/c/d", "d");
        repo.commit();
        let server = serve(&fixture.root.path().join("repos"), None).await;
        let repository = GitSource::new(server.url("/r/.git"), Reference::Head);
        let got = fixture.fetcher.git(&repository, &anonymous()).await;
        if part.is_empty() {
            got.unwrap();
        } else {
            assert_error(got, FetchErrorKind::Refused, part);
        }
        let entries = std::fs::read_dir(fixture.root.path().join("cache"))
            .unwrap()
            .count();
        assert_eq!(entries, 2, "no staging directory may remain");
    };
    let limits = Limits::default;
    check(limits(), "").await;
    check(
        Limits {
            git_bytes: 10_000,
            ..limits()
        },
        "download size limit",
    )
    .await;
    check(
        Limits {
            git_objects: 3,
            ..limits()
        },
        "objects; the limit is 3",
    )
    .await;
    check(
        Limits {
            file_bytes: 30_000,
            ..limits()
        },
        "for one file",
    )
    .await;
    check(
        Limits {
            unpacked_bytes: 30_000,
            ..limits()
        },
        "unpacked package exceeds",
    )
    .await;
    check(Limits { files: 2, ..limits() }, "limit of 2 files").await;
    check(
        Limits {
            path_depth: 2,
            ..limits()
        },
        "deeper than the limit of 2",
    )
    .await;
}
