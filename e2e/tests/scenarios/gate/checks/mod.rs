//! Rules with checks. The init container is the real one, and the tool is a shell script.

mod fixture;
mod inputs;
mod lifecycle;
mod verdicts;
