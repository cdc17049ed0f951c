//! Reads what a ResourceQuota lacks from the message with which it has rejected a Pod or a Job. Pure.
//!
//! The API server reports this only as text, in an error or in the Job's Event.

use std::collections::BTreeMap;

use ashlar_controller_model::kubernetes::quantity;

use crate::executor::job::diagnosis::PodCreation;

#[derive(Clone, Debug, PartialEq)]
pub(in crate::executor::job) struct Shortage {
    pub(super) quota: String,
    /// The requested amounts of the resources that the quota lacks.
    pub(super) requested: BTreeMap<String, f64>,
    /// The amounts of those resources that were free at the rejection.
    pub(super) free: BTreeMap<String, f64>,
    /// Whether the request would exceed even an unused quota.
    pub(super) is_permanent: bool,
    /// The API server's description.
    pub(super) text: String,
}

impl Shortage {
    pub(in crate::executor::job) fn of(creation: &PodCreation) -> Option<Self> {
        match creation {
            PodCreation::Rejected(cause) => Self::parse(cause),
            _ => None,
        }
    }

    pub(in crate::executor::job) fn parse(message: &str) -> Option<Self> {
        let text = &message[message.find("exceeded quota: ")?..];
        let (quota, rest) = text.split_once(": ")?.1.split_once(", requested: ")?;
        let (requested, rest) = rest.split_once(", used: ")?;
        let (used, limited) = rest.split_once(", limited: ")?;

        let (requested, used, limited) = (amounts(requested)?, amounts(used)?, amounts(limited)?);
        let free = |(resource, limit): (&String, &f64)| {
            (resource.clone(), limit - used.get(resource).unwrap_or(&0.0))
        };
        let exceeds_limit = |(resource, amount)| limited.get(resource).is_some_and(|limit| amount > limit);
        Some(Self {
            quota: quota.to_owned(),
            is_permanent: requested.iter().any(exceeds_limit),
            free: limited.iter().map(free).collect(),
            requested,
            text: text.to_owned(),
        })
    }
}

/// Parses a list such as `limits.memory=2Gi,pods=1`.
fn amounts(list: &str) -> Option<BTreeMap<String, f64>> {
    let parse = |item: &str| {
        let (resource, amount) = item.split_once('=')?;
        Some((resource.to_owned(), quantity::parse(amount)?))
    };
    list.split(',').map(parse).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(requested: &str, limited: &str) -> Shortage {
        let message = format!(
            r#"Error creating: pods "a-x" is forbidden: exceeded quota: team, requested: {requested}, used: pods=1, limited: {limited}"#
        );
        Shortage::parse(&message).unwrap()
    }

    #[test]
    fn a_shortage_is_permanent_if_any_request_exceeds_its_limit() {
        let shortage = parse("limits.memory=2Gi,pods=1", "limits.memory=2048Mi,pods=1");
        assert_eq!(
            (
                &*shortage.quota,
                shortage.requested["pods"],
                shortage.is_permanent
            ),
            ("team", 1.0, false)
        );
        assert!(parse("limits.memory=2Gi,pods=1", "limits.memory=2G,pods=1").is_permanent);
        assert!(parse("count/jobs.batch=1", "count/jobs.batch=0").is_permanent);
    }

    #[test]
    fn a_long_rejection_is_read_whole() {
        let list =
            Vec::from_iter((0..9).map(|index| format!("requests.example.com/device-{index}=1"))).join(",");
        let message = format!("exceeded quota: team, requested: {list}, used: {list}, limited: {list}");
        let shortage = Shortage::of(&PodCreation::rejected(&message)).unwrap();
        assert_eq!(shortage.free.len(), 9);
    }

    #[test]
    fn other_rejections_are_no_shortage() {
        for message in [
            "failed quota: team: must specify limits.cpu for: ashlar",
            "status unknown for quota: team, resources: pods",
            "exceeded quota: team, requested: pods=1, used: pods=1, limi",
        ] {
            assert_eq!(Shortage::parse(message), None, "{message}");
        }
    }
}
