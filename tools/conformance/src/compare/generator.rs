//! Generates a resource block from its schema, in the format of `terraform providers schema -json`. Pure.
//!
//! Each field draws its choices from the seed and its own path. The second version of a configuration therefore equals the
//! first, except in the fields that are selected to change.

use serde_json::{Map, Value as Json, json};

use crate::rng::Rng;

/// Unknown values. They use no references, which Terraform misses in nested `dynamic` blocks of attributes-as-blocks fields.
const UNKNOWN: &str = "jsondecode(timestamp())";
const UNKNOWN_STRING: &str = "timestamp()";
const UNKNOWN_BOOL: &str = "timestamp() == \"\"";

/// Optional blocks below this depth are omitted, because some schemas have thousands.
const MAX_DEPTH: usize = 4;
/// The average number of optional fields to set in a large block.
const FIELDS_PER_BLOCK: usize = 6;

pub(super) struct Generator {
    pub(super) seed: u64,
    pub(super) is_second_version: bool,
}

fn entries(object: &Json) -> impl Iterator<Item = (&String, &Json)> {
    object.as_object().into_iter().flatten()
}

fn is_settable(name: &str, attribute: &Json) -> bool {
    // The plugin SDK declares `id` as optional, but rejects a value. The aws provider cannot plan in an invalid region.
    attribute["required"] == true || attribute["optional"] == true && name != "id" && name != "region"
}

impl Generator {
    /// A resource, and another one through which its unknown values and sensitive marks pass.
    pub(super) fn configuration(&self, ty: &str, name: &str, block: &Json) -> String {
        let (body, lifecycle) = (self.body(block, "", 0), self.lifecycle(block));
        format!(
            "resource \"{ty}\" \"{name}\" {{\n{body}{lifecycle}}}\n\
             resource \"terraform_data\" \"{name}\" {{\ninput = {ty}.{name}\n}}\n"
        )
    }

    fn random_for(&self, path: &str) -> Rng {
        let hash = path.bytes().fold(self.seed, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
        });
        let changes = self.is_second_version && Rng::new(!hash).percent(20);
        Rng::new(hash.wrapping_add(changes.into()))
    }

    fn body(&self, block: &Json, path: &str, depth: usize) -> String {
        let attributes = Vec::from_iter(
            entries(&block["attributes"]).filter(|(name, attribute)| is_settable(name, attribute)),
        );
        let percent = (100 * FIELDS_PER_BLOCK
            / (attributes.len() + entries(&block["block_types"]).count()).max(1))
        .clamp(10, 70);
        let mut text = String::new();
        for (name, attribute) in attributes {
            let path = format!("{path}.{name}");
            let (mut random, is_required) = (self.random_for(&path), attribute["required"] == true);
            let element = element_as_block(&attribute["type"]);
            if !is_required && !random.percent(if element.is_some() { 70 } else { percent }) {
                continue;
            }
            text += &match element.filter(|_| random.percent(75)) {
                Some(element) => {
                    let nested = json!({"block": element, "min_items": u8::from(is_required)});
                    self.blocks(name, &nested, &path, depth, &mut random)
                }
                None => format!(
                    "{name} = {}\n",
                    expression(&attribute["type"], !is_required, &mut random)
                ),
            };
        }
        for (name, nested) in entries(&block["block_types"]) {
            let path = format!("{path}.{name}");
            let mut random = self.random_for(&path);
            // `timeouts` accepts only durations.
            let is_wanted = depth < MAX_DEPTH && name != "timeouts" && random.percent(percent);
            if is_wanted || nested["min_items"].as_u64().is_some_and(|min| min > 0) {
                text += &self.blocks(name, nested, &path, depth, &mut random);
            }
        }
        text
    }

    fn blocks(&self, name: &str, nested: &Json, path: &str, depth: usize, random: &mut Rng) -> String {
        let limit = |key: &str| nested[key].as_u64().and_then(|limit| usize::try_from(limit).ok());
        let min = limit("min_items").unwrap_or(0);
        let max = if nested["nesting_mode"] == "single" {
            1
        } else {
            limit("max_items").unwrap_or(2).min(2)
        }
        .max(min);
        let count = min + random.below(max - min + 1);
        let body = |index: usize| self.body(&nested["block"], &format!("{path}[{index}]"), depth + 1);
        let literal = |count: usize| {
            String::from_iter((0..count).map(|index| format!("{name} {{\n{}}}\n", body(index))))
        };
        let dynamic = |for_each: &str| {
            format!(
                "dynamic \"{name}\" {{\nfor_each = {for_each}\ncontent {{\n{}}}\n}}\n",
                body(0)
            )
        };
        match random.below(10) {
            0 => dynamic(UNKNOWN),
            1 => dynamic(&format!("sensitive(range({count}))")),
            2 | 3 => dynamic(&format!("range({min})")),
            4 | 5 => dynamic(&format!("range({count})")),
            6 if count > 0 => literal(count - 1) + &dynamic("{ key = 1 }"),
            _ => literal(count.max(1)),
        }
    }

    fn lifecycle(&self, block: &Json) -> String {
        let mut random = self.random_for("lifecycle");
        let mut paths = Vec::new();
        for (name, attribute) in
            entries(&block["attributes"]).filter(|(name, attribute)| is_settable(name, attribute))
        {
            paths.push(name.clone());
            if attribute["type"][0] == "map" {
                paths.push(format!("{name}[\"a\"]"));
            }
        }
        for (name, nested) in entries(&block["block_types"]) {
            paths.push(name.clone());
            if nested["nesting_mode"] == "list" {
                let inner = entries(&nested["block"]["attributes"]).take(2);
                paths.extend(inner.map(|(inner, _)| format!("{name}[0].{inner}")));
            }
        }
        paths.retain(|_| random.percent(30));
        let ignored = match random.below(10) {
            0 => "all".to_owned(),
            1..=4 => format!("[{}]", paths.join(", ")),
            _ => return String::new(),
        };
        format!(
            "lifecycle {{\nignore_changes = {ignored}\ncreate_before_destroy = {}\n}}\n",
            random.percent(25)
        )
    }
}

