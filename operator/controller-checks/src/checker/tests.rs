//! Sequences of calls. Each call uses a new checker, as after a restart.

use ashlar_api::{PlanRef, Workspace};
use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;
use ashlar_testkit::fake_api::ApiServer;
use k8s_openapi::ByteString;
use serde_json::Value;

use super::*;

const JOBS: &str = "jobs";
const POD: &str = "pods/pod";
const POLICY: &str = "configmaps/policy";
const PLANS: &str = "namespaces/team/plans";

/// Paths without a namespace refer to the namespace for checks.
fn cluster() -> ApiServer {
    ApiServer::new("checks")
}

fn client(cluster: &ApiServer) -> Client {
    Client::new(cluster.clone(), "default")
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap()
}

/// The Secrets that let the Pods of Jobs start.
fn secrets(cluster: &ApiServer) -> Vec<Value> {
    let mut secrets = cluster.list("secrets");
    secrets.retain(|secret| name(secret).starts_with("ashlar-check"));
    secrets
}

/// The Plan objects that contain the output of a check.
fn outputs(cluster: &ApiServer) -> Vec<Value> {
    let mut plans = cluster.list(PLANS);
    plans.retain(|plan| name(plan).starts_with("app"));
    plans
}

fn checker(cluster: &ApiServer) -> JobChecker {
    let settings = Settings {
        namespace: "checks".to_owned(),
        image: "ashlar".to_owned(),
        url: "http://operator.invalid".to_owned(),
        max_concurrent: 1,
        pod: Default::default(),
    };
    JobChecker::new(client(cluster), OperatorKey::new([1; 32]), settings)
}

fn set_policy(cluster: &ApiServer, text: &str) {
    cluster.put(POLICY, json!({"metadata": {}, "data": {"main.rego": text}}));
}

fn diff(cluster: &ApiServer, name: &str) -> Option<PlanRef> {
    let owner = json!({"apiVersion": "v1", "kind": "Workspace", "name": "app", "uid": "u"});
    cluster.put(
        &format!("{PLANS}/{name}"),
        json!({"metadata": {"name": name, "uid": name, "ownerReferences": [owner]}}),
    );
    Some(PlanRef {
        name: name.to_owned(),
        parts: 1,
        checksum: String::new(),
    })
}

async fn request(cluster: &ApiServer, uid: &str) -> CheckRequest {
    set_policy(cluster, "one");
    cluster.put(
        "secrets/token",
        json!({"metadata": {}, "data": {"TOKEN": "aHVudGVyMjI="}}),
    );
    let mut workspace = WorkspaceRef::of(&Workspace::new("app", Default::default()));
    (workspace.namespace, workspace.uid) = ("team".to_owned(), uid.to_owned());
    let scope = CheckScope {
        workspace,
        pull_request: None,
    };
    let store = exports::store(&client(cluster), &checker(cluster).key, &scope);
    store.save("digest", b"{}").await.unwrap();
    let check = json!({
        "image": "tool", "command": ["scan", "$(TOKEN)"],
        "filesFrom": [{"configMapRef": {"name": "policy"}}], "envFrom": [{"secretRef": {"name": "token"}}],
    });
    let rule = json!({"name": "r", "effect": "Deny", "message": "No public buckets.", "check": check});
    CheckRequest {
        scope,
        digest: "digest".to_owned(),
        round: String::new(),
        rules: vec![CheckRule {
            name: "p/r".to_owned(),
            rule: serde_json::from_value(rule).unwrap(),
        }],
        masked: None,
        diff: diff(cluster, "diff-1"),
        recorded: Vec::new(),
    }
}

async fn advance(cluster: &ApiServer, request: &mut CheckRequest) -> CheckResult {
    let results = checker(cluster).advance(request).await.results;
    request.recorded = serde_json::from_value(json!(results)).unwrap();
    request.recorded[0].clone()
}

async fn started() -> (ApiServer, CheckRequest) {
    let cluster = cluster();
    let mut request = request(&cluster, "u").await;
    assert_eq!(advance(&cluster, &mut request).await.phase, CheckPhase::Pending);
    (cluster, request)
}

fn finish(cluster: &ApiServer, code: i32) {
    let mut job = cluster.list(JOBS).remove(0);
    let mut labels = job["spec"]["template"]["metadata"]["labels"].take();
    let job = &job["metadata"];
    labels["batch.kubernetes.io/job-name"] = job["name"].clone();

    let owner = json!({"apiVersion": "batch/v1", "kind": "Job", "name": job["name"], "uid": job["uid"]});
    let container = json!({"name": "check", "state": {"terminated": {"exitCode": code}}});
    let pod = json!({
        "metadata": {"name": "pod", "labels": labels, "ownerReferences": [owner]},
        "status": {"phase": if code == 0 { "Succeeded" } else { "Failed" }, "containerStatuses": [container]},
    });
    cluster.put(POD, pod);
    cluster.set_log(POD, "using hunter22\n");
}

