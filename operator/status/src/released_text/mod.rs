//! Recognizes text that released operators stored in a status. No other code derives behaviour from a message.
//!
//! Earlier releases recorded some facts only in a sentence. The current operator records them in typed form, so the text
//! in this module is frozen, and rewording a current message never requires a change here.

pub mod check_result;
pub mod hcp_cutover;
pub mod omitted_errors;
pub mod outdated_crd;
pub mod plan_summary;
pub mod prevented_destroy;
pub mod preview_limit;
pub mod preview_role;
pub mod rule_result;
pub mod still_desired;
