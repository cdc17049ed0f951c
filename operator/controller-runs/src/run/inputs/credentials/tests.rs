use std::{
    sync::atomic::{AtomicUsize, Ordering},
    time::Duration,
};

use ashlar_controller_model::settings::inputs::{ProviderInputs, Setting};
use axum::{Router, http::StatusCode};

use super::{token::RENEWAL_RETRY, *};

#[tokio::test]
async fn only_a_kubeconfig_that_was_not_requested_is_marked_as_a_default() {
    let base = tempfile::tempdir().unwrap();
    let store = CredentialStore {
        base: base.path().to_owned(),
        cluster: Json::Null,
        tokens: TokenSource::Requested,
        owner: None,
    };
    let client = Client::new(Router::new().fallback(|| async { "" }), "team");
    let workspace = WorkspaceRef::of(&ashlar_api::Workspace::new("app", Default::default()));
    let mut inputs = RunInputs::default();
    inputs.files.push(FileRequest {
        name: ".kubeconfig".to_owned(),
        env: Some("KUBE_CONFIG_PATH".to_owned()),
        content: FileContent::Kubeconfig {
            token_file: ".token".to_owned(),
        },
    });
    let env = store
        .write(&client, &workspace, None, &inputs)
        .await
        .unwrap()
        .env(&inputs);
    assert_eq!(env[1], (OsString::from(DEFAULT_KUBECONFIG), env[0].1.clone()));

    let requested = Setting::Value("true".to_owned());
    inputs
        .settings
        .insert("providers.kubeconfig".to_owned(), requested);
    let explicit = store
        .write(&client, &workspace, None, &inputs)
        .await
        .unwrap()
        .env(&inputs);
    assert_eq!(explicit, env[..1]);
}

/// A token in `directory`, and three files that contain its path.
fn token_references(directory: &Path, token: &str) -> Vec<FileRequest> {
    let text = json!({"file": directory.join("token")}).to_string();
    let file = |name: &str, content| FileRequest {
        name: name.to_owned(),
        env: None,
        content,
    };
    vec![
        file("token", FileContent::Secret(token.to_owned())),
        file("public", FileContent::Public(text.clone())),
        file("secret", FileContent::Secret(text)),
        file(
            "portable",
            FileContent::Public(json!({"file": "@CREDENTIALS_DIR@/token"}).to_string()),
        ),
    ]
}

fn check_token_references(directory: &Path, token: &str) {
    let read = |name: &str| fs::read_to_string(directory.join(name)).unwrap();
    let expected = json!({"file": directory.join("token")}).to_string();
    assert_eq!(read("token"), token);
    assert_eq!(read("public"), expected);
    assert_eq!(read("portable"), expected);
    assert!(read("secret").contains("/team/"), "a Secret was rewritten");
}

#[tokio::test]
async fn the_path_of_a_credential_file_is_also_valid_in_a_preview() {
    let base = tempfile::tempdir().unwrap();
    let store = CredentialStore {
        base: base.path().to_owned(),
        cluster: Json::Null,
        tokens: TokenSource::Requested,
        owner: None,
    };
    let client = Client::new(Router::new().fallback(|| async { "" }), "team");
    let mut workspace = WorkspaceRef::of(&ashlar_api::Workspace::new("app", Default::default()));
    workspace.namespace = "team".to_owned();
    let files = token_references(&store.path("team/.providers/app/example.com/a/b"), "private");
    let providers = vec![ProviderInputs {
        provider: "example.com/a/b".to_owned(),
        env: Vec::new(),
        files,
    }];
    let files = token_references(&store.path("team/app"), "common");
    let inputs = RunInputs {
        files,
        providers,
        ..RunInputs::default()
    };
    let preview = PreviewInfo {
        name: "infra-1".to_owned(),
        uid: "uid".to_owned(),
        kind: 1.into(),
        workspace_account: None,
        is_untrusted: false,
        submission_expires_at: None,
    };
    for written in [
        store.write(&client, &workspace, None, &inputs).await,
        store.write(&client, &workspace, Some(&preview), &inputs).await,
    ] {
        let credentials = written.unwrap();
        check_token_references(&credentials.directories[0], "common");
        let private = credentials.providers.values().next().unwrap();
        check_token_references(&private.directory, "private");
        let other = store.path("team/app-2/token").display().to_string();
        assert_eq!(credentials.relocation.apply(&other, base.path()), other);
    }
}

#[test]
fn short_credentials_in_a_file_are_redacted_but_other_settings_are_not() {
    let file = "region = eu-west-1\nPassword = hunter2\n\"token\": \"abc123\",\nurl = https://bot:s3cret@example.com/";
    let mut redactor = Redactor::default();
    add_secret_file(&mut redactor, file);
    assert_eq!(
        redactor.redact("eu-west-1 hunter2 abc123 s3cret"),
        "eu-west-1 (sensitive value) (sensitive value) (sensitive value)"
    );
}

#[tokio::test(start_paused = true)]
async fn tokens_are_renewed_redacted_and_removed() {
    let requests = Arc::new(AtomicUsize::new(0));
    let issue = move || async move {
        let number = requests.fetch_add(1, Ordering::Relaxed);
        let status =
            json!({"token": format!("token-{number}"), "expirationTimestamp": "2020-01-01T00:00:00Z"});
        let code = if number == 1 {
            StatusCode::BAD_REQUEST
        } else {
            StatusCode::OK
        };
        (code, json!({"status": status}).to_string())
    };
    let client = Client::new(Router::new().fallback(issue), "team");
    let base = tempfile::tempdir().unwrap();
    let store = CredentialStore {
        base: base.path().to_owned(),
        cluster: Json::Null,
        tokens: TokenSource::Requested,
        owner: None,
    };
    let mut workspace = WorkspaceRef::of(&ashlar_api::Workspace::new("app", Default::default()));
    workspace.namespace = "team".to_owned();
    let content = FileContent::Token {
        account: "a".to_owned(),
        settings: ashlar_api::ServiceAccountToken {
            env: Some("JWT".to_owned()),
            ..Default::default()
        },
    };
    let files = vec![FileRequest {
        name: "token".to_owned(),
        env: None,
        content,
    }];
    let credentials = store
        .write(
            &client,
            &workspace,
            None,
            &RunInputs {
                files,
                ..RunInputs::default()
            },
        )
        .await
        .unwrap();

    let inputs = RunInputs::default();
    assert_eq!(credentials.env(&inputs), [("JWT".into(), "token-0".into())]);
    assert_eq!(credentials.public_env(&inputs), [""; 0]);
    let permissions = fs::metadata(base.path().join("team/app/token"))
        .unwrap()
        .permissions();
    assert_eq!(
        std::os::unix::fs::PermissionsExt::mode(&permissions) & 0o777,
        0o600
    );

    let read = || fs::read_to_string(base.path().join("team/app/token")).ok();
    // The first renewal fails, and leaves the previous token in place.
    for expected in ["token-0", "token-0", "token-2"] {
        assert_eq!(read().unwrap(), expected);
        tokio::time::sleep(RENEWAL_RETRY + Duration::from_secs(1)).await;
    }
    assert_eq!(
        (credentials.files().unwrap().redact)("token-0 token-2"),
        "(sensitive value) (sensitive value)"
    );
    drop(credentials);
    tokio::time::sleep(RENEWAL_RETRY * 2).await;
    assert_eq!(read(), None);
}
