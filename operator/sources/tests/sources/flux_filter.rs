//! Predicting the artifact of a Flux GitRepository.

use ashlar_sources::{Content, FetchError, FetchErrorKind};
use sha2::{Digest, Sha256};

use crate::{
    Fixture, files, fixture,
    git_server::{
        Edit::{self, Executable, Link, Put, Remove},
        Work, download, serve,
    },
    pack::tar_gz,
    server::{Server, answer},
};

/// Commits the edits to the fixture's repository, and downloads the commit.
async fn check_out(fixture: &Fixture, edits: &[Edit<'_>]) -> Content {
    let root = fixture.root.path().join("repos");
    Work::new(root.join("r")).commit_edits(edits);
    let server = serve(&root, None).await;
    download(&fixture.fetcher, &server.url("/r/.git"), "main").await
}

async fn filter(
    fixture: &Fixture,
    checkout: &Content,
    ignore: Option<&str>,
    sparse: &[&str],
) -> Result<Content, FetchError> {
    let sparse: Vec<String> = sparse.iter().map(|dir| (*dir).to_owned()).collect();
    fixture.fetcher.as_flux_artifact(checkout, ignore, &sparse).await
}

fn paths(content: &Content) -> String {
    files(content).into_keys().collect::<Vec<_>>().join(" ")
}

#[tokio::test(flavor = "multi_thread")]
async fn spec_ignore_follows_the_pattern_rules_of_flux() {
    let fixture = fixture();
    let all = ".github/ci .gitignore a/.sops.yaml a/b/x.tf a/x.tf ab/x.tf b logo.png x.tf";
    let edits: Vec<Edit<'_>> = all.split(' ').map(|path| Put(path, "")).collect();
    let checkout = check_out(&fixture, &edits).await;
    let defaults = ".github/ci .gitignore a/.sops.yaml logo.png";
    for (ignore, want_excluded) in [
        (None, defaults),
        (Some("# comment\n  \n"), defaults),
        // Any pattern replaces the defaults, except those for Git's own files.
        (Some("nothing"), ".gitignore"),
        (Some("!.gitignore"), ""),
        (Some("x.tf  \r\n"), ".gitignore a/b/x.tf a/x.tf ab/x.tf x.tf"),
        (Some("/x.tf"), ".gitignore x.tf"),
        (Some("b"), ".gitignore a/b/x.tf b"),
        (Some("b/"), ".gitignore a/b/x.tf"),
        (Some("a/*.tf"), ".gitignore a/x.tf"),
        (Some("a/**/x.tf"), ".gitignore a/b/x.tf a/x.tf"),
        (Some("a/**"), ".gitignore a/.sops.yaml a/b/x.tf a/x.tf"),
        (
            Some("/*\n!/a\n/a/b"),
            ".github/ci .gitignore a/b/x.tf ab/x.tf b logo.png x.tf",
        ),
        (Some("/[^.ab]*"), ".gitignore logo.png x.tf"),
        // Git treats the remaining patterns differently.
        (Some("a/\n!a/b/x.tf"), ".gitignore a/.sops.yaml a/x.tf"),
        (Some("*.tf\n!a/"), ".gitignore ab/x.tf x.tf"),
        (Some("/[!b]"), ".gitignore b"),
        (Some("a/**.tf"), ".gitignore"),
        (Some("/**"), ".gitignore"),
    ] {
        let included = files(&filter(&fixture, &checkout, ignore, &[]).await.unwrap());
        let excluded: Vec<&str> = all
            .split(' ')
            .filter(|path| !included.contains_key(*path))
            .collect();
        assert_eq!(excluded.join(" "), want_excluded, "{ignore:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn ignore_files_apply_to_their_directory_within_the_sparse_checkout() {
    let fixture = fixture();
    let edits = [
        Put(".sourceignore", "*.md\n.sourceignore\n"),
        Put("app/.sourceignore", "!keep.md\n/x.tf\n"),
        Put("app/drop.md", ""),
        Put("app/keep.md", ""),
        Put("app/x.tf", ""),
        Put("apps/keep.md", ""),
        Put("apps/logo.png", ""),
        Put("x.tf", ""),
    ];
    let checkout = check_out(&fixture, &edits).await;
    let check = async |ignore: Option<&str>, sparse: &[&str], want: &str| {
        let artifact = filter(&fixture, &checkout, ignore, sparse).await.unwrap();
        assert_eq!(paths(&artifact), want, "{ignore:?} {sparse:?}");
    };
    check(None, &[], "app/keep.md apps/logo.png x.tf").await;
    check(Some("keep.md\n!x.tf"), &[], "app/x.tf apps/logo.png x.tf").await;
    check(None, &["./apps"], "apps/keep.md").await;
    check(None, &["app/"], "app/.sourceignore app/drop.md app/keep.md").await;
    check(Some("app/"), &["app"], "apps/keep.md apps/logo.png").await;
    let error = filter(&fixture, &checkout, None, &["ap"]).await.unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Absent, "{error}");

    let checkout = check_out(&fixture, &[Put(".sourceignore", &"x\n".repeat(1 << 20))]).await;
    let error = filter(&fixture, &checkout, None, &[]).await.unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Refused, "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn links_are_dropped_and_the_digest_is_that_of_the_artifact() {
    let fixture = fixture();
    let edits = [
        Put("a/x.tf", "x"),
        Link("dir", "a"),
        Link("file", "a/x.tf"),
        Link("outside", "../x"),
    ];
    let linked = check_out(&fixture, &edits).await;
    let bytes = tar_gz(&[("a/x.tf", "x")]);
    let digest = format!("sha256:{}", hex::encode(Sha256::digest(&bytes)));
    let server = Server::start(move |_| answer(200, bytes.clone())).await;
    let url = server.url("/a.tar.gz");
    let artifact = fixture.fetcher.artifact(&url, &digest, "r").await.unwrap();
    let predicted = filter(&fixture, &linked, None, &[]).await.unwrap();
    assert_eq!(
        (&predicted.digest, &predicted.revision),
        (&artifact.digest, &linked.revision)
    );

    // Replacing a link with a copy changes the artifact, but not the checkout's digest.
    let copied = check_out(&fixture, &[Remove("file"), Put("file", "x")]).await;
    assert_eq!(copied.digest, linked.digest);
    let predicted = filter(&fixture, &copied, None, &[]).await.unwrap();
    assert_eq!(paths(&predicted), "a/x.tf file");
}

#[tokio::test(flavor = "multi_thread")]
async fn executable_bits_are_retained() {
    let fixture = fixture();
    let checkout = check_out(&fixture, &[Put("run", "x"), Executable("run")]).await;
    let predicted = filter(&fixture, &checkout, None, &[]).await.unwrap();
    assert_eq!(predicted.digest, checkout.digest);
}
