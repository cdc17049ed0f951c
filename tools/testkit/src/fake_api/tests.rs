//! The server's responses to requests.

use serde_json::json;

use super::*;

const APP: &str = "workspaces/app";

/// Sends a request to the namespace `team`. `line` is the method and the rest of the path.
fn send(api: &ApiServer, line: &str, body: Value) -> (u16, Value) {
    let (method, path) = line.split_once(' ').unwrap();
    send_to(
        api,
        method,
        &format!("/apis/example.com/v1/namespaces/team/{path}"),
        body,
    )
}

fn send_to(api: &ApiServer, method: &str, url: &str, body: Value) -> (u16, Value) {
    let request = http::Request::builder()
        .method(method)
        .uri(url)
        .header("content-type", "application/merge-patch+json");
    let (head, ()) = request.body(()).unwrap().into_parts();

    let response = api.respond(&head, body.to_string().as_bytes());
    (
        response.status().as_u16(),
        serde_json::from_str(response.body()).unwrap(),
    )
}

fn code(api: &ApiServer, line: &str, body: Value) -> u16 {
    send(api, line, body).0
}

/// Returns a server with the Workspace `app`, and that object.
fn with_app() -> (ApiServer, Value) {
    let api = ApiServer::new("team");
    let object = json!({"metadata": {"name": "app"}, "spec": {"size": 1}, "status": {"phase": "Forged"}});
    let (code, created) = send(&api, "POST workspaces", object);
    assert_eq!(code, 201);
    (api, created)
}

fn names(list: &Value) -> Vec<&str> {
    let items = list["items"].as_array().unwrap().iter();
    items
        .map(|item| item["metadata"]["name"].as_str().unwrap())
        .collect()
}

#[test]
fn a_name_is_created_once_and_a_dry_run_stores_nothing() {
    let (api, created) = with_app();
    assert!(created["metadata"]["uid"].is_string());
    assert!(created["metadata"]["creationTimestamp"].is_string());

    let (status, failure) = send(&api, "POST workspaces", json!({"metadata": {"name": "app"}}));
    assert_eq!((status, &failure["reason"]), (409, &json!("AlreadyExists")));

    let other = json!({"metadata": {"name": "other"}});
    assert_eq!(code(&api, "POST workspaces?dryRun=All", other), 201);
    assert_eq!(
        code(&api, "DELETE workspaces/app", json!({"dryRun": ["All"]})),
        200
    );
    assert_eq!(api.list("workspaces"), [created]);
}

#[test]
fn a_write_with_an_outdated_version_is_a_conflict() {
    let (api, created) = with_app();
    let (_, unchanged) = send(&api, "PUT workspaces/app", created.clone());
    assert_eq!(unchanged, created);

    api.patch(APP, &json!({"spec": {"size": 2}}));
    let patch = json!({"metadata": {"resourceVersion": created["metadata"]["resourceVersion"]}});
    assert_eq!(code(&api, "PATCH workspaces/app", patch), 409);
    assert_eq!(code(&api, "PUT workspaces/app/status", created.clone()), 409);
    assert_eq!(code(&api, "PUT workspaces/app", created), 409);
    assert_eq!(code(&api, "PUT workspaces/app", json!({"metadata": {}})), 422);
}

#[test]
fn a_request_for_an_earlier_object_with_the_same_name_fails() {
    let (api, mut earlier) = with_app();
    earlier["metadata"]["uid"] = json!("earlier");
    assert_eq!(code(&api, "PUT workspaces/app", earlier), 409);
    assert_eq!(
        code(
            &api,
            "PATCH workspaces/app",
            json!({"metadata": {"uid": "earlier"}})
        ),
        422
    );

    for preconditions in [json!({"uid": "earlier"}), json!({"resourceVersion": "0"})] {
        assert_eq!(
            code(
                &api,
                "DELETE workspaces/app",
                json!({"preconditions": preconditions})
            ),
            409
        );
    }
    assert_eq!(code(&api, "DELETE workspaces/app", Value::Null), 200);
    assert_eq!(code(&api, "GET workspaces/app", Value::Null), 404);
}

