//! Waits for Kubernetes events, which the operator can publish later than the status.

use anyhow::Result;
use ashlar_e2e::{Namespace, eventually};

/// Waits for an event that has `text` in its reason or message. `selector` is a field selector, and may be empty.
pub(crate) fn wait_event(namespace: &Namespace, selector: &str, text: &str) -> Result<()> {
    let query = format!("fieldSelector={}", selector.replace('=', "%3D"));
    let path = format!("/api/v1/namespaces/{}/events?{query}", namespace.name);
    eventually(&format!("an event contains {text:?}"), || {
        let list = namespace.api().get(&path)?;
        let events = list["items"].as_array().into_iter().flatten();
        let mut fields = events.flat_map(|event| [&event["reason"], &event["message"]]);
        Ok(fields.any(|field| field.as_str().is_some_and(|field| field.contains(text))))
    })
}
