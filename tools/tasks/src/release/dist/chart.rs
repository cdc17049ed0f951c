//! Packages the chart. A published chart names the published image, so that it installs without values.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::process;
use ashlar_testkit::tools::{self, Group};

use super::{VERSION, copy_tracked};

const SOURCE: &str = "charts/ashlar";
const DEFAULT_IMAGE: &str = "\n  repository: ashlar\n";

pub(crate) fn helm() -> Result<Command> {
    Ok(Command::new(tools::build(&[Group::Helm])?.path("ASHLAR_HELM")?))
}

/// Writes the package to `directory`. `image` replaces the default of `image.repository`.
pub(crate) fn package(directory: &Path, image: Option<&str>) -> Result<()> {
    let staging = tempfile::tempdir()?;
    copy_tracked(&[SOURCE], staging.path())?;
    let chart = staging.path().join(SOURCE);
    if let Some(image) = image {
        let values = chart.join("values.yaml");
        fs::write(&values, with_image(&fs::read_to_string(&values)?, image)?)?;
    }
    let mut helm = helm()?;
    helm.args(["package", "--version", VERSION, "--app-version", VERSION]);
    process::output(helm.arg(chart).arg("--destination").arg(directory)).map(drop)
}

/// Edits the text, because `helm show values` must still show the comments.
fn with_image(values: &str, image: &str) -> Result<String> {
    ensure!(
        values.matches(DEFAULT_IMAGE).count() == 1,
        "cannot set the image: {SOURCE}/values.yaml must contain {DEFAULT_IMAGE:?} exactly once"
    );
    Ok(values.replace(DEFAULT_IMAGE, &format!("\n  repository: {image}\n")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(file: &str) -> String {
        fs::read_to_string(ashlar_testkit::layout::root().join(SOURCE).join(file)).unwrap()
    }

    #[test]
    fn the_chart_has_the_version_of_the_crates() {
        assert!(read("Chart.yaml").contains(&format!("\nversion: {VERSION}\nappVersion: {VERSION}\n")));
    }

    #[test]
    fn the_default_image_is_replaced() {
        let values = with_image(&read("values.yaml"), "example.com/a/ashlar").unwrap();
        assert!(values.contains("\n  repository: example.com/a/ashlar\n"));
        assert!(with_image("image: {}\n", "a").is_err());
    }
}