#[test]
fn the_status_and_the_spec_are_written_separately() {
    let (api, created) = with_app();
    assert_eq!(created["status"], Value::Null);

    let patch = |size: u8| json!({"spec": {"size": size}, "status": {"size": size}});
    for (line, patch, expected) in [
        ("PATCH workspaces/app/status", patch(2), [1, 2, 1]),
        ("PATCH workspaces/app", patch(3), [3, 2, 2]),
        (
            "PATCH workspaces/app",
            json!({"metadata": {"labels": {"a": "b"}}}),
            [3, 2, 2],
        ),
    ] {
        let (_, object) = send(&api, line, patch);
        let found = json!([
            object["spec"]["size"],
            object["status"]["size"],
            object["metadata"]["generation"]
        ]);
        assert_eq!(found, json!(expected), "{line}");
    }
}

#[test]
fn an_object_is_removed_with_its_last_finalizer() {
    let (api, _) = with_app();
    let set = |finalizers: Value| {
        code(
            &api,
            "PATCH workspaces/app",
            json!({"metadata": {"finalizers": finalizers}}),
        )
    };
    assert_eq!(set(json!(["a", "b"])), 200);

    let (_, terminating) = send(&api, "DELETE workspaces/app", Value::Null);
    assert!(terminating["metadata"]["deletionTimestamp"].is_string());
    assert_eq!(terminating["metadata"]["generation"], 2);
    assert_eq!(set(json!(["a", "c"])), 422);

    assert_eq!(set(json!(["a"])), 200);
    assert!(api.get(APP).is_some());
    assert_eq!(set(Value::Null), 200);
    assert_eq!(api.get(APP), None);
}

#[test]
fn a_secret_is_encoded_and_can_be_immutable() {
    let api = ApiServer::new("team");
    api.put(
        "secrets/db",
        json!({"stringData": {"key": "one"}, "immutable": true}),
    );
    assert_eq!(api.get("secrets/db").unwrap()["data"], json!({"key": "b25l"}));

    assert_eq!(code(&api, "PATCH secrets/db", json!({"data": {"key": ""}})), 422);
    assert_eq!(
        code(
            &api,
            "PATCH secrets/db",
            json!({"metadata": {"labels": {"a": "b"}}})
        ),
        200
    );
}

#[test]
fn a_list_is_selected_and_paged() {
    let api = ApiServer::new("team");
    for (path, tier) in [
        ("secrets/a", "prod"),
        ("secrets/b", "dev"),
        ("secrets/c", "prod"),
        ("namespaces/other/secrets/d", "prod"),
    ] {
        api.put(path, json!({"metadata": {"labels": {"tier": tier}}}));
    }
    let list = |url: &str| send_to(&api, "GET", url, Value::Null).1;

    assert_eq!(names(&list("/api/v1/namespaces/team/secrets")), ["a", "b", "c"]);
    assert_eq!(
        names(&list("/api/v1/secrets?fieldSelector=metadata.name%3Dd")),
        ["d"]
    );

    let url = "/api/v1/secrets?labelSelector=tier%3Dprod&limit=2";
    let first = list(url);
    let second = list(&format!(
        "{url}&continue={}",
        first["metadata"]["continue"].as_str().unwrap()
    ));
    assert_eq!(names(&first), ["d", "a"]);
    assert_eq!(names(&second), ["c"]);
    assert_eq!(second["metadata"]["continue"], Value::Null);
}

#[test]
fn a_failure_affects_only_the_paths_below_its_own() {
    for (failing, expected) in [
        ("workspaces", [503, 503, 503]),
        (APP, [200, 503, 503]),
        ("workspaces/app/status", [200, 200, 503]),
        ("namespaces/other/workspaces", [200, 200, 200]),
        ("namespaces/team", [200, 200, 200]),
    ] {
        let (api, _) = with_app();
        api.fail(failing, 503);

        let lines = [
            "GET workspaces",
            "GET workspaces/app",
            "GET workspaces/app/status",
        ];
        assert_eq!(
            lines.map(|line| code(&api, line, Value::Null)),
            expected,
            "{failing}"
        );
    }
}

#[test]
fn a_concurrent_change_precedes_one_request() {
    let (api, created) = with_app();
    api.before_next(APP, |api| api.patch(APP, &json!({"spec": {"size": 2}})));

    assert_eq!(code(&api, "PUT workspaces/app", created), 409);
    assert_eq!(code(&api, "PUT workspaces/app", api.get(APP).unwrap()), 200);
    assert_eq!(api.writes(), 3);
}
