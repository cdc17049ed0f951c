//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_install::Cache as _;
use ashlar_install::CliConfig as _;
use ashlar_install::ConfigError as _;
use ashlar_install::ConfigError::{Block as _, Syntax as _};
use ashlar_install::Digests as _;
use ashlar_install::Hashes as _;
use ashlar_install::InUse as _;
use ashlar_install::InstallError as _;
use ashlar_install::InstallError::{
    Answer as _, Broken as _, Checksum as _, Fetch as _, Gone as _, Host as _, Keep as _, Lay as _,
    Locked as _, Mirror as _, NoRegistry as _, NoVersion as _, NotFound as _, Override as _, Platform as _,
    Protocol as _, Query as _, Signature as _, Sums as _, Unknown as _,
};
use ashlar_install::Installation as _;
use ashlar_install::Installed as _;
use ashlar_install::Installer as _;
use ashlar_install::LayError as _;
use ashlar_install::LayError::{Read as _, Write as _};
use ashlar_install::Location as _;
use ashlar_install::Location::{Direct as _, Filesystem as _, Network as _, Oci as _};
use ashlar_install::Method as _;
use ashlar_install::MirrorError as _;
use ashlar_install::MirrorError::{Absent as _, NoBinary as _, NoVersion as _, Read as _, Unpack as _};
use ashlar_install::Mirrors as _;
use ashlar_install::Notice as _;
use ashlar_install::Notice::{Fetched as _, Fetching as _, Warning as _};
use ashlar_install::Package as _;
use ashlar_install::Pattern as _;
use ashlar_install::PatternError as _;
use ashlar_install::Platform as _;
use ashlar_install::PlatformError as _;
use ashlar_install::SignatureError as _;
use ashlar_install::SignatureError::{Key as _, Malformed as _, Revoked as _, Unknown as _, Wrong as _};
use ashlar_install::SumsError as _;
use ashlar_install::SumsError::{Contradiction as _, Malformed as _, Missing as _};
use ashlar_install::Template as _;
use ashlar_install::UnpackError as _;
use ashlar_install::UnpackError::{
    Entry as _, Full as _, Large as _, Larger as _, Many as _, Read as _, Write as _, Zip as _,
};
use ashlar_install::providers_in as _;
use ashlar_install::write_index as _;

// ashlar_install::Cache
const _: () = {
    fn name_usual_bytes() {
        let _ = <ashlar_install::Cache>::USUAL_BYTES;
    }
    fn name_usual_unpacked() {
        let _ = <ashlar_install::Cache>::USUAL_UNPACKED;
    }
    fn name_new() {
        let _ = <ashlar_install::Cache>::new;
    }
    fn name_with_unpacked() {
        let _ = <ashlar_install::Cache>::with_unpacked;
    }
};

// ashlar_install::CliConfig
const _: () = {
    fn fields(value: ashlar_install::CliConfig) {
        let _ = &value.installation;
        let _ = &value.plugin_cache;
        let _ = &value.tokens;
        let _ = &value.services;
        let _ = &value.has_helper;
    }
    fn name_parse() {
        let _ = <ashlar_install::CliConfig>::parse;
    }
    fn name_parse_value() {
        let _ = <ashlar_install::CliConfig>::parse_value;
    }
    fn name_and() {
        let _ = <ashlar_install::CliConfig>::and;
    }
};

