//! Block Kit messages for Slack's incoming webhooks. User text is `plain_text`, which has no mentions or links.

use serde_json::{Value, json};

use crate::content::Content;

pub(crate) fn render(content: &Content, link: Option<String>) -> Value {
    let fields: Vec<_> = content
        .details
        .iter()
        .map(|(label, value)| plain_text(&format!("{label}: {value}")))
        .collect();

    let mut context = vec![plain_text(&content.command)];
    if let Some(link) = link {
        // The link is text, because a button would need an interactive Slack app.
        context.push(json!({"type": "mrkdwn", "text": format!("<{link}|Open in the console>")}));
    }

    // The title is in a section, because a header block is limited to 150 characters, which a name can exceed.
    let mut blocks = vec![json!({"type": "section", "text": plain_text(&content.title), "fields": fields})];
    for row in &content.rows {
        blocks.push(json!({"type": "section", "text": plain_text(row)}));
    }
    blocks.push(json!({"type": "context", "elements": context}));

    json!({
        // Push notifications show only this text.
        "text": escape(&content.title),
        "mrkdwn": false,
        "unfurl_links": false,
        "unfurl_media": false,
        "blocks": blocks,
    })
}

fn plain_text(text: &str) -> Value {
    json!({"type": "plain_text", "text": escape(text), "emoji": false})
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}