#[tokio::test]
async fn a_job_remains_until_its_result_is_recorded() {
    let (cluster, mut request) = started().await;
    finish(&cluster, 1);
    let lost = advance(&cluster, &mut request.clone()).await;
    assert_eq!(lost.message, "Rule p/r matches: No public buckets.");
    assert_eq!(advance(&cluster, &mut request).await, lost);
    assert_eq!(advance(&cluster, &mut request).await, lost);
    assert!(cluster.list(JOBS).is_empty() && secrets(&cluster).is_empty());
    assert_eq!(outputs(&cluster)[0]["spec"]["text"], "using (sensitive value)\n");
}

#[tokio::test]
async fn the_tool_gets_only_its_snapshot_and_the_plan() {
    let (cluster, _) = started().await;
    let (job, secret) = (cluster.list(JOBS).remove(0), secrets(&cluster).remove(0));
    let pod = &job["spec"]["template"]["spec"];
    assert_eq!(pod["automountServiceAccountToken"], false);
    assert!(!pod["containers"].to_string().contains("ticket") && !job.to_string().contains("hunter22"));
    assert_eq!(
        pod["volumes"][3]["secret"]["items"],
        json!([{"key": "file-0", "path": "files/policy/main.rego"}])
    );
    assert_eq!(secret["data"]["file-0"], "b25l");
    assert_eq!(secret["immutable"], true);
}

#[tokio::test]
async fn a_result_counts_only_for_what_was_checked() {
    let (cluster, mut request) = started().await;
    finish(&cluster, 1);
    advance(&cluster, &mut request).await;
    assert_eq!(
        checker(&cluster).confirm(&request).await.results,
        request.recorded
    );
    let edits: [fn(&mut CheckRequest); 7] = [
        |request| request.recorded[0].phase = CheckPhase::Passed,
        |request| request.digest.push('2'),
        |request| request.round.push('2'),
        |request| request.masked = Some(Default::default()),
        |request| request.scope.workspace.uid.push('2'),
        |request| request.scope.pull_request = Some("pr".to_owned()),
        |request| request.rules[0].rule.check.as_mut().unwrap().image.push('2'),
    ];
    for edit in edits {
        let mut edited = request.clone();
        edit(&mut edited);
        assert_eq!(
            checker(&cluster).confirm(&edited).await.results[0].phase,
            CheckPhase::Pending
        );
    }
    // The second edit restores the name of the first Job, whose Pod still exists.
    for text in ["two", "one"] {
        set_policy(&cluster, text);
        for _ in 0..3 {
            assert_eq!(advance(&cluster, &mut request).await.phase, CheckPhase::Pending);
        }
        assert_eq!((cluster.list(JOBS).len(), outputs(&cluster).len()), (1, 0));
    }
}

#[tokio::test]
async fn a_temporary_failure_to_read_a_file_only_delays() {
    let (cluster, mut request) = started().await;
    finish(&cluster, 0);
    let passed = advance(&cluster, &mut request).await;
    cluster.fail("configmaps", 503);
    assert_eq!(
        checker(&cluster).confirm(&request).await.results[0].phase,
        CheckPhase::Pending
    );
    let delayed = advance(&cluster, &mut request).await;
    assert_eq!(delayed.phase, CheckPhase::Pending);
    assert_eq!(advance(&cluster, &mut request).await, delayed);
    assert_eq!((cluster.list(JOBS).len(), outputs(&cluster).len()), (1, 1));
    cluster.allow_all();
    assert_eq!(advance(&cluster, &mut request.clone()).await, passed);
    assert!(cluster.list(JOBS).is_empty());
    set_policy(&cluster, "two");
    assert_eq!(advance(&cluster, &mut request).await.phase, CheckPhase::Pending);
}

#[tokio::test]
async fn an_oversized_export_is_not_read() {
    let (cluster, request) = started().await;
    for mut secret in cluster.list("namespaces/team/secrets") {
        let Some(field) = secret.pointer_mut("/data/manifest") else {
            continue;
        };
        let bytes: ByteString = serde_json::from_value(field.take()).unwrap();
        let mut stored: Value = serde_json::from_slice(&bytes.0).unwrap();
        stored["manifest"]["chunks"] = json!(vec![stored["manifest"]["chunks"][0].clone(); 200]);
        *field = json!(ByteString(stored.to_string().into_bytes()));
        cluster.put(&format!("namespaces/team/secrets/{}", name(&secret)), secret);
    }
    let store = exports::store(&client(&cluster), &checker(&cluster).key, &request.scope);
    assert!(format_errors(&store.load("digest").await.unwrap_err()).contains("exceeds 64 MiB"));
    assert_eq!(store.load_compressed_if_intact("digest").await.unwrap(), None);
}

