//! Encodes spans in the JSON form of the OpenTelemetry protocol. Pure.

use jiff::Timestamp;
use serde_json::{Value, json};

const SPAN_KIND_INTERNAL: u8 = 1;
const STATUS_UNSET: u8 = 0;
const STATUS_ERROR: u8 = 2;

/// A finished span. IDs are hexadecimal.
pub struct TraceSpan {
    pub(crate) trace_id: String,
    pub id: String,
    /// Empty for the root span.
    pub(crate) parent_id: String,
    pub name: String,
    pub start: Timestamp,
    pub end: Timestamp,
    pub attributes: Vec<(&'static str, String)>,
    pub failed: bool,
}

/// The body of a request to `/v1/traces`.
pub fn export_request(spans: &[TraceSpan]) -> Value {
    let service = [
        attribute("service.name", "ashlar"),
        attribute("service.version", env!("CARGO_PKG_VERSION")),
    ];
    let spans: Vec<_> = spans.iter().map(encode).collect();

    json!({"resourceSpans": [{
        "resource": {"attributes": service},
        "scopeSpans": [{"scope": {"name": "ashlar"}, "spans": spans}],
    }]})
}

fn encode(span: &TraceSpan) -> Value {
    let attributes: Vec<_> = span
        .attributes
        .iter()
        .map(|(key, value)| attribute(key, value))
        .collect();
    json!({
        "traceId": span.trace_id,
        "spanId": span.id,
        "parentSpanId": span.parent_id,
        "name": span.name,
        "kind": SPAN_KIND_INTERNAL,
        "startTimeUnixNano": span.start.as_nanosecond().to_string(),
        "endTimeUnixNano": span.end.as_nanosecond().to_string(),
        "attributes": attributes,
        "status": {"code": if span.failed { STATUS_ERROR } else { STATUS_UNSET }},
    })
}

fn attribute(key: &str, value: &str) -> Value {
    json!({"key": key, "value": {"stringValue": value}})
}
