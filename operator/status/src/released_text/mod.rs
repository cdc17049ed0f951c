//! Recognizes text that released operators stored in a status. No other code derives behaviour from a message.
//!
//! Earlier releases recorded some facts only in a sentence. The current operator records them in typed form, so the text
//! in this module is frozen, and rewording a current message never requires a change here.
//!
//! | Module | Recognizes |
//! |---|---|
//! | [`check_result`] | A check that lacked its exported plan |
//! | [`hcp_cutover`] | A state in HCP Terraform |
//! | [`omitted_errors`] | The count of the errors that a failure message omits |
//! | [`outdated_crd`] | The failure for a CRD that drops status fields |
//! | [`plan_summary`] | The counts in the one-line summary of a plan |
//! | [`prevented_destroy`] | A plan that `prevent_destroy` has stopped |
//! | [`preview_limit`] | A preview that waits because of `maxOpen` |
//! | [`preview_role`] | The denial of a `Preview` Operation that names the wrong role |
//! | [`rule_result`] | Why a rule was inconclusive |
//! | [`still_desired`] | The evidence in the condition `StillDesired` |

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