#[tokio::test]
async fn an_interrupted_start_is_completed() {
    let (cluster, mut request) = started().await;
    cluster.remove(&format!("secrets/{}", name(&secrets(&cluster)[0])));
    advance(&cluster, &mut request).await;
    assert_eq!(secrets(&cluster).len(), 1);
}

#[tokio::test]
async fn replicas_share_the_limit() {
    let cluster = cluster();
    let (mut one, mut two) = (request(&cluster, "1").await, request(&cluster, "2").await);
    while secrets(&cluster).is_empty() {
        let (first, second) = tokio::join!(advance(&cluster, &mut one), advance(&cluster, &mut two));
        assert_eq!([first.phase, second.phase], [CheckPhase::Pending; 2]);
    }
    assert_eq!((cluster.list(JOBS).len(), secrets(&cluster).len()), (1, 1));
    finish(&cluster, 0);
    tokio::join!(advance(&cluster, &mut one), advance(&cluster, &mut two));
    assert_eq!(secrets(&cluster).len(), 2);
}

#[tokio::test]
async fn failed_requests_neither_pass_a_check_nor_change_its_verdict() {
    let namespace = ["configmaps", "secrets", "jobs", "pods"];
    for (paths, code, phase, text) in [
        (
            &namespace[..],
            403,
            CheckPhase::Inconclusive,
            "namespace checks exists",
        ),
        (&[JOBS], 403, CheckPhase::Inconclusive, "namespace checks exists"),
        (&["pods"], 500, CheckPhase::Pending, "is being checked"),
        (
            &["pods/pod/log"],
            500,
            CheckPhase::Passed,
            "output is unavailable",
        ),
        (&[PLANS], 403, CheckPhase::Passed, "output is unavailable"),
    ] {
        let (cluster, mut request) = started().await;
        finish(&cluster, 0);
        for path in paths {
            cluster.fail(path, code);
        }
        let result = advance(&cluster, &mut request).await;
        assert!(
            result.phase == phase && result.message.contains(text),
            "{paths:?}: {result:?}"
        );
    }
}

#[tokio::test]
async fn a_missing_file_is_inconclusive_until_it_is_created() {
    let (cluster, mut request) = started().await;
    cluster.remove(POLICY);
    let result = advance(&cluster, &mut request).await;
    assert!(result.message.contains("ConfigMap \"checks/policy\" not found"));
    assert_eq!(checker(&cluster).confirm(&request).await.results, [result]);
    set_policy(&cluster, "two");
    assert_eq!(advance(&cluster, &mut request).await.phase, CheckPhase::Pending);
}

#[tokio::test]
async fn output_follows_the_diff_and_outlasts_the_export() {
    let (cluster, mut request) = started().await;
    finish(&cluster, 0);
    advance(&cluster, &mut request).await;
    let owners = || {
        let owners = outputs(&cluster)[0]["metadata"]["ownerReferences"].clone();
        json!([owners[0]["name"], owners[1]["name"]])
    };
    request.diff = diff(&cluster, "diff-2");
    advance(&cluster, &mut request).await;
    assert_eq!(owners(), json!(["diff-2", "app"]));
    checker(&cluster).release(&request.scope, "digest").await;
    assert_eq!(owners(), json!(["diff-2", null]));
    request.round.push('2');
    assert!(checker(&cluster).advance(&request).await.is_export_missing);
}

#[tokio::test]
async fn a_released_output_is_replaced_only_by_another_of_the_same_diff() {
    for (next_diff, expected) in [("diff-1", 1), ("diff-2", 2)] {
        let (cluster, mut first) = started().await;
        finish(&cluster, 1);
        advance(&cluster, &mut first).await;
        checker(&cluster).release(&first.scope, "digest").await;
        let mut next = request(&cluster, "u").await;
        next.round.push('2');
        next.diff = diff(&cluster, next_diff);
        advance(&cluster, &mut next).await;
        finish(&cluster, 1);
        cluster.set_log(POD, "another finding\n");
        assert!(advance(&cluster, &mut next).await.output.is_some());
        assert_eq!(outputs(&cluster).len(), expected);
    }
}

#[tokio::test]
async fn a_failure_without_a_diff_explains_why_it_has_no_output() {
    for code in [0, 1, 2] {
        let (cluster, mut request) = started().await;
        request.diff = None;
        finish(&cluster, code);
        let result = advance(&cluster, &mut request).await;
        assert_eq!(result.message.ends_with(NO_DIFF), code != 0);
        assert_eq!(advance(&cluster, &mut request).await, result);
    }
}

