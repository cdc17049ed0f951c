//! Selects the resource requests and limits of a Job's container. Pure.

use ashlar_api::JobResources;
use ashlar_controller_model::kubernetes::quantity;
use k8s_openapi::api::core::v1::LimitRange;
use serde_json::{Value, json};

const STORAGE: &str = "ephemeral-storage";
const MEMORY: &str = "memory";
const KINDS: [&str; 2] = ["requests", "limits"];

/// The `resources` of a Job's container. The Workspace's resources (`own`), if set, replace the Pod template's.
///
/// Ephemeral storage is an exception: if the Workspace does not mention it, the template's values remain. If a LimitRange
/// would reject those values, they are omitted, so that the LimitRange's defaults apply.
pub(super) fn select(template: &Value, own: Option<&JobResources>, ranges: &[LimitRange]) -> Value {
    let mut resources = match own {
        Some(own) => json!(own),
        None => with_fitting_memory(template, ranges),
    };
    let mentions_storage = KINDS.iter().any(|kind| !resources[kind][STORAGE].is_null());
    if own.is_some() && mentions_storage {
        return resources;
    }

    let inherits = is_admitted(template, ranges);
    for kind in KINDS {
        let size = &template[kind][STORAGE];
        if inherits && !size.is_null() {
            resources[kind][STORAGE] = size.clone();
        } else if let Some(Value::Object(quantities)) = resources.get_mut(kind) {
            quantities.remove(STORAGE);
        }
    }
    resources
}

/// Lowers the memory request to the container's limit, because a Pod that requests more than its limit is invalid. If
/// the template has no limit, a LimitRange's default limit applies, which can be below the chart's default request.
fn with_fitting_memory(template: &Value, ranges: &[LimitRange]) -> Value {
    let mut resources = template.clone();
    let limits = match &template["limits"][MEMORY] {
        Value::Null => items(ranges)
            .map(|item| item["default"][MEMORY].clone())
            .collect(),
        limit => vec![limit.clone()],
    };

    for limit in limits {
        let sizes = bytes(&limit).zip(bytes(&resources["requests"][MEMORY]));
        if sizes.is_some_and(|(limit, request)| limit < request) {
            resources["requests"][MEMORY] = limit;
        }
    }
    resources
}

fn bytes(size: &Value) -> Option<f64> {
    quantity::parse(size.as_str()?)
}

fn items(ranges: &[LimitRange]) -> impl Iterator<Item = Value> {
    let specs = ranges.iter().filter_map(|range| range.spec.as_ref());
    specs.flat_map(|spec| &spec.limits).map(|item| json!(item))
}

/// Whether the LimitRanges accept the ephemeral storage of a container, after they have added their default limit.
fn is_admitted(resources: &Value, ranges: &[LimitRange]) -> bool {
    let size = |quantities: &Value| bytes(&quantities[STORAGE]);
    let in_ranges =
        |field: &str| -> Vec<f64> { items(ranges).filter_map(|item| size(&item[field])).collect() };

    let [request, limit] = KINDS.map(|kind| size(&resources[kind]));
    let Some(request) = request.or(limit) else {
        return true;
    };

    // It is undefined which of several defaults applies, so each of them must be valid.
    let limits = match limit {
        Some(limit) => vec![limit],
        None => in_ranges("default"),
    };
    let is_valid_limit = |limit: f64| {
        request <= limit
            && in_ranges("max").into_iter().all(|max| limit <= max)
            && in_ranges("maxLimitRequestRatio")
                .into_iter()
                .all(|ratio| limit <= request * ratio)
    };
    let is_valid_request = in_ranges("min").into_iter().all(|min| min <= request);
    is_valid_request && limits.into_iter().all(is_valid_limit)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The request and the limit, for a template that requests 1Gi and has this limit.
    fn storage(limit: Option<&str>, own: Value, bounds: &Value) -> Value {
        let mut template = json!({"requests": {"cpu": "1", STORAGE: "1Gi"}});
        if let Some(limit) = limit {
            template["limits"] = json!({STORAGE: limit});
        }
        let own: Option<JobResources> = serde_json::from_value(own).unwrap();
        let mut item = json!({"type": "Container"});
        for (field, size) in bounds.as_object().unwrap() {
            item[field] = json!({STORAGE: size});
        }
        let range = serde_json::from_value(json!({"metadata": {}, "spec": {"limits": [item]}})).unwrap();
        let resources = select(&template, own.as_ref(), &[range]);
        assert_eq!(resources["requests"]["cpu"].is_null(), own.is_some());
        json!(KINDS.map(|kind| resources[kind][STORAGE].clone()))
    }

    #[test]
    fn storage_that_a_limit_range_would_reject_is_omitted() {
        for (limit, bounds, is_kept) in [
            (None, json!({}), true),
            (None, json!({"default": "1Gi"}), true),
            (None, json!({"default": "500Mi"}), false),
            (None, json!({"min": "2Gi"}), false),
            (None, json!({"default": "4Gi", "maxLimitRequestRatio": "4"}), true),
            (
                None,
                json!({"default": "4Gi", "maxLimitRequestRatio": "1500m"}),
                false,
            ),
            (Some("8Gi"), json!({"default": "500Mi"}), true),
            (Some("8Gi"), json!({"default": "4Gi", "max": "4Gi"}), false),
        ] {
            let expected = if is_kept {
                json!(["1Gi", limit])
            } else {
                json!([null, null])
            };
            assert_eq!(storage(limit, Value::Null, &bounds), expected, "{bounds}");
        }
    }

    #[test]
    fn the_default_memory_request_does_not_exceed_a_limit() {
        for (limit, default, expected) in [
            (None, "2Gi", "768Mi"),
            (None, "512Mi", "512Mi"),
            (Some("600Mi"), "512Mi", "600Mi"),
            (Some("1Gi"), "512Mi", "768Mi"),
        ] {
            let template = json!({"requests": {MEMORY: "768Mi"}, "limits": {MEMORY: limit}});
            let item = json!({"type": "Container", "default": {MEMORY: default}});
            let range = serde_json::from_value(json!({"metadata": {}, "spec": {"limits": [item]}})).unwrap();
            assert_eq!(select(&template, None, &[range])["requests"][MEMORY], expected);
        }
    }

    #[test]
    fn a_workspace_inherits_storage_unless_it_sets_its_own() {
        let memory = json!({"limits": {"memory": "1Gi"}});
        assert_eq!(storage(Some("8Gi"), memory, &json!({})), json!(["1Gi", "8Gi"]));
        let own = json!({"limits": {STORAGE: "9Gi"}});
        assert_eq!(storage(None, own, &json!({"max": "5Gi"})), json!([null, "9Gi"]));
    }
}
