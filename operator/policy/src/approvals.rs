//! Counts the PlanApprovals of one plan.
//!
//! The reconciler calls [`tally_with_extra_approvers`] to find out whether a plan has the approvals that it needs, and whether a user
//! rejected it. A PlanApproval can be an approval or a rejection, so it is called a *review* here.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    ApprovalDecision, ApprovalRequirement, Approver, IgnoredApproval, PlanApprovalSpec, escape_line,
    escape_prose, parse_duration,
};
use jiff::Timestamp;

const MAX_COMMENT_CHARS: usize = 200;

/// A PlanApproval of the plan.
#[derive(Clone, Debug, PartialEq)]
pub struct Review {
    /// The name of the object.
    pub name: String,
    /// When the API server created the object.
    pub created: Timestamp,
    /// The content of the object.
    pub spec: PlanApprovalSpec,
    /// Why the approver's identity is not verified. `None` if it is verified.
    pub unverified: Option<String>,
}

/// The users who wrote the change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Authors {
    /// The usernames of the known authors.
    pub known: BTreeSet<String>,
    /// Whether `known` contains every author.
    pub complete: bool,
}

/// A requirement that is not met.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shortfall {
    /// The index of the requirement.
    pub requirement: usize,
    /// The number of approvals that count.
    pub present: usize,
    /// The number of approvals that are needed.
    pub needed: usize,
}

/// The state of a plan's approvals.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tally {
    /// Approvals that count towards at least one requirement.
    pub approvers: Vec<Approver>,
    /// Rejections that the same user has not replaced with an approval.
    pub rejected_by: Vec<Approver>,
    /// Approvals that count towards no requirement.
    pub ignored: Vec<IgnoredApproval>,
    /// Requirements that are not met.
    pub shortfalls: Vec<Shortfall>,
    /// When the next approval expires.
    pub next_expiry: Option<Timestamp>,
}

/// Counts the `reviews` against each of the `requirements` separately. Only a user's latest decision counts.
///
/// An unverified approval never counts. An unverified rejection does, because ignoring it could cause an apply.
///
/// If an author is unknown, a requirement with `excludeAuthor` needs an *extra approval*, because one of the approvers
/// may be that author. This function lets no known author give it.
pub fn tally(
    reviews: &[Review],
    requirements: &[ApprovalRequirement],
    authors: &Authors,
    now: Timestamp,
) -> Tally {
    tally_with_extra_approvers(reviews, requirements, authors, &BTreeSet::new(), now)
}

/// Like [`tally`], but one of the known authors in `extra_approvers` may give the extra approval.
///
/// A requirement for N approvals is then met by N + 1 users, so the change of each author has N other approvers. That
/// holds only if each username is one person. Do not list an account that an author can also use.
pub fn tally_with_extra_approvers(
    reviews: &[Review],
    requirements: &[ApprovalRequirement],
    authors: &Authors,
    extra_approvers: &BTreeSet<String>,
    now: Timestamp,
) -> Tally {
    let mut tally = Tally::default();
    let mut counts = vec![0; requirements.len()];
    let exclusions: Vec<_> = requirements
        .iter()
        .map(|requirement| Exclusion::new(reviews, requirement, authors, extra_approvers, now))
        .collect();

    for review in latest_by_user(reviews) {
        if is_rejection(review) {
            tally.rejected_by.push(approver(review, reviews));
            continue;
        }

        let mut is_counted = false;
        let mut first_objection = None;
        for ((requirement, exclusion), count) in requirements.iter().zip(&exclusions).zip(&mut counts) {
            match check(review, requirement, exclusion, now) {
                Ok(expiry) => {
                    *count += 1;
                    is_counted = true;
                    tally.next_expiry = tally.next_expiry.into_iter().chain(expiry).min();
                }
                Err(cause) => first_objection = first_objection.or(Some(cause)),
            }
        }

        match first_objection {
            Some(message) if !is_counted => tally.ignored.push(IgnoredApproval {
                username: escape_line(&review.spec.approver),
                plan_approval: review.name.clone(),
                message,
            }),
            message => tally.approvers.push(Approver {
                message,
                ..approver(review, reviews)
            }),
        }
    }

    for (index, (requirement, present)) in requirements.iter().zip(counts).enumerate() {
        let extra = usize::from(needs_extra_approval(requirement, authors));
        let needed = usize::try_from(requirement.count).unwrap_or(0).max(1) + extra;
        if present < needed {
            tally.shortfalls.push(Shortfall {
                requirement: index,
                present,
                needed,
            });
        }
    }
    tally
}

fn needs_extra_approval(requirement: &ApprovalRequirement, authors: &Authors) -> bool {
    requirement.exclude_author && !authors.complete
}

/// The known authors whose approvals do not count towards one requirement.
#[derive(Default)]
struct Exclusion<'a> {
    users: BTreeSet<&'a String>,
    /// Whether another known author has given the extra approval.
    is_extra_given: bool,
}

