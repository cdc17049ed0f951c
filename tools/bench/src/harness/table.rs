//! Formats figures, and stores sections of results in `benches/README.md`.

use std::fs;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cargo::Profile;
use ashlar_testkit::layout;

const PAGE: &str = "benches/README.md";

pub(crate) fn seconds(time: Duration) -> String {
    let seconds = time.as_secs_f64();
    let decimals = match seconds {
        ..1.0 => 3,
        ..10.0 => 2,
        _ => 1,
    };
    format!("{seconds:.decimals$} s")
}

pub(crate) fn megabytes(bytes: u64) -> String {
    format!("{:.0} MB", bytes as f64 / 1e6)
}

pub(crate) fn thousands(number: usize) -> String {
    match number / 1000 {
        0 => number.to_string(),
        high => format!("{},{:03}", thousands(high), number % 1000),
    }
}

/// Highlights a figure that missed its target.
pub(crate) fn mark(figure: String, missed: bool) -> String {
    if missed {
        format!("**{figure} (missed)**")
    } else {
        figure
    }
}

/// Rejects `--write` with an unoptimized build, whose figures do not belong in the page.
pub(crate) fn check_profile(profile: Profile, write: bool) -> Result<()> {
    ensure!(
        !write || matches!(profile, Profile::Optimized | Profile::Release),
        "--write needs an optimized build; omit --write or --profile"
    );
    Ok(())
}

/// Prints a section, and stores it in the page if `write` is set.
pub(crate) fn publish(name: &str, section: &str, write: bool) -> Result<()> {
    print!("{section}");
    if write {
        store(name, section)?;
    }
    Ok(())
}

/// Replaces a section of the page.
pub(crate) fn store(name: &str, section: &str) -> Result<()> {
    let file = layout::root().join(PAGE);
    let page = fs::read_to_string(&file).with_context(|| format!("cannot read {PAGE}"))?;
    let page = replace(&page, name, section).context(PAGE)?;
    fs::write(&file, page).with_context(|| format!("cannot write {PAGE}"))?;
    eprintln!("wrote {PAGE}");
    Ok(())
}

/// Replaces the text between the markers `<!-- NAME -->` and `<!-- end of NAME -->` with `section`.
fn replace(page: &str, name: &str, section: &str) -> Result<String> {
    let (open, close) = (format!("<!-- {name} -->\n"), format!("<!-- end of {name} -->"));
    let missing = |marker: &str| format!("the marker `{}` is missing", marker.trim());
    let (before, rest) = page.split_once(&open).with_context(|| missing(&open))?;
    let (_, after) = rest.split_once(&close).with_context(|| missing(&close))?;
    Ok(format!("{before}{open}{section}{close}{after}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_figures() {
        let times = [45, 1234, 61_270].map(|time| seconds(Duration::from_millis(time)));
        assert_eq!(times, ["0.045 s", "1.23 s", "61.3 s"]);
        assert_eq!(
            [999, 10_050, 1_000_000].map(thousands),
            ["999", "10,050", "1,000,000"]
        );
    }

    #[test]
    fn only_optimized_builds_are_stored() {
        assert!(check_profile(Profile::Optimized, true).is_ok());
        assert!(check_profile(Profile::Release, true).is_ok());
        assert!(check_profile(Profile::Dev, false).is_ok());
        assert!(check_profile(Profile::Dev, true).is_err());
    }

    #[test]
    fn a_section_is_replaced() {
        let page = "a\n<!-- x -->\nold\n<!-- end of x -->\nb\n";
        assert_eq!(
            replace(page, "x", "new\n").unwrap(),
            "a\n<!-- x -->\nnew\n<!-- end of x -->\nb\n"
        );
        assert!(
            replace("nothing", "x", "")
                .unwrap_err()
                .to_string()
                .contains("<!-- x -->")
        );
    }
}
