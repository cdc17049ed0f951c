//! The signs in a message that a module's backend is HCP Terraform. Without a trial plan, no field of the status says so.

/// The start of the warning that the plan of a cut-over has.
const ADVICE: &str = "HCP Terraform's own runs must stop";

/// Whether a warning or a condition's message is about a state in HCP Terraform.
pub fn is_mentioned(message: &str) -> bool {
    message.contains("hcp://") || message.contains(ADVICE)
}
