//! Adaptive Cards for the Workflows webhooks of Microsoft Teams.
//!
//! Every text is a `TextRun`, because a `TextBlock` or `FactSet` would interpret Markdown.

use serde_json::{Value, json};

use crate::content::Content;

#[derive(Clone, Copy)]
enum Style {
    Normal,
    Bold,
    Monospace,
}

pub(crate) fn render(content: &Content, link: Option<String>) -> Value {
    let mut body = vec![paragraph(&[run(&content.title, Style::Bold)])];
    for (label, value) in &content.details {
        let label = run(&format!("{label}: "), Style::Bold);
        body.push(paragraph(&[label, run(value, Style::Normal)]));
    }
    for row in &content.rows {
        body.push(paragraph(&[run(row, Style::Normal)]));
    }
    body.push(paragraph(&[run(&content.command, Style::Monospace)]));
    if let Some(url) = link {
        let action = json!({"type": "Action.OpenUrl", "title": "Open in the console", "url": url});
        body.push(json!({"type": "ActionSet", "actions": [action]}));
    }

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

fn run(text: &str, style: Style) -> Value {
    let (property, value) = match style {
        Style::Normal => ("weight", "Default"),
        Style::Bold => ("weight", "Bolder"),
        Style::Monospace => ("fontType", "Monospace"),
    };
    // Teams evaluates `{{DATE(…)}}` and `{{TIME(…)}}` in any text. A zero-width space prevents that.
    let text = text.replace('{', "{\u{200b}");
    json!({"type": "TextRun", "text": text, property: value})
}