impl<'a> Exclusion<'a> {
    /// The earliest valid approval of an extra approver counts, so a later one does not displace it.
    fn new(
        reviews: &[Review],
        requirement: &ApprovalRequirement,
        authors: &'a Authors,
        extra_approvers: &BTreeSet<String>,
        now: Timestamp,
    ) -> Self {
        if !requirement.exclude_author {
            return Self::default();
        }

        let can_be_extra = |review: &&Review| {
            needs_extra_approval(requirement, authors)
                && extra_approvers.contains(&review.spec.approver)
                && !is_rejection(review)
                && check(review, requirement, &Self::default(), now).is_ok()
        };
        let extra = latest_by_user(reviews)
            .filter(can_be_extra)
            .min_by_key(|review| review.created);

        let mut users: BTreeSet<_> = authors.known.iter().collect();
        let is_extra_given = extra.is_some_and(|review| users.remove(&review.spec.approver));
        Self {
            users,
            is_extra_given,
        }
    }
}

fn is_rejection(review: &Review) -> bool {
    review.spec.decision == ApprovalDecision::Reject
}

/// Each user's latest decision. Within the same second, a rejection wins. An unverified approval is returned only if
/// the user has no other decision.
fn latest_by_user(reviews: &[Review]) -> impl Iterator<Item = &Review> {
    let mut ordered: Vec<_> = reviews.iter().collect();
    // A later entry replaces an earlier one in the map below, so the review that must win sorts last.
    ordered.sort_by_key(|review| {
        let is_effective = is_rejection(review) || review.unverified.is_none();
        (is_effective, review.created, is_rejection(review), &review.name)
    });

    let mut latest = BTreeMap::new();
    for review in ordered {
        latest.insert(&review.spec.approver, review);
    }
    latest.into_values()
}

/// Checks whether an approval counts towards a requirement. Returns when it expires, if ever, or why it does not count.
fn check(
    review: &Review,
    requirement: &ApprovalRequirement,
    exclusion: &Exclusion<'_>,
    now: Timestamp,
) -> Result<Option<Timestamp>, String> {
    if let Some(cause) = &review.unverified {
        return Err(cause.clone());
    }
    if exclusion.users.contains(&review.spec.approver) {
        let mut cause = "the approver is an author of the change".to_owned();
        if exclusion.is_extra_given {
            cause += ", and another author has approved it";
        }
        return Err(cause);
    }

    let groups = &requirement.groups;
    if !groups.is_empty() && !groups.iter().any(|group| review.spec.groups.contains(group)) {
        return Err(format!(
            "the groups in the PlanApproval do not include {:.200}",
            escape_line(&groups.join(" or "))
        ));
    }

    let Some(lifetime) = &requirement.expire_after else {
        return Ok(None);
    };
    let expiry = parse_duration(lifetime).and_then(|lifetime| review.created.checked_add(lifetime).ok());
    match expiry {
        Some(expiry) if expiry > now => Ok(Some(expiry)),
        _ => Err(format!("it expired after {lifetime}")),
    }
}

