//! Sets the linker options.

mod link;

fn main() {
    println!("cargo::rerun-if-changed=link.rs");
    link::configure();
}
