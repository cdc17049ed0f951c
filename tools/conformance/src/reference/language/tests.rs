use std::collections::BTreeSet;

use super::*;

fn crates() -> std::path::PathBuf {
    layout::root().join("operator")
}

#[test]
fn the_table_lists_the_same_names_as_the_decoders() {
    let records = Records::read().unwrap();
    for spec in BLOCK_SPECS {
        let chapter = chapters().find(|chapter| chapter.block == spec.block);
        assert!(chapter.is_some(), "{:?} has no chapter", spec.block);
    }
    for chapter in chapters() {
        let spec = spec_of(chapter);
        assert!(
            spec.is_none() || !chapter.has_custom_decoder,
            "{:?} is in BLOCK_SPECS, so it must not set has_custom_decoder",
            chapter.block
        );
        let mut wanted = BTreeSet::new();
        if let Some(spec) = spec {
            for shape in [&spec.shape, &spec.opentofu] {
                wanted.extend(shape.required.iter().chain(shape.optional).copied());
                wanted.extend(shape.blocks.iter().map(|(kind, _)| *kind));
            }
        }
        for schema in records.schemas_of(chapter).into_iter().flatten() {
            wanted.extend(schema.required.iter().chain(&schema.optional).map(String::as_str));
            wanted.extend(schema.blocks.keys().map(String::as_str));
        }
        let names: Vec<&str> = chapter
            .rows
            .iter()
            .map(|row| row.name)
            .filter(|name| *name != "*")
            .collect();
        let documented: BTreeSet<&str> = names.iter().copied().collect();
        assert_eq!(
            documented.len(),
            names.len(),
            "{:?} has duplicate rows",
            chapter.block
        );
        if !wanted.is_empty() {
            assert_eq!(documented, wanted, "{:?}", chapter.block);
        }
    }
}

#[test]
fn block_specs_match_the_recorded_schemas() {
    let records = Records::read().unwrap();
    let sorted = |names: &[&str]| {
        names
            .iter()
            .map(|name| (*name).to_owned())
            .collect::<BTreeSet<_>>()
    };
    for chapter in chapters() {
        let Some(spec) = spec_of(chapter) else { continue };
        let shapes = [&spec.shape, &spec.opentofu];
        for (shape, schema) in shapes.into_iter().zip(records.schemas_of(chapter)) {
            let Some(schema) = schema else { continue };
            let about = chapter.block;
            let known = |names: &[String]| names.iter().cloned().collect::<BTreeSet<_>>();
            assert_eq!(sorted(shape.required), known(&schema.required), "{about:?}");
            assert_eq!(sorted(shape.optional), known(&schema.optional), "{about:?}");
            let mut blocks = schema.blocks.clone();
            // Release builds of Terraform reject this block.
            blocks.remove("state_store");
            let own = shape.blocks.iter().map(|(kind, labels)| {
                let labels = labels.iter().map(|label| (*label).to_owned()).collect();
                ((*kind).to_owned(), labels)
            });
            assert_eq!(
                own.collect::<BTreeMap<String, Vec<String>>>(),
                blocks,
                "{about:?}"
            );
        }
    }
}

#[test]
fn every_schema_has_a_chapter() {
    let records = Records::read().unwrap();
    for record in [&records.terraform, &records.opentofu] {
        for name in record.schemas.keys().filter(|name| *name != "ephemeralBlock") {
            let is_documented = chapters().any(|chapter| chapter.schema == name);
            assert!(is_documented, "{name} has no chapter");
        }
    }
}

#[test]
fn every_decoder_shape_is_in_the_catalog() {
    let catalog = std::fs::read_to_string(crates().join("config/src/blocks/catalog.rs")).unwrap();
    let mut found = 0;
    for directory in ["config/src/blocks", "eval/src", "eval/src/variable"] {
        for entry in std::fs::read_dir(crates().join(directory)).unwrap() {
            let path = entry.unwrap().path();
            let Some(stem) = path.file_stem().filter(|_| path.is_file()) else {
                continue;
            };
            let stem = if stem == "mod" {
                "super".into()
            } else {
                stem.to_string_lossy()
            };
            let text = std::fs::read_to_string(&path).unwrap();
            for line in text.lines().filter(|line| line.contains(": Shape = Shape {")) {
                let name = line.split(':').next().unwrap().split(' ').next_back().unwrap();
                let named = [
                    format!("{stem}::{name}"),
                    format!(" {name})"),
                    format!(" {name},"),
                ];
                assert!(
                    named.iter().any(|named| catalog.contains(named.as_str())),
                    "{name} of {} is not in BLOCK_SPECS",
                    path.display()
                );
                found += 1;
            }
        }
    }
    assert!(found > 15, "found only {found} shapes");
}

#[test]
fn every_block_spec_names_an_existing_file() {
    for spec in BLOCK_SPECS {
        assert!(crates().join(spec.file).is_file(), "{} does not exist", spec.file);
    }
}

#[test]
fn unimplemented_blocks_are_documented() {
    let chapter = |block: &str| chapters().find(|chapter| chapter.block == block).unwrap();
    let limitation = |block: &str| find_limitation(chapter(block)).unwrap();
    assert!(limitation("resource").is_none());
    assert!(limitation("variable.validation").is_none());
    assert!(limitation("terraform.backend \"local\"").is_some_and(|found| found.is_ignored));
}
