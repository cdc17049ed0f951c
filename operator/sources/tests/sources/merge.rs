//! Merges of downloaded trees, compared with `git merge`.

use std::fs;

use ashlar_sources::{Content, FetchErrorKind, Limits, Merged, omitted_entries};
use rand::{RngExt, SeedableRng, rngs::StdRng};

use crate::{
    Fixture, file_map, files, fixture, fixture_with,
    git_server::{
        Edit::{self, Executable, Link, Put, Remove, Rename},
        Work, download, serve,
    },
};

/// The edits that create the ancestor, followed by those of the target and of the head.
type History<'a> = [&'a [Edit<'a>]; 3];

const TEXT: &str = "1\n2\n3\n4\n5\n";
const FIRST: &str = "one\n2\n3\n4\n5\n";
const SECOND: &str = "1\ntwo\n3\n4\n5\n";
const LAST: &str = "1\n2\n3\n4\nfive\n";
const BASE: &[Edit<'static>] = &[Put("d/a", TEXT), Put("b", "b\n")];

struct Branches {
    fixture: Fixture,
    repo: Work,
    ancestor: Content,
    target: Content,
    head: Content,
}

impl Branches {
    async fn new(fixture: Fixture, [ancestor, target, head]: History<'_>) -> Self {
        let root = fixture.root.path().join("repos");
        let repo = Work::new(root.join("r"));
        repo.commit_edits(ancestor);
        for (branch, edits) in [("topic", head), ("target", target)] {
            repo.git(&["checkout", "--quiet", "-b", branch, "main"]);
            repo.commit_edits(edits);
        }
        let server = serve(&root, None).await;
        let url = server.url("/r/.git");
        Self {
            ancestor: download(&fixture.fetcher, &url, "main").await,
            target: download(&fixture.fetcher, &url, "target").await,
            head: download(&fixture.fetcher, &url, "topic").await,
            fixture,
            repo,
        }
    }

    async fn merge(&self) -> Merged {
        let fetcher = &self.fixture.fetcher;
        let merged = fetcher
            .merge(&self.ancestor, &self.target, &self.head)
            .await
            .unwrap();
        assert_eq!(merged.content.revision, self.head.revision);
        merged
    }

    /// Downloads the result of `git merge`, or returns `None` if it has conflicts.
    async fn merge_with_git(&self) -> Option<Content> {
        let output = self.repo.try_git(&["merge", "--no-edit", "topic"]);
        if !output.status.success() {
            assert!(
                String::from_utf8_lossy(&output.stdout).contains("CONFLICT"),
                "{output:?}"
            );
            return None;
        }
        let server = serve(&self.fixture.root.path().join("repos"), None).await;
        Some(download(&self.fixture.fetcher, &server.url("/r/.git"), "target").await)
    }
}

/// Asserts that the merge has conflicts if Git's has, and equals Git's otherwise. Returns whether it is clean.
async fn compare_with_git(history: History<'_>) -> bool {
    let branches = Branches::new(fixture(), history).await;
    let merged = branches.merge().await;
    let want = branches.merge_with_git().await;
    assert_eq!(merged.conflicts.is_empty(), want.is_some(), "{history:?}");
    if let Some(want) = want {
        assert_eq!(files(&merged.content), files(&want), "{history:?}");
        assert_eq!(merged.content.digest, want.digest, "{history:?}");
    }
    merged.conflicts.is_empty()
}

#[tokio::test(flavor = "multi_thread")]
async fn clean_merges_equal_those_of_git() {
    let linked: &[Edit<'_>] = &[
        Put("d/a", TEXT),
        Put("b", "b\n"),
        Link("l", "d/a"),
        Link("m", "d"),
    ];
    let cases: &[History<'_>] = &[
        // One side has no changes, or both have the same.
        [BASE, &[], &[Put("c", "c")]],
        [BASE, &[Put("c", "c")], &[]],
        [BASE, &[Put("c", "c")], &[Put("c", "c")]],
        // Paths and modes.
        [
            BASE,
            &[Put("c", "c"), Remove("b")],
            &[Put("d/a", FIRST), Remove("b")],
        ],
        [BASE, &[Executable("d/a")], &[Put("d/a", FIRST)]],
        [BASE, &[Remove("d/a")], &[Put("d/new", "new")]],
        [
            &[Put("d/a", "a"), Put("d/b", "b")],
            &[Remove("d/a")],
            &[Remove("d/b")],
        ],
        [BASE, &[Remove("b"), Put("b/c", "c")], &[Put("d/a", FIRST)]],
        // Lines.
        [BASE, &[Put("d/a", FIRST), Executable("d/a")], &[Put("d/a", LAST)]],
        [BASE, &[Put("d/a", FIRST)], &[Put("d/a", "one\n2\n3\n4\n5")]],
        [
            &[Put("a", "1\r\n2\r\n3\r\n")],
            &[Put("a", "2\r\n3\r\n")],
            &[Put("a", "1\r\n2\r\n3\r\n4\r\n")],
        ],
        [
            &[Put("a", "a {\n}\n\nb {\n}\n")],
            &[Put("a", "a {\n}\n\nc {\n}\n\nb {\n}\n")],
            &[Put("a", "a {\n}\n\nb {\n}\n\nd {\n}\n")],
        ],
        // Renames.
        [BASE, &[Rename("d/a", "e/z")], &[Put("d/a", FIRST)]],
        [BASE, &[Put("d/a", FIRST)], &[Rename("d/a", "z"), Executable("z")]],
        [BASE, &[Rename("d/a", "z"), Put("c", "c")], &[Rename("d/a", "z")]],
        [
            &[Put("d/a", TEXT), Put("d/b", TEXT)],
            &[Rename("d", "e")],
            &[Put("d/b", LAST)],
        ],
        // Links are merged as links, and resolved in the result.
        [
            BASE,
            &[Put("d/a", FIRST), Put("d/c", "c")],
            &[Link("l", "d/a"), Link("m", "d")],
        ],
        [linked, &[Put("d/a", FIRST)], &[Remove("l"), Link("l", "b")]],
        [linked, &[Put("d/a", FIRST)], &[Remove("l"), Put("l", TEXT)]],
        [BASE, &[Remove("b")], &[Link("l", "b")]],
        [BASE, &[Link("l", "c")], &[Put("c", "c")]],
        // Omitted entries.
        [BASE, &[Link("d/x", "../../x")], &[Link("d/w", "../../w")]],
        [
            &[Link("x", "../x"), Link("y", "../y")],
            &[Remove("x")],
            &[Remove("y"), Put("c", "c")],
        ],
        [BASE, &[Put("d/y\r", "")], &[Put("d/x\r", "")]],
    ];
    for history in cases {
        assert!(compare_with_git(*history).await, "{history:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_conflict_is_listed_and_takes_the_side_of_the_head() {
    let check = async |history: History<'_>, conflicts: &[&str], want: &[(&str, &str)]| {
        let branches = Branches::new(fixture(), history).await;
        let merged = branches.merge().await;
        assert_eq!(merged.conflicts, conflicts, "{history:?}");
        assert_eq!(files(&merged.content), file_map(want), "{history:?}");
        assert!(branches.merge_with_git().await.is_none(), "{history:?}");
    };
    let base: &[Edit<'_>] = &[Put("a", TEXT)];
    check(
        [base, &[Put("a", FIRST), Put("c", "c")], &[Put("a", SECOND)]],
        &["a"],
        &[("a", SECOND), ("c", "c")],
    )
    .await;
    check([base, &[Put("a", FIRST)], &[Remove("a")]], &["a"], &[]).await;
    check([base, &[Remove("a")], &[Executable("a")]], &["a"], &[("a", TEXT)]).await;
    check([&[], &[Put("c", "1")], &[Put("c", "2")]], &["c"], &[("c", "2")]).await;
    check(
        [&[], &[Put("c", "1")], &[Put("c/d", "2")]],
        &["c"],
        &[("c/d", "2")],
    )
    .await;
    check([&[], &[Put("c/d", "1")], &[Put("c", "2")]], &["c"], &[("c", "2")]).await;
    check(
        [base, &[Link("l", "x")], &[Link("l", "a")]],
        &["l"],
        &[("a", TEXT), ("l", TEXT)],
    )
    .await;
    check([base, &[Rename("a", "x")], &[Remove("a")]], &["x"], &[]).await;
    check(
        [base, &[Rename("a", "x")], &[Rename("a", "y")]],
        &["x", "y"],
        &[("y", TEXT)],
    )
    .await;
    check(
        [&[Put("d/a", TEXT)], &[Rename("d", "e")], &[Put("d/c", "c")]],
        &["d/c"],
        &[("d/c", "c"), ("e/a", TEXT)],
    )
    .await;
    check(
        [base, &[Rename("a", "c/d")], &[Put("c", "2")]],
        &["c"],
        &[("c", "2")],
    )
    .await;
    let [ancestor, target, head] = ["1\n\0\n3\n", "x\n\0\n3\n", "1\n\0\ny\n"];
    check(
        [&[Put("a", ancestor)], &[Put("a", target)], &[Put("a", head)]],
        &["a"],
        &[("a", head)],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn large_files_and_inexact_renames_are_conflicts() {
    for middle in ["\n".repeat(20_000), "x".repeat(4 << 20)] {
        let [ancestor, target, head] =
            [("1", "2"), ("x", "2"), ("1", "y")].map(|(first, last)| format!("{first}\n{middle}\n{last}\n"));
        let branches = Branches::new(
            fixture(),
            [&[Put("a", &ancestor)], &[Put("a", &target)], &[Put("a", &head)]],
        )
        .await;
        assert_eq!(branches.merge().await.conflicts, ["a"]);
    }
    let branches = Branches::new(
        fixture(),
        [BASE, &[Put("d/a", FIRST)], &[Remove("d/a"), Put("z", LAST)]],
    )
    .await;
    assert_eq!(branches.merge().await.conflicts, ["d/a"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_merge_comes_from_the_cache() {
    let history: History<'_> = [
        BASE,
        &[Put("b", "1"), Link("x", "../x")],
        &[Put("b", "2"), Link("l", "b")],
    ];
    let branches = Branches::new(fixture(), history).await;
    let first = branches.merge().await;
    assert_eq!(omitted_entries(&first.content.folder).unwrap(), ["x"]);
    // Computing the merge again would fail without its input.
    fs::remove_dir_all(&branches.target.folder).unwrap();
    let again = branches.merge().await;
    assert_eq!(again.content.digest, first.content.digest);
    assert_eq!(again.conflicts, ["b"]);
    let fetcher = &branches.fixture.fetcher;
    let artifact = fetcher.as_flux_artifact(&again.content, None, &[]).await.unwrap();
    assert_eq!(files(&artifact), file_map(&[("b", "2"), ("d/a", TEXT)]));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_limits_apply_to_the_result() {
    let fixture = fixture_with(Limits {
        files: 3,
        ..Limits::default()
    });
    let branches = Branches::new(
        fixture,
        [
            &[],
            &[Put("a", "a"), Put("b", "b")],
            &[Put("c", "c"), Put("d", "d")],
        ],
    )
    .await;
    let fetcher = &branches.fixture.fetcher;
    let result = fetcher
        .merge(&branches.ancestor, &branches.target, &branches.head)
        .await;
    assert_eq!(result.unwrap_err().kind, FetchErrorKind::Refused);
}

#[tokio::test(flavor = "multi_thread")]
async fn random_merges_equal_those_of_git() {
    const PATHS: [&str; 3] = ["a", "d/b", "d/c"];
    let mut clean = 0;
    for seed in 0..24 {
        let mut random = StdRng::seed_from_u64(seed);
        let texts = [0.0, 0.06, 0.06].map(|rate| PATHS.map(|path| random_text(&mut random, path, rate)));
        let [ancestor, mut target, mut head] = texts.each_ref().map(|texts| {
            let edits = PATHS.into_iter().zip(texts).map(|(path, text)| Put(path, text));
            edits.collect::<Vec<_>>()
        });
        for side in [&mut target, &mut head] {
            let path = PATHS[random.random_range(0..PATHS.len())];
            match random.random_range(0..6) {
                0 => side.push(Remove(path)),
                1 | 2 => side.push(Executable(path)),
                3 => side.push(Link("link", path)),
                _ => {}
            }
        }
        clean += usize::from(compare_with_git([&ancestor, &target, &head]).await);
    }
    assert!(
        (1..24).contains(&clean),
        "the sample must have both outcomes, but {clean} merges are clean"
    );
}

/// Numbered lines, each of which is deleted, replaced or followed by a new one with probability `rate`. No line is
/// repeated, so the diff does not depend on the version of Git.
fn random_text(random: &mut StdRng, path: &str, rate: f64) -> String {
    let mut text = String::new();
    for number in 0..20 {
        let old = format!("{path} {number}\n");
        let new = format!("{path} {number} new {}\n", random.random_range(0..2_u8));
        text.push_str(&match (random.random_bool(rate), random.random_range(0..3_u8)) {
            (false, _) => old,
            (true, 0) => String::new(),
            (true, 1) => new,
            (true, _) => format!("{old}{new}"),
        });
    }
    text
}
