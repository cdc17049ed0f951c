//! Parses the messages that operators up to 0.2.0 wrote in the condition `StillDesired`.
//!
//! That condition says that a GitOps tool may still desire a deleted Workspace, so its destroy needs approval. The
//! *evidence* is the reason to believe so. Those releases recorded it only in the message.

const LOOKALIKE_START: &str = "Workspace \"";
const LOOKALIKE_END: &str = "\" may replace this one, but ";

/// A phrase from the message of each kind of evidence other than a lookalike.
const OTHER_PHRASES: [&str; 8] = [
    " still desires this Workspace, so the deletion may be a move or a forced sync.",
    " has not yet created Workspace ",
    " cannot compare its manifests, so it may desire this Workspace.",
    " cannot build or apply its manifests, so it may desire this Workspace.",
    "A sync applied this Workspace after its deletion, ",
    " applied the namespace after its deletion, ",
    " of the same Application awaits a handover, ",
    "This Workspace or a successor was still desired after the deletion, ",
];

/// The kind of evidence that a message describes.
#[derive(Debug, PartialEq)]
pub enum ReleasedEvidence<'a> {
    /// Another Workspace looks like the successor of the deleted one, but uses a different state.
    Lookalike {
        /// The namespace of that Workspace.
        namespace: &'a str,
        /// Its name.
        name: &'a str,
    },
    /// Any other evidence.
    Other,
}

/// Returns `None` if no release wrote this message.
pub fn parse(message: &str) -> Option<ReleasedEvidence<'_>> {
    if OTHER_PHRASES.iter().any(|phrase| message.contains(phrase)) {
        return Some(ReleasedEvidence::Other);
    }

    let (key, _) = message.strip_prefix(LOOKALIKE_START)?.split_once(LOOKALIKE_END)?;
    let (namespace, name) = key.split_once('/')?;
    Some(ReleasedEvidence::Lookalike { namespace, name })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lookalike_is_distinguished_from_other_evidence_and_from_unknown_text() {
        let lookalike = ReleasedEvidence::Lookalike {
            namespace: "prod",
            name: "app",
        };
        for (message, expected) in [
            (
                r#"Workspace "prod/app" may replace this one, but it names another state. It may therefore create duplicate resources."#,
                Some(lookalike),
            ),
            (
                r#"Workspace "web" of the same Application awaits a handover, so this one may have been renamed too."#,
                Some(ReleasedEvidence::Other),
            ),
            (
                r#"Application "argocd/infra" cannot compare its manifests, so it may desire this Workspace."#,
                Some(ReleasedEvidence::Other),
            ),
            (r#"The successor may be Workspace "prod/app"."#, None),
        ] {
            assert_eq!(parse(message), expected, "{message}");
        }
    }
}
