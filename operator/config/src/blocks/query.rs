//! Query files, which contain `list` blocks and the providers, variables and locals that those need.
//!
//! They are read only for a query, and only in the root module. A `list` block becomes a resource with the mode `List`,
//! so the rules for references to resources apply to it.
//!
//! Behavior reference: Terraform `configs/query_file.go`.

use ashlar_addr::{Mode, Resource};
use ashlar_eval::Shape;
use ashlar_syntax::is_identifier;
use ashlar_value::Dialect;

use super::{common::NAME_RULES, reader::Reader, resource};
use crate::model::{ListArguments, ResourceConfig};

pub(crate) const FILE: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[
        ("list", &["type", "name"]),
        ("locals", &[]),
        ("provider", &["name"]),
        ("variable", &["name"]),
    ],
};

pub(crate) const LIST: Shape = Shape {
    required: &[],
    optional: &["count", "for_each", "include_resource", "limit", "provider"],
    blocks: &[("config", &[])],
};

pub(super) fn list(block: &mut Reader<'_>) {
    // OpenTofu does not define this block, so it is decoded by Terraform's rules in both dialects.
    block.dialect = Dialect::Terraform;
    let kind = block.label(0).name.clone();
    let name = block.label(1).name.clone();
    let resource = Resource::new(Mode::List, kind, name);

    if !is_identifier(&resource.name) {
        block.error("Invalid list block name", NAME_RULES);
    }
    if !block.content.names().contains("provider") {
        let detail = "A list block must specify its provider. Add provider = NAME.";
        block.error("Missing \"provider\" attribute", detail);
    }

    let inner = block.single("config", "Found config more than once in this list block");
    let config = ResourceConfig {
        list: Some(ListArguments {
            limit: block.expr("limit"),
            include_resource: block.expr("include_resource"),
            has_config: inner.is_some(),
            open: block.open,
        }),
        body: inner.map(|inner| inner.body).unwrap_or_default(),
        ..resource::config(block, &resource)
    };

    let is_valid = !block.has_errors();
    let earlier = block.builder.module.resources.get(&resource);
    // A duplicate in the same file gets this error in addition to the general one from `register`.
    if earlier.is_some_and(|earlier| earlier.header.file == block.header.file) {
        let detail =
            format!("{resource} is declared twice in this file. Rename or remove one of the blocks.");
        block.error("Duplicate \"list\" block names", detail);
    }
    if is_valid {
        resource::register(block, resource, config);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use ashlar_diag::Sources;

    use super::*;
    use crate::is_query;

    fn check(text: &str, expected: Result<usize, &[&str]>) {
        let provider =
            "terraform {\n  required_providers {\n    k = {\n      source = \"a.b/c/k\"\n    }\n  }\n}\n";
        let files = vec![("main.tf".into(), provider.into())];
        let queries = vec![("q.tfquery.hcl".into(), text.into())];
        let (constants, mut sources) = (BTreeMap::new(), Sources::new());
        let (tree, diags) = crate::load_query(
            files,
            queries,
            Dialect::Terraform,
            &constants,
            &mut (),
            &mut sources,
        );
        let diags = if diags.has_errors() {
            diags
        } else {
            crate::missing_configurations(&tree)
        };
        let summaries: Vec<&str> = diags.iter().map(|diag| &*diag.summary).collect();
        let lists = tree
            .root()
            .resources
            .keys()
            .filter(|list| list.mode == Mode::List);
        match expected {
            Ok(count) => assert_eq!((lists.count(), summaries), (count, Vec::new()), "{text}"),
            Err(expected) => assert_eq!(summaries, expected, "{text}"),
        }
    }

    #[test]
    fn query_files_accept_lists_providers_variables_and_locals() {
        let valid = "variable \"v\" {}\nlocals {\n  l = 1\n}\nprovider \"k\" {\n  alias = \"o\"\n}\nlist \
            \"k_a\" \"x\" {\n  provider = k.o\n  limit = 3\n  include_resource = true\n  config {\n    s \
            = var.v\n  }\n}\nlist \"k_a\" \"y\" {\n  provider = k\n  count = 2\n}\n";
        check(valid, Ok(2));
        check("", Ok(0));
        check(
            "list \"k_a\" \"x\" {\n}\n",
            Err(&["Missing \"provider\" attribute"]),
        );
        check(
            "list \"k_a\" \"x\" {\n  provider = k\n  depends_on = []\n}\n",
            Err(&["Unsupported argument"]),
        );
        check(
            "list \"k_a\" \"x\" {\n  provider = k\n  config {}\n  config {}\n}\n",
            Err(&["Duplicate config block"]),
        );
        check("output \"x\" {\n}\n", Err(&["Unsupported block type"]));
        let list = "list \"k_a\" \"x\" {\n  provider = k\n}\n";
        check(
            &format!("{list}{list}"),
            Err(&[
                "Duplicate \"list\" block names",
                "Duplicate list \"k_a\" configuration",
            ]),
        );
        check(
            "list \"k_a\" \"x\" {\n  provider = k\n  count = 1\n  for_each = {}\n}\n",
            Err(&["Invalid combination of \"count\" and \"for_each\""]),
        );
        check(
            "list \"k_a\" \"x\" {\n  provider = k.o\n}\n",
            Err(&["Provider configuration not present"]),
        );
    }

    #[test]
    fn query_files_are_recognized_by_name() {
        for (name, expected) in [
            ("a.tfquery.hcl", true),
            ("a.tfquery.json", true),
            ("a.tf", false),
            ("a.hcl", false),
            (".a.tfquery.hcl", false),
            ("a.tfquery.hcl~", false),
        ] {
            assert_eq!(is_query(name), expected, "{name}");
        }
    }
}
