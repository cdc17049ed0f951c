//! The requests for each type of receiver.

use ashlar_api::{Notification, NotifierType};
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{Destination, DestinationError, Request};

const URL: (&str, &str) = ("url", "https://hooks.example.com/token\n");

fn destination(ty: NotifierType, keys: &[(&str, &str)]) -> Result<Destination, DestinationError> {
    let data = keys
        .iter()
        .map(|(key, value)| ((*key).to_owned(), value.as_bytes().to_vec()));
    Destination::from_secret(ty, &data.collect())
}

fn notification(revision: &str) -> Notification {
    let notification = json!({
        "id": "msg_1", "workspace": "app", "event": "AwaitingApproval", "reason": "ManualApproval",
        "time": "2026-01-02T03:04:05Z", "digest": "sha256:ab", "revision": revision,
        "changes": {"creates": 1, "updates": 2, "replaces": 0, "deletes": 3, "text": "+1 ~2 -3"},
    });
    serde_json::from_value(notification).unwrap()
}

fn request(ty: NotifierType, notification: &Notification) -> Request {
    let destination = destination(ty, &[URL, ("signingKey", "abcd")]).unwrap();
    destination.request("team", notification, None, Timestamp::UNIX_EPOCH)
}

#[test]
fn each_type_links_to_the_review() {
    let console = "https://ashlar.example.com".parse().unwrap();
    for ty in [NotifierType::Slack, NotifierType::Teams, NotifierType::Webhook] {
        let destination = destination(ty, &[URL]).unwrap();
        let request = destination.request(
            "team",
            &notification("abc"),
            Some(&console),
            Timestamp::UNIX_EPOCH,
        );
        let body = String::from_utf8(request.body).unwrap();
        assert!(
            body.contains("https://ashlar.example.com/namespaces/team/workspaces/app/plans/ab"),
            "{body}"
        );
    }
}

fn body(request: &Request) -> Value {
    serde_json::from_slice(&request.body).unwrap()
}

/// The type and text of each object that has a text.
fn texts(value: &Value) -> Vec<(&str, &str)> {
    let own = value["type"].as_str().zip(value["text"].as_str());
    let fields = value.as_object().into_iter().flat_map(|object| object.values());
    let children = fields.chain(value.as_array().into_iter().flatten());
    own.into_iter().chain(children.flat_map(texts)).collect()
}

#[test]
fn a_webhook_gets_versioned_json_and_the_standard_headers() {
    let request = request(NotifierType::Webhook, &notification("abc"));
    let expected = json!({
        "version": 1, "id": "msg_1", "type": "workspace.awaiting_approval", "timestamp": "2026-01-02T03:04:05Z",
        "data": {
            "namespace": "team", "workspace": "app", "event": "AwaitingApproval", "reason": "ManualApproval",
            "reminder": false, "digest": "sha256:ab", "resources": null, "revision": "abc",
            "changes": {"creates": 1, "updates": 2, "replaces": 0, "deletes": 3, "text": "+1 ~2 -3"},
            "command": "kubectl ashlar plan app -n team", "url": null,
        },
    });
    assert_eq!(body(&request), expected);
    assert_eq!(request.url, "https://hooks.example.com/token");
    let names: Vec<_> = request.headers.iter().map(|(name, _)| *name).collect();
    assert_eq!(names, ["webhook-id", "webhook-timestamp", "webhook-signature"]);
    assert_eq!((&*request.headers[0].1, &*request.headers[1].1), ("msg_1", "0"));
}

#[test]
fn slack_shows_user_text_literally() {
    let request = request(NotifierType::Slack, &notification("<!channel> *a*\n&"));
    let body = body(&request);
    assert!(request.headers.is_empty());
    assert_eq!(body["text"], "Workspace team/app is awaiting approval");
    let texts = texts(&body);
    assert!(texts.iter().all(|(ty, _)| *ty == "plain_text"));
    assert!(texts.contains(&("plain_text", r"Revision: &lt;!channel&gt; *a*\u000a&amp;")));
}

