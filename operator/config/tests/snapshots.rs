//! Pins the diagnostics of loading and validation. The snapshots are Ashlar's own output.
//!
//! A case in `snapshots.txt` is a line of input followed by its sorted diagnostics. The input is `MODE MAIN_FILE`, with
//! ` ## NAME TEXT` for each additional file. A semicolon, or a space inside a brace, represents a line break.
#![cfg(test)]

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::{Files, ModuleRequest, ModuleResolver, ResolvedModule, Tree, source::ModuleSource};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_value::{
    Dialect, Type,
    schema::{ProviderSchema, Schema},
};

/// Resolves every call to the files in the directory `m`.
struct Child(Files);

impl ModuleResolver for Child {
    fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let files = self
            .0
            .iter()
            .filter(|(name, _)| name.starts_with("m/"))
            .cloned()
            .collect();
        Ok(ResolvedModule {
            folder: "m".into(),
            files,
        })
    }
}

fn load(text: &str, dialect: Dialect, sources: &mut Sources) -> (Tree, Diags) {
    let text = format!("main.tf {text}")
        .replace("; ", "\n")
        .replace("{ ", "{\n")
        .replace(" }", "\n}");
    let (queries, files): (Files, Files) = text
        .split(" ## ")
        .map(|file| file.split_once(' ').unwrap())
        .map(|(name, text)| (Arc::from(name), Arc::from(text)))
        .partition(|(name, _)| ashlar_config::is_query(name));
    ashlar_config::load_query(
        files.clone(),
        queries,
        dialect,
        &BTreeMap::new(),
        &mut Child(files),
        sources,
    )
}

/// The type `k_pot` exists in every mode, and `k_view` only as a data source.
fn provider() -> Arc<ProviderSchema> {
    let arguments = ["id", "glaze"].map(|name| (name.into(), Type::String, false));
    let mut block = ashlar_eval::arguments_schema(arguments.into_iter());
    let id = block.attributes.get_mut("id").unwrap();
    (id.optional, id.computed) = (false, true);
    let mut provider = ProviderSchema::default();
    provider.actions.insert("k_pot".into(), block.clone());
    let schema = Schema {
        version: 0,
        block,
        identity: None,
    };
    for types in [
        &mut provider.resources,
        &mut provider.data_sources,
        &mut provider.ephemeral_resources,
        &mut provider.lists,
    ] {
        types.insert("k_pot".into(), schema.clone());
    }
    provider.data_sources.insert("k_view".into(), schema);
    Arc::new(provider)
}

fn diagnose(input: &str, sources: &mut Sources) -> Diags {
    let (tree, mut diags) = match input.split_once(' ').unwrap() {
        ("tf", text) => load(text, Dialect::Terraform, sources),
        ("tofu", text) => load(text, Dialect::OpenTofu, sources),
        (name, text) => return ashlar_config::parse_values_file(name, text.replace("; ", "\n"), sources).1,
    };
    if !diags.has_errors() {
        let validator = ashlar_config::skip_provider_validation;
        diags.extend(ashlar_config::check_schemas(
            &tree,
            &|_| Some(provider()),
            &ashlar_funcs::EmptyContext,
            &validator,
        ));
    }
    diags
}

fn run(input: &str) -> Vec<String> {
    if let Some(text) = input.strip_prefix("source ") {
        let parse = |versioned| ModuleSource::parse(text, versioned).map(|source| source.to_string());
        return vec![
            format!("  {:?}", parse(false)),
            format!("  with a version: {:?}", parse(true)),
        ];
    }
    let mut sources = Sources::new();
    let diags = diagnose(input, &mut sources);
    let format = |diag: &Diag| {
        let snippet = diag.subject.and_then(|span| {
            sources
                .get(span.file)?
                .text
                .get(span.start as usize..span.end as usize)
        });
        format!(
            "  {:?}: {} @ {} | {}",
            diag.severity,
            diag.summary,
            snippet.unwrap_or("-"),
            diag.detail
        )
        .replace('\n', " ")
    };
    let mut lines: Vec<_> = diags.iter().map(format).collect();
    lines.sort();
    lines
}

#[test]
fn results_match_the_snapshots() {
    let cases = include_str!("snapshots.txt").trim_end().split("\n\n");
    let inputs = cases.filter_map(|case| case.lines().next());
    let actual =
        Vec::from_iter(inputs.map(|input| [vec![input.to_owned()], run(input)].concat().join("\n") + "\n"));
    expect_test::expect_file!["snapshots.txt"].assert_eq(&actual.join("\n"));
}

#[test]
fn a_module_source_can_depend_on_a_long_chain_of_locals() {
    let chain = Vec::from_iter((0..5000).map(|index| format!("l{index} = local.l{}", index + 1))).join("; ");
    let text = format!(r#"locals {{ {chain}; l5000 = "./m" }}; module "m" {{ source = local.l0 }}"#);
    let (tree, diags) = load(&text, Dialect::OpenTofu, &mut Sources::new());
    assert_eq!((tree.members.len(), diags), (2, Diags::new()));
}
