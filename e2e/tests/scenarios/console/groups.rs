//! The review of a large plan.

use anyhow::Result;
use serde_json::json;

use super::{app_path, check_page, open_local, start_browser};
use crate::team::{APP, Team};

const OUTLIER: &str = r#"module.service["s17"].terraform_data.bucket["b07"]"#;

#[test]
fn the_outlier_is_on_the_first_screen_and_groups_lead_to_every_diff() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-groups", &[])?;
    let namespace = &team.namespace;
    let files = json!({
        "main.tf": include_str!("../large_plan/main.tf"),
        "service/main.tf": include_str!("../large_plan/service/main.tf"),
    });
    namespace.apply_workspace(APP, &json!({"source": {"inline": {"files": files}}}))?;
    let first = namespace.pending(APP, "")?;
    namespace.approve(APP, &first)?;
    team.wait_applied(1)?;
    namespace.patch(
        APP,
        &json!({"spec": {"variables": [{"name": "release", "value": "v2"}]}}),
    )?;
    namespace.pending(APP, &first)?;
    let console = open_local(&browser, namespace, "bob")?;
    let open = |query: &str| browser.open(&console.url(&app_path(namespace, &format!("/plan{query}"))));
    let rows = || browser.run("return document.querySelectorAll('.card > .change').length");

    open("")?;
    let outliers = browser.text("#outliers")?;
    assert!(
        outliers.contains(OUTLIER) && outliers.contains("public-read"),
        "{outliers}"
    );
    for width in [390, 1280] {
        browser.emulate(width, "light")?;
        let is_visible =
            "return document.getElementById('outliers').getBoundingClientRect().bottom < innerHeight";
        assert_eq!(browser.run(is_visible)?, true, "at {width} pixels");
    }
    browser.wait_for(".destructions .attributes", "forced by")?;
    browser.click("#outliers a")?;
    browser.wait_for(".change[open] .diff", "public-read")?;

    open("?search=public-read")?;
    assert_eq!(rows()?, 1);
    browser.wait_for(".change summary", OUTLIER)?;

    open("?action=update")?;
    assert_eq!(rows()?, 2);
    browser.wait_for(".change .badge", "287 identical")?;
    browser.click(".change:has(.members) > summary")?;
    browser.click(".members summary")?;
    browser.wait_for(".members .change", "will be updated in-place")?;
    check_page(&browser)?;
    browser.click(".members > .card-footer a")?;
    browser.click("[rel=next]")?;
    browser.wait_for(".pager", "51–100 of 287")
}
