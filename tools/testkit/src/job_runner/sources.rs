//! Reads the Secrets, ConfigMaps and tokens from which a Pod gets its files and variables.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use super::{items, node::Node, text};

/// Contents by key or by path.
pub(super) type Data = BTreeMap<String, Vec<u8>>;

/// The files of a volume, or of one source of a projected volume.
pub(super) fn files(node: &Node, account: &str, volume: &Value) -> Result<Data> {
    let mut found = Data::new();
    for (field, resource) in [("secret", "secrets"), ("configMap", "configmaps")] {
        let source = &volume[field];
        let data = read(node, resource, source)?;
        for item in items(&source["items"]) {
            let content = select(&data, source, text(&item["key"]))?;
            found.extend(content.map(|content| (text(&item["path"]).to_owned(), content)));
        }
        if source["items"].is_null() {
            found.extend(data);
        }
    }
    if let Some(token) = volume.get("serviceAccountToken") {
        let request = json!({"spec": {"audiences": token.get("audience").as_slice()}}).to_string();
        let path = node.path(&format!("serviceaccounts/{account}/token"));
        let response: Value = serde_json::from_reader(node.api.request("POST", &path, &request)?)?;
        found.insert(
            text(&token["path"]).to_owned(),
            text(&response["status"]["token"]).into(),
        );
    }
    for source in items(&volume["projected"]["sources"]) {
        found.extend(files(node, account, source)?);
    }
    Ok(found)
}

/// The environment of a container.
pub(super) fn variables(node: &Node, container: &Value) -> Result<BTreeMap<String, String>> {
    let mut found = Data::new();
    for source in items(&container["envFrom"]) {
        found.extend(read(node, "secrets", &source["secretRef"])?);
        found.extend(read(node, "configmaps", &source["configMapRef"])?);
    }
    for variable in items(&container["env"]) {
        let value = match variable["valueFrom"].get("secretKeyRef") {
            Some(source) => select(&read(node, "secrets", source)?, source, text(&source["key"]))?,
            None if variable["valueFrom"]["resourceFieldRef"].is_object() => Some(
                limit(container, &variable["valueFrom"]["resourceFieldRef"])?
                    .to_string()
                    .into(),
            ),
            None => Some(text(&variable["value"]).into()),
        };
        found.extend(value.map(|value| (text(&variable["name"]).to_owned(), value)));
    }
    found
        .into_iter()
        .map(|(name, value)| Ok((name, String::from_utf8(value)?)))
        .collect()
}

/// The container's limit that `selector` names. Without a limit, a kubelet would report what its node can allocate.
fn limit(container: &Value, selector: &Value) -> Result<u64> {
    let resource = text(&selector["resource"]).trim_start_matches("limits.");
    let Some(quantity) = container["resources"]["limits"][resource].as_str() else {
        return Ok(1 << 40);
    };
    let (number, shift) = [("Ki", 10), ("Mi", 20), ("Gi", 30), ("Ti", 40)]
        .into_iter()
        .find_map(|(suffix, shift)| Some((quantity.strip_suffix(suffix)?, shift)))
        .unwrap_or((quantity, 0));
    Ok(number.parse::<u64>()? << shift)
}

/// The data of the object that `source` names, if it names one.
fn read(node: &Node, resource: &str, source: &Value) -> Result<Data> {
    let mut data = Data::new();
    let Some(name) = source["name"].as_str().or(source["secretName"].as_str()) else {
        return Ok(data);
    };
    let object = match node.api.get(&node.path(&format!("{resource}/{name}"))) {
        Err(_) if source["optional"] == true => return Ok(data),
        object => object?,
    };
    for (field, is_encoded) in [("data", resource == "secrets"), ("binaryData", true)] {
        for (key, value) in object[field].as_object().into_iter().flatten() {
            let content = if is_encoded {
                BASE64_STANDARD.decode(text(value))?
            } else {
                text(value).into()
            };
            data.insert(key.clone(), content);
        }
    }
    Ok(data)
}

fn select(data: &Data, source: &Value, key: &str) -> Result<Option<Vec<u8>>> {
    ensure!(
        data.contains_key(key) || source["optional"] == true,
        "the key {key} does not exist"
    );
    Ok(data.get(key).cloned())
}
