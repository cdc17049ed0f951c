//! `ashlar providers unpack`: builds the provider mirror of a container image.

use anyhow::{Context, anyhow};
use ashlar_addr::{Constraints, Provider};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_install::{InstallError, Location};

use crate::{args::ProvidersUnpackArgs, local::installer, ui::Printer};

pub(crate) async fn run(args: &ProvidersUnpackArgs, printer: &Printer) -> anyhow::Result<()> {
    let wanted = parse(&args.providers)?;
    let target = &args.target;
    std::fs::create_dir_all(target).with_context(|| format!("Failed to create {}", target.display()))?;

    let installer = installer::for_location(Location::Direct, &std::env::temp_dir(), printer)?;
    for (provider, constraints) in wanted {
        let unpack = async {
            let version = installer.select_version(&provider, &constraints, &[]).await?;
            installer.unpack_to_mirror(target, &provider, &version).await
        };
        let report = |error: InstallError| printer.report(&Diags::from(Diag::from(error)), &Sources::new());
        printer.note(&format!("Saved {}.", unpack.await.map_err(report)?.display()));
    }
    Ok(())
}

fn parse(list: &str) -> anyhow::Result<Vec<(Provider, Constraints)>> {
    let parse_entry = |entry: &str| {
        let (source, version) = entry.split_once('@').unwrap_or((entry, ">=0"));
        let parsed = source.parse().ok().zip(version.parse().ok());
        parsed.ok_or_else(|| {
            anyhow!(
                "{entry:?} is not a provider. Write SOURCE or SOURCE@VERSION, such as hashicorp/aws@6.0.0."
            )
        })
    };
    let entries = list.split(|c: char| c == ',' || c.is_whitespace());
    entries
        .filter(|entry| !entry.is_empty())
        .map(parse_entry)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn providers_are_listed_with_optional_versions() {
        let wanted = parse(" hashicorp/aws@6.0.0, example.com/team/tool\n").unwrap();
        let allows = |index: usize, version: &str| wanted[index].1.allow_provider(&version.parse().unwrap());
        assert_eq!((wanted.len(), &*wanted[1].0.host), (2, "example.com"));
        assert!(allows(0, "6.0.0") && !allows(0, "6.0.1") && allows(1, "0.1.0"));

        assert!(parse("").unwrap().is_empty());
        for entry in ["hashicorp/aws@latest", "hashicorp/*", "@1.0.0"] {
            assert!(parse(entry).unwrap_err().to_string().contains(entry));
        }
    }
}
