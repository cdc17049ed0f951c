//! Serializes the locations of the modules in a *bundle*, the set of files that a run receives.
//!
//! A preview receives a bundle whose modules are already loaded, and has no credentials to load them again. The
//! locations must therefore be sent with the bundle.

use std::sync::Arc;

use ashlar_addr::Module;
use ashlar_plan::PackagePin;
use ashlar_runner::ModuleLocations;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

type ModulePath = Vec<Arc<str>>;

#[derive(Serialize, Deserialize)]
struct Encoded {
    directories: Vec<(ModulePath, Arc<str>)>,
    packages: Vec<Package>,
}

#[derive(Serialize, Deserialize)]
struct Package {
    module: ModulePath,
    source: String,
    version: Option<String>,
    revision: String,
    digest: String,
}

pub(crate) fn serialize<S: Serializer>(
    locations: &Option<ModuleLocations>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let package = |(module, pin): (Module, PackagePin)| Package {
        module: module.0.to_vec(),
        source: pin.source,
        version: pin.version,
        revision: pin.revision,
        digest: pin.digest,
    };
    let directory = |(module, path): (Module, Arc<str>)| (module.0.to_vec(), path);

    let encode = |ModuleLocations { folders, packages }| Encoded {
        directories: folders.into_iter().map(directory).collect(),
        packages: packages.into_iter().map(package).collect(),
    };

    locations.clone().map(encode).serialize(serializer)
}

pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<ModuleLocations>, D::Error> {
    let module = |path: ModulePath| Module(path.into_iter().collect());
    let package = |package: Package| {
        let pin = PackagePin {
            source: package.source,
            version: package.version,
            revision: package.revision,
            digest: package.digest,
        };
        (module(package.module), pin)
    };
    let directory = |(path, directory)| (module(path), directory);

    let decode = |encoded: Encoded| ModuleLocations {
        folders: encoded.directories.into_iter().map(directory).collect(),
        packages: encoded.packages.into_iter().map(package).collect(),
    };

    Ok(Option::deserialize(deserializer)?.map(decode))
}
