//! `cargo xtask bench`: the time and memory that Ashlar needs, beside Terraform and OpenTofu on the same machine.

mod backend;
mod console;
mod engine;
mod eval;
mod eval_rows;
mod fleet;
mod instructions;
mod layers;
mod measure;
mod provider_configs;
mod providers;
mod pull_requests;
mod schema;
mod shapes;
mod state;
mod table;
mod tree;
mod tree_config;
mod warm;
mod watch;
mod workdir;

use anyhow::Result;

/// Compare run time and memory use with Terraform, or measure the operator at scale.
#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(subcommand)]
    what: What,
}

#[derive(clap::Subcommand)]
enum What {
    Console(console::Args),
    Engine(engine::Args),
    Eval(eval::Args),
    Fleet(fleet::Args),
    Instructions(instructions::Args),
    Providers(providers::Args),
    PullRequests(pull_requests::Args),
    Schema(schema::Args),
    State(state::Args),
    Tree(tree::Args),
    Warm(warm::Args),
}

pub(crate) fn run(args: &Args) -> Result<()> {
    match &args.what {
        What::Console(args) => console::run(args),
        What::Engine(args) => engine::run(args),
        What::Eval(args) => eval::run(args),
        What::Fleet(args) => fleet::run(args),
        What::Instructions(args) => instructions::run(args),
        What::Providers(args) => providers::run(args),
        What::PullRequests(args) => pull_requests::run(args),
        What::Schema(args) => schema::run(args),
        What::State(args) => state::run(args),
        What::Tree(args) => tree::run(args),
        What::Warm(args) => warm::run(args),
    }
}
