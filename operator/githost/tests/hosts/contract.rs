//! The behaviour of [`Host`] that is the same on every host. The checks share one repository, because Gitea starts slowly.

use std::fs;

use anyhow::{Context, Result};
use ashlar_api::PullRequestState;
use ashlar_githost::{CommitStatus, Host, HostErrorKind, Request, Restoration, StatusState};
use ashlar_sources::{Credentials, Fetcher, GitSource, Limits, Reference};
use ashlar_testkit::git_hosts::{
    self, BOT, DEFAULT_BRANCH, GitHost, Gitea, MergeMethod, NewPullRequest, OUTSIDER, PipelineKind, Provider,
    Push, Status, Verdict,
};
use ashlar_testkit::tools::Group;

use crate::{CONTEXT, MARKER, connect, connect_with, egress, open, tool, webhooks, with_stand_in};

#[tokio::test(flavor = "multi_thread")]
async fn github() -> Result<()> {
    with_stand_in(Provider::GitHub, async |host| check_all(host).await).await
}

#[tokio::test(flavor = "multi_thread")]
async fn gitlab() -> Result<()> {
    with_stand_in(Provider::GitLab, async |host| check_all(host).await).await
}

#[tokio::test(flavor = "multi_thread")]
async fn gitea() -> Result<()> {
    match tool(Group::Gitea, "ASHLAR_GITEA")? {
        Some(program) => check_all(&Gitea::start(&program)?).await,
        None => Ok(()),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_status_gates_the_current_pipeline_on_gitlab() -> Result<()> {
    with_stand_in(Provider::GitLab, async |host| {
        let (client, pull) = (connect(host)?, open(host, "change")?);
        host.require_successful_pipelines();
        let denial = CommitStatus::new(CONTEXT, StatusState::Failure, "Denied");
        for kind in [
            PipelineKind::Branch,
            PipelineKind::Branch,
            PipelineKind::MergedResults,
        ] {
            host.run_pipeline(pull.id, kind)?;
            let target = client.status_target(pull.number, &pull.head).await?;
            assert_eq!(target.commit == pull.head, kind == PipelineKind::Branch);
            assert!(client.statuses(&target, CONTEXT).await?.is_empty() && host.pipeline_succeeds(pull.id)?);
            client.set_status_at(&target, &denial).await?;
            assert_eq!(
                client.statuses(&target, CONTEXT).await?[CONTEXT],
                StatusState::Failure
            );
            assert!(!host.merge(pull.id, MergeMethod::Squash)?);
        }

        // The result for one head must not reach the pipeline of the next.
        host.commit("change", DEFAULT_BRANCH, &[("later.tf", Some(""))])?;
        host.run_pipeline(pull.id, PipelineKind::MergedResults)?;
        let target = client.status_target(pull.number, &pull.head).await?;
        assert_eq!((target.commit, target.pipeline), (pull.head, None));
        Ok(())
    })
    .await
}

async fn check_all(host: &dyn GitHost) -> Result<()> {
    let client = connect(host)?;
    authentication(host, &client).await.context("authentication")?;
    life_cycle(host, &client).await.context("life cycle")?;
    drafts_and_forks(host, &client)
        .await
        .context("drafts and forks")?;
    history(host, &client).await.context("history")?;
    restorations(host, &client).await.context("restorations")?;
    comments(host, &client).await.context("comments")?;
    reviews(host, &client).await.context("reviews")?;
    statuses(host, &client).await.context("statuses")?;
    webhooks::check(host).context("webhooks")
}

async fn read(client: &Host, number: i64) -> Result<Request> {
    client
        .request(number)
        .await?
        .context("the pull request was not found")
}

async fn authentication(host: &dyn GitHost, client: &Host) -> Result<()> {
    let earlier = host.api_requests()?.len();
    assert_eq!(client.default_branch().await?, DEFAULT_BRANCH);
    let requests = host.api_requests()?.split_off(earlier);
    assert_eq!(requests.len(), 1, "{requests:?}");
    assert_eq!(
        (requests[0].method.as_str(), requests[0].status),
        ("GET", Some(200))
    );

    let result = connect_with(host, "not-a-valid-token")?.default_branch().await;
    let error = result.err().context("an invalid token was accepted")?;
    assert_eq!(error.kind, HostErrorKind::Rejected, "{error}");
    assert!(!error.message.contains("not-a-valid-token"), "{error}");
    Ok(())
}

async fn life_cycle(host: &dyn GitHost, client: &Host) -> Result<()> {
    assert!(client.open_requests().await?.is_empty());
    assert_eq!(client.request(999).await?, None);

    let pull = open(host, "cycle")?;
    let listed = client.open_requests().await?;
    assert_eq!(listed.len(), 1);
    for request in [&listed[0], &read(client, pull.number).await?] {
        assert_eq!(
            (request.number, request.state),
            (pull.number, PullRequestState::Open)
        );
        assert_eq!(
            (request.title.as_str(), request.target_branch.as_str()),
            ("cycle", DEFAULT_BRANCH)
        );
        assert_eq!((&request.head_commit, &request.merge_commit), (&pull.head, &None));
        assert_eq!(request.author.name, "alice");
        assert_eq!(u64::try_from(request.author.id)?, host.user("alice")?.id);
        assert!(
            request.url.starts_with(&host.url()) && !request.draft && !request.fork,
            "{request:?}"
        );
    }

    host.close(pull.id)?;
    assert_eq!(read(client, pull.number).await?.state, PullRequestState::Closed);
    assert!(client.open_requests().await?.is_empty());
    assert!(!host.merge(pull.id, MergeMethod::Squash)?);
    assert_eq!(client.reopened_at(pull.number).await?, None);
    host.reopen(pull.id)?;
    let reopened_at = client.reopened_at(pull.number).await?;
    assert!(reopened_at.is_some());
    assert_eq!(read(client, pull.number).await?.state, PullRequestState::Open);

    let head = host.commit(
        "cycle",
        DEFAULT_BRANCH,
        &[("second.tf", Some("")), ("cycle.tf", None)],
    )?;
    assert_eq!(read(client, pull.number).await?.head_commit, head);
    assert!(host.merge(pull.id, MergeMethod::Squash)?);
    let merge_commit = host.head(DEFAULT_BRANCH)?;
    assert_eq!(
        files(host, client, Reference::Head).await?,
        ["README.md", "second.tf"]
    );
    assert!(!client.contains(DEFAULT_BRANCH, &head).await?);

    // A later push to the branch does not change what was merged.
    host.commit("cycle", DEFAULT_BRANCH, &[("late.tf", Some(""))])?;
    let merged = read(client, pull.number).await?;
    assert_eq!(merged.state, PullRequestState::Merged);
    assert_eq!(client.reopened_at(pull.number).await?, reopened_at);
    assert_eq!(
        client.branch_commit(DEFAULT_BRANCH).await?.as_ref(),
        Some(&merge_commit)
    );
    assert_eq!(client.branch_commit("missing").await?, None);
    host.close(open(host, "abandoned")?.id)?;
    assert!(client.closed_requests("cycle", 1).await?.0.is_empty());
    let (later, has_more) = client.closed_requests(DEFAULT_BRANCH, 2).await?;
    assert!(later.is_empty() && !has_more, "{later:?}");
    let (mut listed, has_more) = client.closed_requests(DEFAULT_BRANCH, 1).await?;
    assert!(!has_more);
    listed.retain(|request| request.state == PullRequestState::Merged);
    assert_eq!(listed.len(), 1, "{listed:?}");
    assert_eq!(
        (listed[0].number, &listed[0].head_commit, &listed[0].merge_commit),
        (pull.number, &head, &merged.merge_commit)
    );
    assert!(listed[0].merged_at >= reopened_at && listed[0].updated_at >= reopened_at);
    assert_eq!(
        (merged.head_commit, merged.merge_commit),
        (head, Some(merge_commit))
    );
    Ok(())
}

/// Fetches with the client's credentials for Git, and returns the sorted file names.
async fn files(host: &dyn GitHost, client: &Host, reference: Reference) -> Result<Vec<String>> {
    let cache = tempfile::tempdir()?;
    let fetcher = Fetcher::new(cache.path().join("cache"), Limits::default(), egress()?)?;
    let source = GitSource::new(host.url(), reference);
    assert!(
        fetcher.git(&source, &Credentials::default()).await.is_err(),
        "the repository is public"
    );
    let content = fetcher
        .git(&source, &Credentials::from_secret(&client.git_secret())?)
        .await?;
    let mut names = Vec::new();
    for entry in fs::read_dir(&content.folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}

async fn drafts_and_forks(host: &dyn GitHost, client: &Host) -> Result<()> {
    host.commit("draft", DEFAULT_BRANCH, &[("draft.tf", Some(""))])?;
    let draft = host.open_pull_request(&NewPullRequest {
        draft: true,
        ..NewPullRequest::new("draft")
    })?;
    assert!(read(client, draft.try_into()?).await?.draft);
    assert!(!host.merge(draft, MergeMethod::Squash)?);

    let head = host.push(&Push {
        to_fork: true,
        ..Push::new("patch", &[("fork.tf", Some(""))])
    })?;
    let number = host.open_pull_request(&NewPullRequest::fork("patch"))?;
    let request = read(client, number.try_into()?).await?;
    assert!(
        request.fork && request.author.name == OUTSIDER && request.head_commit == head,
        "{request:?}"
    );
    assert_eq!(client.merge_base(&request).await?, host.head(DEFAULT_BRANCH)?);

    // The commit is on no branch of the repository.
    let names = files(host, client, Reference::Commit(head.clone())).await?;
    assert!(names.iter().any(|name| name == "fork.tf"), "{names:?}");
    client
        .set_status(
            &head,
            &CommitStatus::new(CONTEXT, StatusState::Pending, "Waiting"),
        )
        .await?;
    assert_eq!(client.status(&head, CONTEXT).await?, Some(StatusState::Pending));
    Ok(())
}

async fn history(host: &dyn GitHost, client: &Host) -> Result<()> {
    let start = host.head(DEFAULT_BRANCH)?;
    let (pull, conflicting) = (open(host, "topic")?, open(host, "conflict")?);
    let later = host.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &[("conflict.tf", Some("other"))])?;
    assert_eq!(client.merge_base(&read(client, pull.number).await?).await?, start);
    let unknown = "1".repeat(40);
    for (revision, commit, expected) in [
        (DEFAULT_BRANCH, &start, true),
        (DEFAULT_BRANCH, &later, true),
        (later.as_str(), &start, true),
        (start.as_str(), &later, false),
        (DEFAULT_BRANCH, &pull.head, false),
        (DEFAULT_BRANCH, &unknown, false),
        ("no/such-branch", &start, false),
    ] {
        assert_eq!(
            client.contains(revision, commit).await?,
            expected,
            "{revision} {commit}"
        );
    }
    assert!(!host.merge(conflicting.id, MergeMethod::MergeCommit)?);
    assert!(host.merge(pull.id, MergeMethod::MergeCommit)?);
    assert!(client.contains(DEFAULT_BRANCH, &pull.head).await?);
    Ok(())
}

async fn restorations(host: &dyn GitHost, client: &Host) -> Result<()> {
    const ADDED: &str = "stack/added.tf";
    const DELETED: &str = "stack/deleted.tf";
    let commit =
        |path: &str, text: Option<&str>| host.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &[(path, text)]);
    let before = commit(DELETED, Some("old"))?;
    host.commit(
        "restored",
        DEFAULT_BRANCH,
        &[(ADDED, Some("new")), (DELETED, None)],
    )?;
    let id = host.open_pull_request(&NewPullRequest::new("restored"))?;
    assert!(host.merge(id, MergeMethod::Squash)?);
    let (number, merge) = (i64::try_from(id)?, host.head(DEFAULT_BRANCH)?);
    for (step, (revision, expected)) in [
        (before, Restoration::Unknown),
        (merge.clone(), Restoration::No),
        (commit("unrelated.tf", Some(""))?, Restoration::No),
        (commit(DELETED, Some("old"))?, Restoration::No),
        (commit(DELETED, None)?, Restoration::Yes),
    ]
    .into_iter()
    .enumerate()
    {
        assert_eq!(
            client.restoration(number, &merge, &revision).await?,
            expected,
            "step {step}"
        );
    }

    // The last file is not on the first page of the pull request's files.
    const LAST: &str = "many/small/last.tf";
    let mut paths = Vec::from_iter((0..110).map(|index| format!("many/large/{index}.tf")));
    paths.push(LAST.to_owned());
    let files = Vec::from_iter(paths.iter().map(|path| (path.as_str(), Some("text"))));
    host.commit("many", DEFAULT_BRANCH, &files)?;
    let id = host.open_pull_request(&NewPullRequest::new("many"))?;
    assert!(host.merge(id, MergeMethod::Squash)?);
    let (number, merge) = (i64::try_from(id)?, host.head(DEFAULT_BRANCH)?);
    for (path, text, expected) in [
        ("unrelated.tf", "first", Restoration::No),
        ("unrelated.tf", "second", Restoration::No),
        (LAST, "changed", Restoration::No),
        (LAST, "text", Restoration::Yes),
        ("many/large/0.tf", "changed", Restoration::Unknown),
    ] {
        let revision = commit(path, Some(text))?;
        let found = client.restoration(number, &merge, &revision).await?;
        assert_eq!(found, expected, "{path} {text}");
    }
    Ok(())
}

async fn comments(host: &dyn GitHost, client: &Host) -> Result<()> {
    let pull = open(host, "comments")?;
    let text = |body: &str| format!("{MARKER}\n{body}");
    host.add_comment(pull.id, "bob", &text("An imitation"))?;
    assert!(client.find_comment(pull.number, MARKER).await?.is_none());

    let id = client.create_comment(pull.number, &text("First ✓")).await?.id;
    let found = client.find_comment(pull.number, MARKER).await?;
    assert_eq!(
        found.map(|comment| (comment.id, comment.text)),
        Some((id, text("First ✓")))
    );

    let long = text(&"x".repeat(60_000));
    assert!(client.edit_comment(pull.number, id, &long).await?.is_some());
    let stored = host.comments(pull.id)?;
    assert_eq!(stored.len(), 2);
    assert!(
        stored[1].author == BOT && stored[1].text == long && stored[1].edits.is_none_or(|edits| edits == 1)
    );

    // The time of an edit decides which reviews count, so it must advance even if the text is the same.
    let before = jiff::Timestamp::now();
    tokio::time::sleep(std::time::Duration::from_millis(1100)).await;
    let repeated = client.edit_comment(pull.number, id, &long).await?;
    assert!(repeated.is_some_and(|comment| comment.updated_at > before));

    host.edit_comment(id.try_into()?, "bob", &text("Altered"))?;
    let altered = client.comment(pull.number, id).await?;
    assert_eq!(altered.map(|comment| comment.text), Some(text("Altered")));

    host.delete_comment(id.try_into()?, "bob")?;
    assert!(client.comment(pull.number, id).await?.is_none());
    assert!(
        client
            .edit_comment(pull.number, id, &text("Second"))
            .await?
            .is_none()
    );
    Ok(())
}

async fn reviews(host: &dyn GitHost, client: &Host) -> Result<()> {
    let pull = open(host, "reviews")?;
    let decisions = async || -> Result<Vec<String>> {
        let reviews = client.reviews(pull.number).await?;
        Ok(reviews
            .iter()
            .map(|review| format!("{} {}", review.user.name, review.approved))
            .collect())
    };
    assert!(decisions().await?.is_empty());
    let approval = host.review(pull.id, "bob", Verdict::Approve)?;
    host.review(pull.id, "carol", Verdict::Approve)?;
    host.review(pull.id, "carol", Verdict::RequestChanges)?;
    assert_eq!(decisions().await?, ["bob true", "carol false"]);

    // A review still names the commit that it was submitted for. GitLab names none.
    host.commit("reviews", DEFAULT_BRANCH, &[("unreviewed.tf", Some(""))])?;
    let review = client.reviews(pull.number).await?.remove(0);
    assert_eq!(u64::try_from(review.user.id)?, host.user("bob")?.id);
    assert_eq!(
        review.commit.as_ref(),
        (host.provider() != Provider::GitLab).then_some(&pull.head)
    );
    assert!(review.submitted_at.is_some());

    host.dismiss_review(pull.id, approval)?;
    assert_eq!(decisions().await?, ["carol false"]);
    Ok(())
}

async fn statuses(host: &dyn GitHost, client: &Host) -> Result<()> {
    let pull = open(host, "statuses")?;
    host.protect(DEFAULT_BRANCH, CONTEXT)?;
    let success = Status {
        target_url: None,
        state: git_hosts::StatusState::Success,
        description: "Passed".to_owned(),
    };
    host.post_status(&pull.head, "other", "bob", &success)?;
    assert_eq!(client.status(&pull.head, CONTEXT).await?, None);

    // GitLab rejects the second state. The description exceeds the limits of GitHub and GitLab.
    for state in [StatusState::Pending, StatusState::Pending, StatusState::Failure] {
        client
            .set_status(&pull.head, &CommitStatus::new(CONTEXT, state, "ä".repeat(300)))
            .await?;
        assert_eq!(client.status(&pull.head, CONTEXT).await?, Some(state));
        assert!(!host.merge(pull.id, MergeMethod::Squash)?);
    }

    host.post_status(&pull.head, CONTEXT, "bob", &success)?;
    assert_eq!(
        client.status(&pull.head, CONTEXT).await?,
        Some(StatusState::Success)
    );
    client
        .set_status(
            &pull.head,
            &CommitStatus::new(CONTEXT, StatusState::Failure, "Denied"),
        )
        .await?;
    assert!(!host.merge(pull.id, MergeMethod::Squash)?);

    client
        .set_status(
            &pull.head,
            &CommitStatus::new(CONTEXT, StatusState::Success, "Passed"),
        )
        .await?;
    assert_eq!(host.status(&pull.head, CONTEXT)?, Some(success));

    let target = client.status_target(pull.number, &pull.head).await?;
    let longer = CommitStatus::new(format!("{CONTEXT}/main"), StatusState::Success, "Passed");
    client.set_status_at(&target, &longer).await?;
    assert_eq!(
        Vec::from_iter(client.statuses(&target, CONTEXT).await?),
        [CONTEXT.to_owned(), longer.context].map(|context| (context, StatusState::Success))
    );
    assert!(host.merge(pull.id, MergeMethod::Squash)?);
    Ok(())
}