// ashlar_install::ConfigError
const _: () = {
    fn variants(value: &ashlar_install::ConfigError) {
        match value {
            ashlar_install::ConfigError::Syntax { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::ConfigError::Block {
                name: f_name,
                what: f_what,
                ..
            } => {
                let _ = f_name;
                let _ = f_what;
            }
            _ => {}
        }
    }
};

// ashlar_install::Digests
const _: () = {
    fn name_kept_in() {
        let _ = <ashlar_install::Digests>::kept_in;
    }
    fn name_of() {
        let _ = <ashlar_install::Digests>::of;
    }
};

// ashlar_install::InstallError
const _: () = {
    fn variants(value: &ashlar_install::InstallError) {
        match value {
            ashlar_install::InstallError::Host {
                host: f_host,
                fault: f_fault,
                ..
            } => {
                let _ = f_host;
                let _ = f_fault;
            }
            ashlar_install::InstallError::NoRegistry {
                host: f_host,
                provider: f_provider,
                ..
            } => {
                let _ = f_host;
                let _ = f_provider;
            }
            ashlar_install::InstallError::Unknown {
                provider: f_provider, ..
            } => {
                let _ = f_provider;
            }
            ashlar_install::InstallError::NotFound {
                provider: f_provider,
                places: f_places,
                ..
            } => {
                let _ = f_provider;
                let _ = f_places;
            }
            ashlar_install::InstallError::NoVersion {
                provider: f_provider,
                constraints: f_constraints,
                asks: f_asks,
                versions: f_versions,
                ..
            } => {
                let _ = f_provider;
                let _ = f_constraints;
                let _ = f_asks;
                let _ = f_versions;
            }
            ashlar_install::InstallError::Gone {
                provider: f_provider,
                version: f_version,
                versions: f_versions,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_versions;
            }
            ashlar_install::InstallError::Query {
                provider: f_provider,
                place: f_place,
                fault: f_fault,
                ..
            } => {
                let _ = f_provider;
                let _ = f_place;
                let _ = f_fault;
            }
            ashlar_install::InstallError::Answer {
                provider: f_provider,
                place: f_place,
                why: f_why,
                ..
            } => {
                let _ = f_provider;
                let _ = f_place;
                let _ = f_why;
            }
            ashlar_install::InstallError::Platform {
                provider: f_provider,
                version: f_version,
                platform: f_platform,
                place: f_place,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_platform;
                let _ = f_place;
            }
            ashlar_install::InstallError::Protocol {
                provider: f_provider,
                version: f_version,
                protocols: f_protocols,
                closest: f_closest,
                constraints: f_constraints,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_protocols;
                let _ = f_closest;
                let _ = f_constraints;
            }
            ashlar_install::InstallError::Fetch {
                provider: f_provider,
                version: f_version,
                fault: f_fault,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_fault;
            }
            ashlar_install::InstallError::Sums {
                provider: f_provider,
                version: f_version,
                error: f_error,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_error;
            }
            ashlar_install::InstallError::Signature {
                provider: f_provider,
                version: f_version,
                error: f_error,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_error;
            }
            ashlar_install::InstallError::Checksum {
                provider: f_provider,
                version: f_version,
                place: f_place,
                found: f_found,
                wanted: f_wanted,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_place;
                let _ = f_found;
                let _ = f_wanted;
            }
            ashlar_install::InstallError::Locked {
                provider: f_provider,
                version: f_version,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
            }
            ashlar_install::InstallError::Keep {
                provider: f_provider,
                version: f_version,
                error: f_error,
                ..
            } => {
                let _ = f_provider;
                let _ = f_version;
                let _ = f_error;
            }
            ashlar_install::InstallError::Broken { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::InstallError::Lay { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::InstallError::Mirror { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::InstallError::Override {
                provider: f_provider,
                folder: f_folder,
                error: f_error,
                ..
            } => {
                let _ = f_provider;
                let _ = f_folder;
                let _ = f_error;
            }
            _ => {}
        }
    }
    fn name_is_absence() {
        let _ = <ashlar_install::InstallError>::is_absence;
    }
    fn name_asked() {
        let _ = <ashlar_install::InstallError>::asked;
    }
    fn name_is_passing() {
        let _ = <ashlar_install::InstallError>::is_passing;
    }
};

// ashlar_install::Installation
const _: () = {
    fn fields(value: ashlar_install::Installation) {
        let _ = &value.methods;
        let _ = &value.overrides;
    }
    fn name_of_folders() {
        let _ = <ashlar_install::Installation>::of_folders;
    }
    fn name_is_remote() {
        let _ = <ashlar_install::Installation>::is_remote;
    }
};

// ashlar_install::Installed
const _: () = {
    fn fields(value: ashlar_install::Installed) {
        let _ = &value.provider;
        let _ = &value.version;
        let _ = &value.folder;
        let _ = &value.hashes;
        let _ = &value.vouched;
        let _ = &value.in_use;
    }
    fn name_binary() {
        let _ = <ashlar_install::Installed>::binary;
    }
};

// ashlar_install::Installer
const _: () = {
    fn name_lay_out() {
        let _ = <ashlar_install::Installer>::lay_out;
    }
    fn name_versions() {
        let _ = <ashlar_install::Installer>::versions;
    }
    fn name_choose() {
        let _ = <ashlar_install::Installer>::choose;
    }
    fn name_fetches() {
        let _ = <ashlar_install::Installer>::FETCHES;
    }
    fn name_new() {
        let _ = <ashlar_install::Installer>::new;
    }
    fn name_of_folders() {
        let _ = <ashlar_install::Installer>::of_folders;
    }
    fn call_telling(
        a0: ashlar_install::Installer,
        a1: impl Fn(ashlar_install::Notice) + Send + Sync + 'static,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::telling(a0, a1)
    }
    fn name_with_plugin_cache() {
        let _ = <ashlar_install::Installer>::with_plugin_cache;
    }
    fn name_with_digests_in() {
        let _ = <ashlar_install::Installer>::with_digests_in;
    }
    fn name_digests() {
        let _ = <ashlar_install::Installer>::digests;
    }
    fn name_folders() {
        let _ = <ashlar_install::Installer>::folders;
    }
    fn name_overrides() {
        let _ = <ashlar_install::Installer>::overrides;
    }
    fn name_places() {
        let _ = <ashlar_install::Installer>::places;
    }
    fn name_overridden() {
        let _ = <ashlar_install::Installer>::overridden;
    }
    fn name_install() {
        let _ = <ashlar_install::Installer>::install;
    }
    fn name_install_for() {
        let _ = <ashlar_install::Installer>::install_for;
    }
};

// ashlar_install::LayError
const _: () = {
    fn variants(value: &ashlar_install::LayError) {
        match value {
            ashlar_install::LayError::Write { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_install::LayError::Read { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};

// ashlar_install::Location
const _: () = {
    fn variants(value: &ashlar_install::Location) {
        match value {
            ashlar_install::Location::Direct => {}
            ashlar_install::Location::Filesystem { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::Location::Network { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::Location::Oci { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_is_remote() {
        let _ = <ashlar_install::Location>::is_remote;
    }
};

// ashlar_install::Method
const _: () = {
    fn fields(value: ashlar_install::Method) {
        let _ = &value.location;
        let _ = &value.include;
        let _ = &value.exclude;
    }
    fn name_of() {
        let _ = <ashlar_install::Method>::of;
    }
    fn name_serves() {
        let _ = <ashlar_install::Method>::serves;
    }
};

// ashlar_install::MirrorError
const _: () = {
    fn variants(value: &ashlar_install::MirrorError) {
        match value {
            ashlar_install::MirrorError::Read { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_install::MirrorError::Absent {
                provider: f_provider,
                folders: f_folders,
                ..
            } => {
                let _ = f_provider;
                let _ = f_folders;
            }
            ashlar_install::MirrorError::NoVersion {
                provider: f_provider,
                constraints: f_constraints,
                versions: f_versions,
                folders: f_folders,
                ..
            } => {
                let _ = f_provider;
                let _ = f_constraints;
                let _ = f_versions;
                let _ = f_folders;
            }
            ashlar_install::MirrorError::Unpack { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_install::MirrorError::NoBinary {
                folder: f_folder,
                name: f_name,
                ..
            } => {
                let _ = f_folder;
                let _ = f_name;
            }
            _ => {}
        }
    }
};

// ashlar_install::Mirrors
const _: () = {
    fn fields(value: ashlar_install::Mirrors) {
        let _ = &value.folders;
        let _ = &value.cache;
    }
    fn name_packages() {
        let _ = <ashlar_install::Mirrors>::packages;
    }
    fn name_select() {
        let _ = <ashlar_install::Mirrors>::select;
    }
    fn name_binary() {
        let _ = <ashlar_install::Mirrors>::binary;
    }
};

// ashlar_install::Notice
const _: () = {
    fn variants(value: &ashlar_install::Notice) {
        match value {
            ashlar_install::Notice::Fetching {
                0: f_0,
                1: f_1,
                2: f_2,
                ..
            } => {
                let _ = f_0;
                let _ = f_1;
                let _ = f_2;
            }
            ashlar_install::Notice::Fetched {
                0: f_0,
                1: f_1,
                2: f_2,
                ..
            } => {
                let _ = f_0;
                let _ = f_1;
                let _ = f_2;
            }
            ashlar_install::Notice::Warning { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};

// ashlar_install::Package
const _: () = {
    fn fields(value: ashlar_install::Package) {
        let _ = &value.version;
    }
};

// ashlar_install::Pattern
const _: () = {
    fn name_matches() {
        let _ = <ashlar_install::Pattern>::matches;
    }
};

// ashlar_install::Platform
const _: () = {
    fn fields(value: ashlar_install::Platform) {
        let _ = &value.os;
        let _ = &value.arch;
    }
    fn name_here() {
        let _ = <ashlar_install::Platform>::here;
    }
};

// ashlar_install::SignatureError
const _: () = {
    fn variants(value: &ashlar_install::SignatureError) {
        match value {
            ashlar_install::SignatureError::Malformed { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::SignatureError::Key { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::SignatureError::Unknown => {}
            ashlar_install::SignatureError::Revoked { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::SignatureError::Wrong {
                key: f_key,
                why: f_why,
                ..
            } => {
                let _ = f_key;
                let _ = f_why;
            }
            _ => {}
        }
    }
};

// ashlar_install::SumsError
const _: () = {
    fn variants(value: &ashlar_install::SumsError) {
        match value {
            ashlar_install::SumsError::Missing { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::SumsError::Malformed { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::SumsError::Contradiction {
                listed: f_listed,
                told: f_told,
                ..
            } => {
                let _ = f_listed;
                let _ = f_told;
            }
            _ => {}
        }
    }
};

// ashlar_install::Template
const _: () = {
    fn name_parse() {
        let _ = <ashlar_install::Template>::parse;
    }
    fn name_repository() {
        let _ = <ashlar_install::Template>::repository;
    }
};

// ashlar_install::UnpackError
const _: () = {
    fn variants(value: &ashlar_install::UnpackError) {
        match value {
            ashlar_install::UnpackError::Read { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::UnpackError::Zip { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::UnpackError::Entry { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::UnpackError::Many => {}
            ashlar_install::UnpackError::Larger { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_install::UnpackError::Large {
                wanted: f_wanted,
                most: f_most,
                ..
            } => {
                let _ = f_wanted;
                let _ = f_most;
            }
            ashlar_install::UnpackError::Full {
                wanted: f_wanted,
                most: f_most,
                taken: f_taken,
                ..
            } => {
                let _ = f_wanted;
                let _ = f_most;
                let _ = f_taken;
            }
            ashlar_install::UnpackError::Write { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};
