//! Parses Kubernetes quantities, such as `512Mi`.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

const MEBIBYTE: f64 = 1024.0 * 1024.0;
const SUFFIXES: [(&str, f64); 13] = [
    ("Ki", (1_u64 << 10) as f64),
    ("Mi", (1_u64 << 20) as f64),
    ("Gi", (1_u64 << 30) as f64),
    ("Ti", (1_u64 << 40) as f64),
    ("Pi", (1_u64 << 50) as f64),
    ("Ei", (1_u64 << 60) as f64),
    ("m", 1e-3),
    ("k", 1e3),
    ("M", 1e6),
    ("G", 1e9),
    ("T", 1e12),
    ("P", 1e15),
    ("E", 1e18),
];

/// The value of a quantity in its base unit, such as bytes.
pub fn parse(text: &str) -> Option<f64> {
    let (number, factor) = SUFFIXES
        .into_iter()
        .find_map(|(suffix, factor)| Some((text.strip_suffix(suffix)?, factor)))
        .unwrap_or((text, 1.0));
    let value = number.parse::<f64>().ok()? * factor;
    value.is_finite().then_some(value)
}

/// Describes each size between 0 and 1Mi in `spec.execution.resources`, such as `512m`. `kind` is `requests` or `limits`.
pub fn tiny_sizes(kind: &str, quantities: &BTreeMap<String, IntOrString>) -> Vec<String> {
    let describe = |name: &str| {
        let text = match quantities.get(name)? {
            IntOrString::String(text) => text.clone(),
            IntOrString::Int(number) => number.to_string(),
        };
        let bytes = parse(&text)?;
        (bytes > 0.0 && bytes < MEBIBYTE).then(|| {
            format!(
                "spec.execution.resources.{kind}.{name} is {text:.32}, which is less than 1Mi. Use the suffix Mi or Gi: m means \
                 thousandths of a byte."
            )
        })
    };

    ["memory", "ephemeral-storage"]
        .into_iter()
        .filter_map(describe)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn binary_decimal_and_exponent_forms_are_parsed() {
        assert_eq!(
            ["1.5Ki", "2M", "500m", "1e3", "7"].map(parse),
            [1536.0, 2e6, 0.5, 1e3, 7.0].map(Some)
        );
        assert_eq!(["", "Mi", "1GB", "inf"].map(parse), [None; 4]);
    }
}