#[test]
fn teams_shows_user_text_literally() {
    let revision = "[a](https://example.com) {{{DATE(2026-01-02T03:04:05Z)}}";
    let body = body(&request(NotifierType::Teams, &notification(revision)));
    let card = &body["attachments"][0]["content"];
    assert_eq!(card["type"], "AdaptiveCard");
    let texts = texts(card);
    assert!(
        texts
            .iter()
            .all(|(ty, text)| *ty == "TextRun" && !text.contains("{{"))
    );
    assert!(
        texts
            .iter()
            .any(|(_, text)| text.replace('\u{200b}', "") == revision)
    );
}

#[test]
fn the_longest_messages_fit_the_limits() {
    let long = "\u{1}".repeat(5000);
    let mut notification = notification(&long);
    notification.workspace.clone_from(&long);
    notification.reason.clone_from(&long);
    notification.digest = Some(long);
    assert!(request(NotifierType::Teams, &notification).body.len() < 28_000);
    let body = body(&request(NotifierType::Slack, &notification));
    assert!(texts(&body).iter().all(|(_, text)| text.len() <= 2000));
}

#[test]
fn unusable_secrets_are_rejected() {
    let error = |keys: &[(&str, &str)]| destination(NotifierType::Webhook, keys).err();
    assert_eq!(error(&[URL]), None);
    assert_eq!(error(&[]), Some(DestinationError::MissingUrl));
    for url in ["", "hooks.example.com/token", "ftp://example.com"] {
        assert_eq!(error(&[("url", url)]), Some(DestinationError::InvalidUrl));
    }
    assert_eq!(
        error(&[URL, ("signingKey", "whsec_!")]),
        Some(DestinationError::InvalidSigningKey)
    );
}

fn summary(ty: NotifierType, notifications: &[Notification]) -> Option<Request> {
    let console = "https://ashlar.example.com".parse().unwrap();
    destination(ty, &[URL])
        .unwrap()
        .summary("team", notifications, Some(&console))
}

#[test]
fn a_summary_leads_with_destructions_and_exceptions() {
    let mut all = Vec::from_iter((0..200).map(|index| {
        let mut notification = notification("<!channel>");
        notification.workspace = format!("app-{index}");
        if let Some(changes) = notification.changes.as_mut().filter(|_| index < 198) {
            (changes.deletes, changes.text) = (0, "+1 ~2 -0".to_owned());
        }
        notification
    }));
    all[150].reason = "PolicyRequiresApproval".to_owned();
    let body = body(&summary(NotifierType::Slack, &all).unwrap());
    assert_eq!(body["text"], "200 Workspaces in team are awaiting approval");
    let row = |index: usize| body["blocks"][index]["text"]["text"].as_str().unwrap();
    assert_eq!(row(1), "ManualApproval, +1 ~2 -3: app-198, app-199");
    assert_eq!(row(2), "PolicyRequiresApproval, +1 ~2 -0: app-150");
    assert!(row(3).ends_with("app-44 and 152 more"), "{}", row(3));
    for text in [
        "Reasons: PolicyRequiresApproval (1), ManualApproval (199)",
        "Total changes: +200 ~400 -6",
        "With deletions or replacements: 2 Workspaces",
        "Revision: &lt;!channel&gt;",
    ] {
        assert!(texts(&body).contains(&("plain_text", text)), "{body:#}");
    }
    assert!(body.to_string().contains("/workspaces?namespace=team|"));
    assert!(summary(NotifierType::Webhook, &all).is_none());
    assert!(summary(NotifierType::Slack, &all[..1]).is_none());
}

#[test]
fn the_longest_summaries_fit_the_limits() {
    for filler in ["\u{1}", "&", "{", "\"", "\u{1f600}"] {
        let all = Vec::from_iter((0..500).map(|index| {
            let long = format!("{index}{}", filler.repeat(400));
            Notification {
                workspace: long.clone(),
                reason: long.clone(),
                ..notification(&long)
            }
        }));
        let card = summary(NotifierType::Teams, &all).unwrap();
        assert!(card.body.len() < 28_000);
        assert!(texts(&body(&card)).iter().all(|(_, text)| !text.contains("{{")));
        let body = body(&summary(NotifierType::Slack, &all).unwrap());
        assert!(body["blocks"].as_array().unwrap().len() <= 50);
        assert!(texts(&body).iter().all(|(_, text)| text.len() <= 3000));
        assert!(
            texts(&body["blocks"][0])
                .iter()
                .all(|(_, text)| text.len() <= 2000)
        );
        assert!(body.to_string().contains("and 490 more"));
    }
}
