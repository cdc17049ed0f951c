//! Groups the marked blocks of all pages into examples. Pure.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};

use super::page::{self, Block};

/// Returns the blocks of each example by its name. `setups` are the names of the setup scripts, without `.sh`.
pub(super) fn collect(blocks: Vec<Block>, setups: &[String]) -> Result<BTreeMap<String, Vec<Block>>> {
    let mut examples = BTreeMap::<String, Vec<Block>>::new();
    for block in blocks {
        let Some(name) = &block.example else { continue };
        let earlier = examples.entry(name.clone()).or_default();
        if let Some(first) = earlier.first() {
            ensure!(
                first.page == block.page,
                "{}: example {name} already exists in {}",
                block.location(),
                first.page
            );
        }
        earlier.push(block);
    }
    for name in setups {
        ensure!(
            examples.contains_key(name),
            "the setup script {name}.sh belongs to no example"
        );
    }
    Ok(examples)
}

const REGION: &str = "<!-- example: a -->\n```sh\ntrue\n```\n<!-- end -->\n";

#[test]
fn regions_with_one_name_continue_an_example() -> Result<()> {
    let blocks = page::parse("a.md", &format!("{REGION}```sh\nfalse\n```\n{REGION}"))?;
    let examples = collect(blocks, &["a".to_owned()])?;
    assert_eq!(
        Vec::from_iter(examples["a"].iter().map(Block::location)),
        ["a.md:2", "a.md:10"]
    );
    Ok(())
}

#[test]
fn two_pages_cannot_share_a_name() -> Result<()> {
    let mut blocks = page::parse("a.md", REGION)?;
    blocks.extend(page::parse("b.md", REGION)?);
    let error = collect(blocks, &[]).unwrap_err();
    assert_eq!(error.to_string(), "b.md:2: example a already exists in a.md");
    Ok(())
}

#[test]
fn an_orphaned_setup_script_is_an_error() -> Result<()> {
    let error = collect(page::parse("a.md", REGION)?, &["b".to_owned()]).unwrap_err();
    assert_eq!(error.to_string(), "the setup script b.sh belongs to no example");
    Ok(())
}
