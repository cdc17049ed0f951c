//! The *gate*, which decides whether a plan is applied.
//!
//! | Module | Contents |
//! |---|---|
//! | `approval` | A Workspace's approval settings, and the `PlanApproval` kind |
//! | `policy` | The `PlanPolicy` kind, and apply windows |
//! | `check`, `check_result` | Containers that examine a plan, and their results |
//! | `hold` | Changes that need approval in every plan |
//! | `obstacle` | The gate's result: the reasons for which a plan is not applied |

pub(crate) mod approval;
pub(crate) mod check;
pub(crate) mod check_result;
pub(crate) mod hold;
pub(crate) mod obstacle;
pub(crate) mod policy;
