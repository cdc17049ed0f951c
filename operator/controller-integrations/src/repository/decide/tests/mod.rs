//! Plays sequences of events through the decision, with a fake host and a fake executor in place of `observe` and `act`.
//!
//! Every step of every sequence is judged: a success, whether stored or posted, needs a finished preview of each Workspace.

mod executor;
mod host;
mod judge;
mod model_check;
mod sequences;
mod simulation;