/// Builds the status entry for a review. The entry's comment joins the comments of all reviews in which the same user
/// made the same decision. Comments of other unverified reviews are left out.
fn approver(review: &Review, all: &[Review]) -> Approver {
    let mut own: Vec<_> = all
        .iter()
        .filter(|other| {
            let is_same_user = other.spec.approver == review.spec.approver;
            let is_trusted = other.unverified.is_none() || other.name == review.name;
            is_same_user && is_trusted && other.spec.decision == review.spec.decision
        })
        .collect();
    own.sort_by_key(|other| (other.created, &other.name));

    let mut comments: Vec<_> = own
        .iter()
        .filter_map(|other| other.spec.comment.as_deref())
        .collect();
    comments.dedup();
    let comment = escape_prose(&comments.join("; "))
        .chars()
        .take(MAX_COMMENT_CHARS)
        .collect();

    Approver {
        username: escape_line(&review.spec.approver),
        plan_approval: review.name.clone(),
        time: review.created.into(),
        comment: (!comments.is_empty()).then_some(comment),
        message: None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// `alice` approves, `-alice` rejects and `?alice` is unverified. Entries are one second apart. Bob is in the group `sre`.
    fn reviews(script: &str) -> Vec<Review> {
        let review = |(second, word): (i64, &str)| Review {
            name: format!("r{second}"),
            created: Timestamp::from_second(second).unwrap(),
            spec: PlanApprovalSpec {
                approver: word.trim_start_matches(['-', '?']).to_owned(),
                decision: if word.contains('-') {
                    ApprovalDecision::Reject
                } else {
                    ApprovalDecision::Approve
                },
                groups: Vec::from_iter((word == "bob").then(|| "sre".to_owned())),
                ..PlanApprovalSpec::default()
            },
            unverified: word.contains('?').then(|| "unverified".to_owned()),
        };
        (0..).zip(script.split_whitespace()).map(review).collect()
    }

    /// Alice is an author, and the time is 10.
    fn count(reviews: &[Review], requirements: Value, complete: bool) -> Tally {
        let requirements: Vec<_> = serde_json::from_value(requirements).unwrap();
        let known = ["alice".to_owned()].into();
        tally(
            reviews,
            &requirements,
            &Authors { known, complete },
            Timestamp::from_second(10).unwrap(),
        )
    }

    fn passes(script: &str, requirements: Value) -> bool {
        let tally = count(&reviews(script), requirements, true);
        tally.shortfalls.is_empty() && tally.rejected_by.is_empty()
    }

    #[test]
    fn only_distinct_verified_users_count() {
        assert!(!passes("", json!([{}])));
        assert!(passes("alice bob", json!([{"count": 2}])));
        assert!(!passes("bob bob", json!([{"count": 2}])));
        assert!(!passes("bob ?carol", json!([{"count": 2}])));
        assert!(passes("bob ?bob", json!([{}])));
    }

    #[test]
    fn each_requirement_must_be_met() {
        let both = json!([{"count": 2}, {"groups": ["dba", "sre"]}]);
        assert!(passes("alice bob", both.clone()));
        assert!(!passes("alice carol", both.clone()));
        assert!(!passes("bob", both));
    }

    #[test]
    fn authors_do_not_count_and_an_unknown_author_needs_one_more() {
        let requirement = json!([{"excludeAuthor": true}]);
        assert!(passes("bob", requirement.clone()));
        assert!(
            count(&reviews("alice"), requirement.clone(), true).ignored[0]
                .message
                .contains("author")
        );
        assert_eq!(
            count(&reviews("alice bob"), requirement.clone(), false).shortfalls[0].needed,
            2
        );
        assert!(
            count(&reviews("bob carol"), requirement, false)
                .shortfalls
                .is_empty()
        );
    }

    /// Alice, Dave and `ci` are known authors, and `ci` is no person. Returns the users whose approvals count, and
    /// whether they meet the requirement.
    fn counted(script: &str, mut requirement: Value, complete: bool) -> (String, bool) {
        requirement["excludeAuthor"] = json!(true);
        let users = |names: &str| names.split(' ').map(str::to_owned).collect();
        let authors = Authors {
            known: users("alice dave ci"),
            complete,
        };
        let tally = tally_with_extra_approvers(
            &reviews(script),
            &[serde_json::from_value(requirement).unwrap()],
            &authors,
            &users("alice dave"),
            Timestamp::from_second(10).unwrap(),
        );
        let names = Vec::from_iter(tally.approvers.into_iter().map(|approver| approver.username));
        (names.join(" "), tally.shortfalls.is_empty())
    }

    // Guards: guarantee an-apply-matches-its-review
    #[test]
    fn a_known_author_gives_only_the_extra_approval() {
        for (script, requirement, complete, users, is_met) in [
            ("alice bob", json!({}), false, "alice bob", true),
            ("alice alice", json!({}), false, "alice", false),
            ("bob", json!({}), false, "bob", false),
            ("dave alice", json!({}), false, "dave", false),
            ("ci bob", json!({}), false, "bob", false),
            ("alice", json!({}), true, "", false),
            ("alice bob", json!({"count": 2}), true, "bob", false),
            ("alice dave bob", json!({"count": 2}), false, "alice bob", false),
            (
                "alice bob carol",
                json!({"count": 2}),
                false,
                "alice bob carol",
                true,
            ),
            // An approval that does not count leaves the extra one to the next author.
            ("?alice dave bob", json!({}), false, "bob dave", true),
            ("-alice dave", json!({}), false, "dave", false),
            (
                "alice dave bob",
                json!({"expireAfter": "10s"}),
                false,
                "bob dave",
                true,
            ),
            ("alice bob", json!({"groups": ["sre"]}), false, "bob", false),
        ] {
            let found = counted(script, requirement.clone(), complete);
            assert_eq!(
                found,
                (users.to_owned(), is_met),
                "{script} {requirement} {complete}"
            );
        }
    }

    #[test]
    fn approvals_expire_and_can_be_renewed() {
        let requirement = json!([{"expireAfter": "10s"}]);
        assert!(!passes("bob", requirement.clone()));
        assert_eq!(
            count(&reviews("bob bob"), requirement.clone(), true).next_expiry,
            Timestamp::from_second(11).ok()
        );
        assert!(!passes("-bob carol", requirement));
        let partial = count(&reviews("bob"), json!([{}, {"expireAfter": "10s"}]), true);
        assert_eq!(
            partial.approvers[0].message.as_deref(),
            Some("it expired after 10s")
        );
    }

    #[test]
    fn a_rejection_lasts_until_the_same_user_approves() {
        assert!(!passes("bob -bob", json!([{}])));
        assert!(!passes("-bob alice carol", json!([{}])));
        assert!(!passes("-bob ?bob alice", json!([{}])));
        assert!(!passes("?-bob alice", json!([{}])));
        assert!(passes("-bob bob", json!([{}])));
        let mut tie = reviews("-bob bob");
        tie[1].created = tie[0].created;
        assert_eq!(count(&tie, json!([{}]), true).rejected_by.len(), 1);
    }
}
