//! Derives a Kubernetes user from the claims of a verified ID token, for a read-only console. Pure.
//!
//! A console is read-only if the API server does not trust the issuer. The API server then cannot identify the user
//! from the token, so the console derives the name and groups for its SubjectAccessReviews itself.

use serde_json::Value as Json;

use crate::{args::ClaimMapping, cluster::user::User};

/// The prefix of the users and groups that Kubernetes reserves. Such a user is rejected, and such a group is dropped.
/// Otherwise anyone who can name a group at the issuer could join `system:masters`.
const RESERVED: &str = "system:";

/// Returns the user that `mapping` selects from the claims, or the message for a failed sign-in.
pub(super) fn user(claims: &Json, mapping: &ClaimMapping) -> Result<User, String> {
    let claim = &mapping.username_claim;
    let name = claims[claim]
        .as_str()
        .filter(|name| !name.is_empty())
        .ok_or_else(|| {
            format!("The ID token has no claim {claim:?}. Check the console's scopes and its username claim.")
        })?;
    // A token without `email_verified` counts as verified. That claim can be a boolean or a string.
    let is_verified = claims
        .get("email_verified")
        .is_none_or(|verified| *verified == true || verified == "true");
    if claim == "email" && !is_verified {
        return Err("The issuer has not verified your email address.".to_owned());
    }

    let name = format!("{}{name}", mapping.username_prefix);
    if name.starts_with(RESERVED) {
        return Err(format!("The username {name:?} is reserved."));
    }

    // The claim is a list, or a single group.
    let groups = match &claims[&mapping.groups_claim] {
        Json::Array(groups) => groups.as_slice(),
        group => std::slice::from_ref(group),
    };
    let groups = groups
        .iter()
        .filter_map(Json::as_str)
        .map(|group| format!("{}{group}", mapping.groups_prefix));
    let groups = groups.filter(|group| !group.starts_with(RESERVED));
    Ok(User {
        name,
        groups: groups.chain(["system:authenticated".to_owned()]).collect(),
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    // Guards: console claims
    #[test]
    fn reserved_and_unverified_names_are_not_accepted() {
        let mapping = ClaimMapping {
            username_claim: "email".to_owned(),
            username_prefix: String::new(),
            groups_claim: "groups".to_owned(),
            groups_prefix: String::new(),
        };
        for (claims, expected) in [
            (
                json!({"email": "a@b", "groups": ["dev", "system:masters", 1]}),
                Some("dev system:authenticated"),
            ),
            (
                json!({"email": "a@b", "email_verified": true, "groups": "dev"}),
                Some("dev system:authenticated"),
            ),
            (json!({"email": "a@b", "email_verified": false}), None),
            (json!({"email": "system:admin"}), None),
            (json!({"sub": "1"}), None),
        ] {
            let groups = user(&claims, &mapping).ok().map(|user| user.groups.join(" "));
            assert_eq!(groups.as_deref(), expected, "{claims}");
        }
    }

    // Guards: console claims
    #[test]
    fn the_username_and_the_groups_get_their_prefixes() {
        let mapping = ClaimMapping {
            username_claim: "sub".to_owned(),
            username_prefix: "user:".to_owned(),
            groups_claim: "roles".to_owned(),
            groups_prefix: "group:".to_owned(),
        };

        let mapped = user(&json!({"sub": "admin", "roles": ["dev"]}), &mapping).unwrap();

        assert_eq!(mapped.name, "user:admin");
        assert_eq!(mapped.groups, ["group:dev", "system:authenticated"]);
    }
}
