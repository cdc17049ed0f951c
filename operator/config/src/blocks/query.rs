//! Query files, which contain `list` blocks and the providers, variables and locals that those need.
//!
//! They are read only for a query, and only in the root module. A `list` block becomes a resource with the mode `List`,
//! so the rules for references to resources apply to it.
//!
//! Behavior reference: Terraform `configs/query_file.go`.

use ashlar_addr::{Mode, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::Shape;
use ashlar_syntax::{Block, Body, is_identifier};
use ashlar_value::Dialect;

use super::ModuleBuilder;
use super::common::{NAME_RULES, conflicting_repetition, provider_reference, unresolved_provider};
use crate::model::{Lifecycle, ListArguments, ResourceConfig};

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

impl ModuleBuilder {
    /// Decodes one top-level block of a query file.
    pub(crate) fn query_block(&mut self, block: Block) {
        match &*block.kind.name {
            "provider" => self.provider_block(block),
            "variable" => self.variable_block(&block),
            "locals" => self.locals_block(block),
            _ => self.list_block(block),
        }
    }

    fn list_block(&mut self, block: Block) {
        let (header, open) = (block.header(), block.open);
        let [kind, name] = &*block.labels else { return };
        let diag_count = self.diags.len();
        let diags = &mut self.diags;
        let mut content = LIST.content(block.body, Some(open), diags);
        if !is_identifier(&name.name) {
            diags.push(Diag::error("Invalid list block name", NAME_RULES).at(header));
        }
        let (count, for_each) = (content.take("count"), content.take("for_each"));
        diags.extend(conflicting_repetition(
            [count.as_ref(), for_each.as_ref(), None],
            Dialect::Terraform,
        ));
        let provider = match content.take("provider") {
            Some(attribute) => provider_reference(&attribute.expr, Dialect::Terraform, diags),
            None => {
                let detail = "A list block must specify its provider. Add provider = NAME.";
                diags.push(Diag::error("Missing \"provider\" attribute", detail).at(header));
                None
            }
        };
        let (limit, include_resource) = (content.take("limit"), content.take("include_resource"));
        let mut configs = content.blocks.into_iter();
        let config = configs.next();
        for duplicate in configs {
            let detail = "A list block can have only one config block. Merge the blocks.";
            diags.push(Diag::error("Duplicate config block", detail).at(duplicate.header()));
        }
        let is_valid = !self.diags.iter().skip(diag_count).any(Diag::is_error);
        let resource = Resource::new(Mode::List, kind.name.clone(), name.name.clone());
        let is_in_same_file = |earlier: &ResourceConfig| earlier.header.file == header.file;
        if self.module.resources.get(&resource).is_some_and(is_in_same_file) {
            let detail =
                format!("{resource} is declared twice in this file. Rename or remove one of the blocks.");
            self.error("Duplicate \"list\" block names", detail, header);
        }
        let Some(provider) = provider.filter(|_| is_valid) else {
            return;
        };
        let list = ListArguments {
            limit: limit.map(|attribute| attribute.expr),
            include_resource: include_resource.map(|attribute| attribute.expr),
            has_config: config.is_some(),
            open,
        };
        let config = ResourceConfig {
            count: count.map(|attribute| attribute.expr),
            for_each: for_each.map(|attribute| attribute.expr),
            provider_config: unresolved_provider(&provider.local),
            passed_key: None,
            is_provider_named: true,
            provider_span: Some(provider.span),
            provider_key: provider.key,
            local_provider: provider.local,
            depends_on: Vec::new(),
            depends_on_faults: Diags::new(),
            lifecycle: Lifecycle::default(),
            connection: None,
            provisioners: Vec::new(),
            check: None,
            list: Some(list),
            body: config.map_or_else(Body::default, |config| config.body),
            kind: kind.span,
            header,
        };
        self.declare_resource(resource, config);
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
