//! The message with which the released admission policy denies an Operation of the type `Preview`.

/// Corrects the role in such a denial. The policy names `state-admin` for every verb, but only `approver` grants `preview`.
/// Returns `None` for any other message.
pub fn correct(denial: &str) -> Option<String> {
    let is_about_preview = denial.contains("needs the verb preview ");
    is_about_preview.then(|| denial.replace("-state-admin grants", "-approver grants"))
}
