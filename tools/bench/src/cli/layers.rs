//! The `layers` shape: each resource refers to one of the first ten resources of the previous layer.
//!
//! As in real modules, a few resources have many dependents, and most have none. The depth grows with the size.

use std::fmt::Write as _;

const LAYER_SIZE: usize = 100;
const REFERENCED: usize = 10;

/// A root module with `count` resources. Their type, `terraform_data`, is built in, so no provider process starts.
pub(super) fn module(count: usize) -> String {
    let mut text = String::new();
    for index in 0..count {
        let (layer, position) = (index / LAYER_SIZE, index % LAYER_SIZE);
        let input = match layer.checked_sub(1) {
            Some(previous) => format!(
                "${{terraform_data.r{previous}_{}.id}} {position}",
                position % REFERENCED
            ),
            None => position.to_string(),
        };
        // Writing to a String cannot fail.
        let _ = write!(
            text,
            "resource \"terraform_data\" \"r{layer}_{position}\" {{\n  input = \"{input}\"\n}}\n\n"
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_resource_depends_on_the_previous_layer() {
        let text = module(250);
        assert_eq!(text.matches("resource \"terraform_data\"").count(), 250);
        assert!(
            text.starts_with("resource \"terraform_data\" \"r0_0\" {\n  input = \"0\"\n}\n"),
            "{text}"
        );
        assert!(
            text.ends_with(
                "resource \"terraform_data\" \"r2_49\" {\n  input = \"${terraform_data.r1_9.id} 49\"\n}\n\n"
            ),
            "{text}"
        );
        assert!(!text.contains("_10.id"), "only the first ten have dependents");
        assert_eq!(text.matches("terraform_data.r0_3.id").count(), 10);
    }
}
