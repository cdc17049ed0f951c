//! Links this program like `ashlar`, because it also starts itself for each provider.

#[path = "../../operator/cli/link.rs"]
mod link;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    link::configure();
}
