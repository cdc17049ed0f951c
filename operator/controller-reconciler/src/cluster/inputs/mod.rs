//! Reads the objects that a Workspace refers to.
//!
//! | Module | Subject |
//! |---|---|
//! | `objects` | Secrets and ConfigMaps |
//! | `flux` | The artifacts of Flux sources |
//! | `output_states` | The states of dependencies, for their outputs |
//! | `service_accounts` | The identity with which a Workspace's references are read |

pub mod flux;
pub mod objects;
pub mod output_states;
pub mod service_accounts;
