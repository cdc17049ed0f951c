//! Adaptive Cards for the Workflows webhooks of Microsoft Teams.
//!
//! Every text is a `TextRun`, because a `TextBlock` or `FactSet` would interpret Markdown.

use serde_json::{Value, json};

use crate::content::Content;

pub(crate) fn render(content: &Content, link: Option<String>) -> Value {
    let mut body = vec![paragraph(&[run(&content.title, ("weight", "Bolder"))])];
    body.extend(content.details.iter().map(|(label, value)| {
        paragraph(&[
            run(&format!("{label}: "), ("weight", "Bolder")),
            run(value, ("weight", "Default")),
        ])
    }));
    let rows = content.rows.iter();
    body.extend(rows.map(|row| paragraph(&[run(row, ("weight", "Default"))])));
    body.push(paragraph(&[run(&content.command, ("fontType", "Monospace"))]));
    body.extend(link.map(|url| {
        json!({"type": "ActionSet", "actions": [{"type": "Action.OpenUrl", "title": "Open in the console", "url": url}]})
    }));
    json!({
        "type": "message",
        "attachments": [{
            "contentType": "application/vnd.microsoft.card.adaptive",
            "content": {
                "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
                "type": "AdaptiveCard",
                "version": "1.4",
                "body": body,
            },
        }],
    })
}

fn paragraph(runs: &[Value]) -> Value {
    json!({"type": "RichTextBlock", "spacing": "Small", "inlines": runs})
}

fn run(text: &str, (property, value): (&str, &str)) -> Value {
    // Teams evaluates `{{DATE(…)}}` and `{{TIME(…)}}` in any text.
    let text = text.replace('{', "{\u{200b}");
    json!({"type": "TextRun", "text": text, property: value})
}
