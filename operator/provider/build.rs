//! Compiles the plugin protocol from `proto/` with protox, so that no protoc is needed.

use std::{error::Error, path::Path};

fn main() -> Result<(), Box<dyn Error>> {
    // Read at run time, because several checkouts may share a build directory, and this program with it.
    let manifest = std::env::var_os("CARGO_MANIFEST_DIR")
        .ok_or("CARGO_MANIFEST_DIR is not set: run this through cargo")?;
    let directory = Path::new(&manifest).join("../../proto");
    println!("cargo::rerun-if-changed={}", directory.display());

    let files = ["tfplugin5.proto", "tfplugin6.proto", "goplugin.proto"];
    let descriptors = protox::compile(files, [&directory])?;
    tonic_prost_build::configure()
        .build_server(false)
        .build_transport(false)
        .codec_path("crate::codec::Bounded")
        .compile_fds(descriptors)?;
    Ok(())
}