/// The schema by which a list or set of objects can be written as blocks.
fn element_as_block(ty: &Json) -> Option<Json> {
    let is_collection = ty[0] == "list" || ty[0] == "set";
    let attributes =
        entries(&ty[1][1]).map(|(name, ty)| (name.clone(), json!({"type": ty, "optional": true})));
    (is_collection && ty[1][0] == "object").then(|| json!({"attributes": Map::from_iter(attributes)}))
}

fn expression(ty: &Json, may_be_null: bool, random: &mut Rng) -> String {
    match random.below(20) {
        0 | 1 if may_be_null => "null".to_owned(),
        2 | 3 => literal(ty, true, random),
        4 => UNKNOWN.to_owned(),
        5 if ty == "string" => format!("\"prefix-${{{UNKNOWN_STRING}}}\""),
        5 if ty == "number" => format!("length({UNKNOWN_STRING})"),
        5 if ty == "bool" => UNKNOWN_BOOL.to_owned(),
        5 if ty[1].is_string() && ty[1] != "dynamic" => format!(
            "({UNKNOWN_BOOL} ? {} : {})",
            literal(ty, false, random),
            literal(ty, true, random)
        ),
        6 | 7 => format!("sensitive({})", expression(ty, may_be_null, random)),
        _ => literal(ty, false, random),
    }
}

fn literal(ty: &Json, is_empty: bool, random: &mut Rng) -> String {
    let count = if is_empty { 0 } else { 1 + random.below(2) };
    let items: Vec<String> = match ty.as_str().or(ty[0].as_str()) {
        Some("number") => return count.to_string(),
        Some("bool") => return (count == 1).to_string(),
        Some("list" | "set") => {
            return format!(
                "[{}]",
                Vec::from_iter((0..count).map(|_| expression(&ty[1], false, random))).join(", ")
            );
        }
        Some("map") => ["a", "b"]
            .iter()
            .take(count)
            .map(|key| format!("{key} = {}", expression(&ty[1], false, random)))
            .collect(),
        Some("object") => entries(&ty[1])
            .map(|(name, ty)| format!("\"{name}\" = {}", expression(ty, true, random)))
            .collect(),
        _ if is_empty => return "\"\"".to_owned(),
        _ => return format!("\"text-{}\"", random.below(4)),
    };
    format!("{{ {} }}", items.join(", "))
}
