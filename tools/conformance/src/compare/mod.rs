//! Plans a directory with Terraform and Ashlar, and compares their plans and their requests to providers.
//!
//! `directories` takes existing configurations, and `generated` creates them from provider schemas.

pub(crate) mod directories;
mod engines;
pub(crate) mod generated;
mod generator;
mod requests;

use ashlar_plan::show::{Difference, compare_plans};

use self::engines::Planned;
use crate::{
    exception::{Exception, Exceptions},
    report::{Mismatch, Verdict},
};

fn differences(terraform: &Planned, ashlar: &Planned) -> Vec<Difference> {
    let mut found = compare_plans(&terraform.plan, &ashlar.plan);
    found.extend(requests::compare(&terraform.requests, &ashlar.requests));
    found
}

/// Returns the verdict of a case. `unstable` contains the differences between two Terraform plans of the same
/// configuration, and `replaces` is true if Terraform's plan replaces a resource.
fn classify(found: &[Difference], unstable: &[Difference], replaces: bool) -> Verdict {
    let (mut used, mut remaining) = (Exceptions::new(), Vec::new());
    // Each unstable value permits one difference, because the requests for one resource type share their subject.
    let mut unstable = Vec::from_iter(unstable);
    for difference in found {
        let is_same =
            |other: &&Difference| (&other.subject, &other.path) == (&difference.subject, &difference.path);
        if difference.is_extra_masking && replaces {
            used.insert(Exception::ReplacementSensitivity);
        } else if let Some(index) = unstable.iter().position(is_same) {
            unstable.swap_remove(index);
            used.insert(Exception::GeneratedValue);
        } else {
            remaining.push(format!("\n    {difference}"));
        }
    }
    if remaining.is_empty() {
        return Ok(used);
    }
    Err(Mismatch::new(
        "no differences",
        format!("{}:{}", remaining.len(), remaining.concat()),
    ))
}

fn is_replacement(resource_change: &serde_json::Value) -> bool {
    resource_change["change"]["actions"]
        .as_array()
        .is_some_and(|actions| actions.len() == 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn difference(path: &str, is_extra_masking: bool) -> [Difference; 1] {
        let text = String::new;
        [Difference {
            subject: text(),
            path: path.to_owned(),
            terraform: text(),
            ashlar: text(),
            is_extra_masking,
        }]
    }

    #[test]
    fn only_paths_that_vary_in_terraform_may_differ() {
        let found = difference("a", false);
        assert_eq!(
            classify(&found, &found, false).unwrap(),
            [Exception::GeneratedValue].into()
        );
        assert!(classify(&found, &difference("b", false), true).is_err());
        assert!(classify(&[found.clone(), found.clone()].concat(), &found, false).is_err());
    }

    #[test]
    fn extra_masking_is_accepted_only_with_a_replacement() {
        let found = difference("a", true);
        assert_eq!(
            classify(&found, &[], true).unwrap(),
            [Exception::ReplacementSensitivity].into()
        );
        assert!(classify(&found, &[], false).is_err());
    }
}