#[tokio::test]
async fn the_export_of_a_preview_is_deleted_once_its_verdict_is_recorded() {
    for (code, is_kept) in [(0, false), (1, false), (2, true)] {
        let cluster = cluster();
        let mut request = request(&cluster, "u").await;
        request.scope.pull_request = Some("pr".to_owned());
        let store = exports::store(&client(&cluster), &checker(&cluster).key, &request.scope);
        store.save("digest", b"{}").await.unwrap();
        advance(&cluster, &mut request).await;
        finish(&cluster, code);
        for expected in [true, is_kept] {
            advance(&cluster, &mut request).await;
            assert_eq!(store.contains("digest").await.unwrap(), expected);
        }
    }
}

/// A request whose recorded result is backing off after a missing export, which has since returned.
async fn export_is_back() -> (ApiServer, CheckRequest) {
    let cluster = cluster();
    let mut request = request(&cluster, "u").await;
    let store = exports::store(&client(&cluster), &checker(&cluster).key, &request.scope);
    store.remove("digest").await.unwrap();
    let missing = advance(&cluster, &mut request).await;
    assert!(missing.phase == CheckPhase::Inconclusive && missing.retry_at.is_some());
    assert_eq!(checker(&cluster).confirm(&request).await.results, [missing]);
    store.save("digest", b"{}").await.unwrap();
    (cluster, request)
}

#[tokio::test]
async fn a_returned_export_ends_the_backoff_whatever_the_message() {
    let released = "Rule p/r is inconclusive: the plan that its check reads is no longer stored. A new plan resolves this.";
    for (message, keeps_seal_purpose, jobs) in [
        ("Reworded.", true, 1),
        (released, false, 1),
        ("Crashed.", false, 0),
    ] {
        let (cluster, mut request) = export_is_back().await;
        let checker = checker(&cluster);
        let snapshot = checker.snapshot(&request.rules[0], Read::Live).await.ok();
        let identity = checker
            .signer
            .identity(&request, &request.rules[0], snapshot.as_ref());

        let mut state = identity.verify(&request.recorded[0]).unwrap();
        state.result.message = message.to_owned();
        state.awaits_export &= keeps_seal_purpose;
        request.recorded = vec![identity.seal(state)];

        assert_eq!(advance(&cluster, &mut request).await.attempts, 1, "{message}");
        assert_eq!(cluster.list(JOBS).len(), jobs, "{message}");
    }
}

/// Two Jobs without Secrets for one slot, as two replicas create them at the same time. The first has the earlier claim.
async fn contested_claims(age: jiff::SignedDuration) -> (ApiServer, [CheckRequest; 2]) {
    let cluster = cluster();
    let mut requests = [request(&cluster, "1").await, request(&cluster, "2").await];
    let mut jobs = Vec::new();
    for request in &mut requests {
        advance(&cluster, request).await;
        let job = cluster.list(JOBS).remove(0);
        cluster.remove(&format!("{JOBS}/{}", name(&job)));
        cluster.remove(&format!("secrets/{}", name(&job)));
        jobs.push(job);
    }

    let mut created = ashlar_clock::now() - age;
    for mut job in jobs {
        job["metadata"]["creationTimestamp"] = json!(created);
        cluster.put(&format!("{JOBS}/{}", name(&job)), job);
        created += jiff::SignedDuration::from_secs(1);
    }
    (cluster, requests)
}

fn jobs_and_secrets(cluster: &ApiServer) -> (usize, usize) {
    (cluster.list(JOBS).len(), secrets(cluster).len())
}

#[tokio::test]
async fn the_earlier_claim_starts_only_after_the_later_one_has_withdrawn() {
    // A creation time in the future keeps the claim from expiring on a busy machine.
    let (cluster, [mut earlier, mut later]) = contested_claims(jiff::SignedDuration::from_hours(-1)).await;
    advance(&cluster, &mut earlier).await;
    assert_eq!(jobs_and_secrets(&cluster), (2, 0));
    advance(&cluster, &mut later).await;
    assert_eq!(jobs_and_secrets(&cluster), (1, 0));
    advance(&cluster, &mut earlier).await;
    advance(&cluster, &mut later).await;
    assert_eq!(jobs_and_secrets(&cluster), (1, 1));
}

#[tokio::test]
async fn a_claim_withdraws_if_its_rival_stays() {
    let (cluster, [mut earlier, _]) = contested_claims(jiff::SignedDuration::from_secs(6)).await;
    assert_eq!(advance(&cluster, &mut earlier).await.phase, CheckPhase::Pending);
    assert_eq!(jobs_and_secrets(&cluster), (1, 0));
}
