//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_install::Cache as _;
use ashlar_install::CacheMiss as _;
use ashlar_install::CacheMiss::{
    Declined as _, Failed as _, Locked as _, NotFound as _, UnknownProvider as _, Unreachable as _,
};
use ashlar_install::ChecksumFileError as _;
use ashlar_install::ChecksumFileError::{Contradiction as _, Malformed as _, Missing as _};
use ashlar_install::CliConfig as _;
use ashlar_install::ConfigError as _;
use ashlar_install::ConfigError::{Block as _, Syntax as _};
use ashlar_install::Digests as _;
use ashlar_install::ExportedPackage as _;
use ashlar_install::Hashes as _;
use ashlar_install::InUse as _;
use ashlar_install::InstallError as _;
use ashlar_install::InstallError::{
    Answer as _, Broken as _, Checksum as _, Fetch as _, Gone as _, Host as _, Keep as _, Lay as _,
    Locked as _, Mirror as _, NoRegistry as _, NoVersion as _, NotFound as _, Override as _, Platform as _,
    Protocol as _, Query as _, Signature as _, Sums as _, Unknown as _,
};
use ashlar_install::InstallEvent as _;
use ashlar_install::InstallEvent::{Fetched as _, Fetching as _, Warning as _};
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
use ashlar_install::MirrorWriteError as _;
use ashlar_install::MirrorWriteError::{Read as _, Write as _};
use ashlar_install::Mirrors as _;
use ashlar_install::Notice as _;
use ashlar_install::Notice::{Fetched as _, Fetching as _, Warning as _};
use ashlar_install::Package as _;
use ashlar_install::PackageManifest as _;
use ashlar_install::PackageQuery as _;
use ashlar_install::Pattern as _;
use ashlar_install::PatternError as _;
use ashlar_install::Platform as _;
use ashlar_install::PlatformError as _;
use ashlar_install::ProviderQuery as _;
use ashlar_install::SignatureError as _;
use ashlar_install::SignatureError::{
    Key as _, Malformed as _, Required as _, Revoked as _, Unknown as _, Wrong as _,
};
use ashlar_install::SumsError as _;
use ashlar_install::SumsError::{Contradiction as _, Malformed as _, Missing as _};
use ashlar_install::Template as _;
use ashlar_install::UnpackError as _;
use ashlar_install::UnpackError::{
    Entry as _, Full as _, Large as _, Larger as _, Many as _, Read as _, Write as _, Zip as _,
};
use ashlar_install::UpstreamCache as _;
use ashlar_install::opentofu_address as _;
use ashlar_install::portable_hashes as _;
use ashlar_install::providers_in as _;
use ashlar_install::write_index as _;

// ashlar_install::Cache
const _: () = {
    fn name_default_max_bytes() {
        let _: u64 = <ashlar_install::Cache>::DEFAULT_MAX_BYTES;
    }
    fn name_default_unpack_limit() {
        let _: u64 = <ashlar_install::Cache>::DEFAULT_UNPACK_LIMIT;
    }
    fn call_new(a0: std::path::PathBuf, a1: u64) -> ashlar_install::Cache {
        <ashlar_install::Cache>::new(a0, a1)
    }
    fn call_with_unpack_limit(a0: ashlar_install::Cache, a1: u64) -> ashlar_install::Cache {
        <ashlar_install::Cache>::with_unpack_limit(a0, a1)
    }
    fn name_usual_bytes() {
        let _: u64 = <ashlar_install::Cache>::USUAL_BYTES;
    }
    fn name_usual_unpacked() {
        let _: u64 = <ashlar_install::Cache>::USUAL_UNPACKED;
    }
    fn call_with_unpacked(a0: ashlar_install::Cache, a1: u64) -> ashlar_install::Cache {
        <ashlar_install::Cache>::with_unpacked(a0, a1)
    }
    fn traits_0(value: ashlar_install::Cache) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_install::CacheMiss
const _: () = {
    fn variants(value: &ashlar_install::CacheMiss) {
        match value {
            ashlar_install::CacheMiss::Declined => {}
            ashlar_install::CacheMiss::UnknownProvider => {}
            ashlar_install::CacheMiss::NotFound => {}
            ashlar_install::CacheMiss::Locked => {}
            ashlar_install::CacheMiss::Failed(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::CacheMiss::Unreachable(f_0) => {
                let _: *const String = f_0;
            }
            _ => {}
        }
    }
    fn traits_0<'de>(
        value: ashlar_install::CacheMiss,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_install::ChecksumFileError
const _: () = {
    fn variants(value: &ashlar_install::ChecksumFileError) {
        match value {
            ashlar_install::ChecksumFileError::Missing(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::ChecksumFileError::Malformed(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::ChecksumFileError::Contradiction {
                listed: f_listed,
                told: f_told,
            } => {
                let _: *const String = f_listed;
                let _: *const String = f_told;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::ChecksumFileError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
};

// ashlar_install::CliConfig
const _: () = {
    fn fields(value: ashlar_install::CliConfig) {
        let _: *const Option<ashlar_install::Installation> = &value.installation;
        let _: *const Option<std::path::PathBuf> = &value.plugin_cache;
        let _: *const std::collections::BTreeMap<String, String> = &value.tokens;
        let _: *const std::collections::BTreeMap<String, std::collections::BTreeMap<String, String>> =
            &value.services;
        let _: *const bool = &value.has_helper;
        let _ = ashlar_install::CliConfig {
            installation: value.installation,
            plugin_cache: value.plugin_cache,
            tokens: value.tokens,
            services: value.services,
            has_helper: value.has_helper,
        };
    }
    fn call_and(
        a0: ashlar_install::CliConfig,
        a1: ashlar_install::CliConfig,
    ) -> Result<ashlar_install::CliConfig, ashlar_install::ConfigError> {
        <ashlar_install::CliConfig>::and(a0, a1)
    }
    fn call_parse(
        a0: &str,
        a1: &str,
        a2: &dyn Fn(&str) -> Option<String>,
    ) -> Result<ashlar_install::CliConfig, ashlar_install::ConfigError> {
        <ashlar_install::CliConfig>::parse(a0, a1, a2)
    }
    fn call_parse_value(
        a0: &str,
        a1: &str,
        a2: &dyn Fn(&str) -> Option<String>,
    ) -> Result<ashlar_install::CliConfig, ashlar_install::ConfigError> {
        <ashlar_install::CliConfig>::parse_value(a0, a1, a2)
    }
    fn call_merge(
        a0: ashlar_install::CliConfig,
        a1: ashlar_install::CliConfig,
    ) -> Result<ashlar_install::CliConfig, ashlar_install::ConfigError> {
        <ashlar_install::CliConfig>::merge(a0, a1)
    }
    fn traits_0(
        value: ashlar_install::CliConfig,
    ) -> impl Send + Sync + Unpin + Clone + Default + std::fmt::Debug {
        value
    }
};

// ashlar_install::ConfigError
const _: () = {
    fn variants(value: &ashlar_install::ConfigError) {
        match value {
            ashlar_install::ConfigError::Syntax(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::ConfigError::Block {
                name: f_name,
                what: f_what,
            } => {
                let _: *const String = f_name;
                let _: *const String = f_what;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::ConfigError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
};

// ashlar_install::Digests
const _: () = {
    fn call_kept_in(a0: std::path::PathBuf) -> ashlar_install::Digests {
        <ashlar_install::Digests>::kept_in(a0)
    }
    fn call_of(a0: &ashlar_install::Digests, a1: &std::path::Path) -> std::io::Result<String> {
        <ashlar_install::Digests>::of(a0, a1)
    }
    fn call_persistent(a0: std::path::PathBuf) -> ashlar_install::Digests {
        <ashlar_install::Digests>::persistent(a0)
    }
    fn call_sha256(a0: &ashlar_install::Digests, a1: &std::path::Path) -> std::io::Result<String> {
        <ashlar_install::Digests>::sha256(a0, a1)
    }
    fn traits_0(value: ashlar_install::Digests) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_install::ExportedPackage
const _: () = {
    fn call_manifest<'this>(
        a0: &'this ashlar_install::ExportedPackage,
    ) -> &'this ashlar_install::PackageManifest {
        <ashlar_install::ExportedPackage>::manifest(a0)
    }
    fn call_files(a0: &ashlar_install::ExportedPackage) -> Vec<(std::path::PathBuf, u64)> {
        <ashlar_install::ExportedPackage>::files(a0)
    }
    fn traits_0(value: ashlar_install::ExportedPackage) -> impl Send + Sync + Unpin + std::fmt::Debug {
        value
    }
};

// ashlar_install::Hashes
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_install::Hashes>) {
        let _: std::marker::PhantomData<std::collections::BTreeSet<String>> = value;
    }
};

// ashlar_install::InUse
const _: () = {
    fn traits_0(value: ashlar_install::InUse) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_install::InstallError
const _: () = {
    fn variants(value: &ashlar_install::InstallError) {
        match value {
            ashlar_install::InstallError::Host {
                host: f_host,
                fault: f_fault,
            } => {
                let _: *const String = f_host;
                let _: *const ashlar_sources::FetchError = f_fault;
            }
            ashlar_install::InstallError::NoRegistry {
                host: f_host,
                provider: f_provider,
            } => {
                let _: *const String = f_host;
                let _: *const ashlar_addr::Provider = f_provider;
            }
            ashlar_install::InstallError::Unknown { provider: f_provider } => {
                let _: *const ashlar_addr::Provider = f_provider;
            }
            ashlar_install::InstallError::NotFound {
                provider: f_provider,
                places: f_places,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const Vec<String> = f_places;
            }
            ashlar_install::InstallError::NoVersion {
                provider: f_provider,
                constraints: f_constraints,
                asks: f_asks,
                versions: f_versions,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const String = f_constraints;
                let _: *const Vec<String> = f_asks;
                let _: *const Vec<ashlar_addr::Version> = f_versions;
            }
            ashlar_install::InstallError::Gone {
                provider: f_provider,
                version: f_version,
                versions: f_versions,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const Vec<ashlar_addr::Version> = f_versions;
            }
            ashlar_install::InstallError::Query {
                provider: f_provider,
                place: f_place,
                fault: f_fault,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const String = f_place;
                let _: *const ashlar_sources::FetchError = f_fault;
            }
            ashlar_install::InstallError::Answer {
                provider: f_provider,
                place: f_place,
                why: f_why,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const String = f_place;
                let _: *const String = f_why;
            }
            ashlar_install::InstallError::Platform {
                provider: f_provider,
                version: f_version,
                platform: f_platform,
                place: f_place,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const ashlar_install::Platform = f_platform;
                let _: *const String = f_place;
            }
            ashlar_install::InstallError::Protocol {
                provider: f_provider,
                version: f_version,
                protocols: f_protocols,
                closest: f_closest,
                constraints: f_constraints,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const Vec<String> = f_protocols;
                let _: *const Option<ashlar_addr::Version> = f_closest;
                let _: *const String = f_constraints;
            }
            ashlar_install::InstallError::Fetch {
                provider: f_provider,
                version: f_version,
                fault: f_fault,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const ashlar_sources::FetchError = f_fault;
            }
            ashlar_install::InstallError::Sums {
                provider: f_provider,
                version: f_version,
                error: f_error,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const ashlar_install::ChecksumFileError = f_error;
            }
            ashlar_install::InstallError::Signature {
                provider: f_provider,
                version: f_version,
                error: f_error,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const ashlar_install::SignatureError = f_error;
            }
            ashlar_install::InstallError::Checksum {
                provider: f_provider,
                version: f_version,
                place: f_place,
                found: f_found,
                wanted: f_wanted,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const String = f_place;
                let _: *const String = f_found;
                let _: *const String = f_wanted;
            }
            ashlar_install::InstallError::Locked {
                provider: f_provider,
                version: f_version,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
            }
            ashlar_install::InstallError::Keep {
                provider: f_provider,
                version: f_version,
                error: f_error,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const ashlar_addr::Version = f_version;
                let _: *const ashlar_install::UnpackError = f_error;
            }
            ashlar_install::InstallError::Broken(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::InstallError::Lay(f_0) => {
                let _: *const ashlar_install::MirrorWriteError = f_0;
            }
            ashlar_install::InstallError::Mirror(f_0) => {
                let _: *const ashlar_install::MirrorError = f_0;
            }
            ashlar_install::InstallError::Override {
                provider: f_provider,
                folder: f_folder,
                error: f_error,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const std::path::PathBuf = f_folder;
                let _: *const Box<ashlar_install::MirrorError> = f_error;
            }
        }
    }
    fn call_is_absence(a0: &ashlar_install::InstallError) -> bool {
        <ashlar_install::InstallError>::is_absence(a0)
    }
    fn call_is_passing(a0: &ashlar_install::InstallError) -> bool {
        <ashlar_install::InstallError>::is_passing(a0)
    }
    fn call_asked(a0: ashlar_install::InstallError, a1: &str) -> ashlar_install::InstallError {
        <ashlar_install::InstallError>::asked(a0, a1)
    }
    fn call_is_not_found(a0: &ashlar_install::InstallError) -> bool {
        <ashlar_install::InstallError>::is_not_found(a0)
    }
    fn call_with_constraints(a0: ashlar_install::InstallError, a1: &str) -> ashlar_install::InstallError {
        <ashlar_install::InstallError>::with_constraints(a0, a1)
    }
    fn call_is_transient(a0: &ashlar_install::InstallError) -> bool {
        <ashlar_install::InstallError>::is_transient(a0)
    }
    fn traits_0(
        value: ashlar_install::InstallError,
    ) -> impl Send
    + Sync
    + Unpin
    + std::fmt::Debug
    + std::error::Error
    + std::fmt::Display
    + From<ashlar_install::MirrorWriteError>
    + From<ashlar_install::MirrorError> {
        value
    }
    fn traits_1(value: ashlar_diag::Diag) -> impl From<ashlar_install::InstallError> {
        value
    }
};

// ashlar_install::InstallEvent
const _: () = {
    fn variants(value: &ashlar_install::InstallEvent) {
        match value {
            ashlar_install::InstallEvent::Fetching(f_0, f_1, f_2) => {
                let _: *const ashlar_addr::Provider = f_0;
                let _: *const ashlar_addr::Version = f_1;
                let _: *const String = f_2;
            }
            ashlar_install::InstallEvent::Fetched(f_0, f_1, f_2) => {
                let _: *const ashlar_addr::Provider = f_0;
                let _: *const ashlar_addr::Version = f_1;
                let _: *const Option<String> = f_2;
            }
            ashlar_install::InstallEvent::Warning(f_0, f_1) => {
                let _: *const ashlar_addr::Provider = f_0;
                let _: *const String = f_1;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::InstallEvent,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_install::Installation
const _: () = {
    fn fields(value: ashlar_install::Installation) {
        let _: *const Vec<ashlar_install::Method> = &value.methods;
        let _: *const std::collections::BTreeMap<ashlar_addr::Provider, std::path::PathBuf> =
            &value.overrides;
        let _ = ashlar_install::Installation {
            methods: value.methods,
            overrides: value.overrides,
        };
    }
    fn call_of_folders(a0: Vec<std::path::PathBuf>) -> ashlar_install::Installation {
        <ashlar_install::Installation>::of_folders(a0)
    }
    fn call_from_mirror_dirs(a0: Vec<std::path::PathBuf>) -> ashlar_install::Installation {
        <ashlar_install::Installation>::from_mirror_dirs(a0)
    }
    fn call_is_remote(a0: &ashlar_install::Installation) -> bool {
        <ashlar_install::Installation>::is_remote(a0)
    }
    fn traits_0(
        value: ashlar_install::Installation,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq {
        value
    }
};

// ashlar_install::Installed
const _: () = {
    fn fields(value: ashlar_install::Installed) {
        let _: *const ashlar_addr::Provider = &value.provider;
        let _: *const Option<ashlar_addr::Version> = &value.version;
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const ashlar_install::Hashes = &value.hashes;
        let _: *const ashlar_install::Hashes = &value.vouched;
        let _: *const Option<ashlar_install::InUse> = &value.in_use;
        let _ = ashlar_install::Installed {
            provider: value.provider,
            version: value.version,
            folder: value.folder,
            hashes: value.hashes,
            vouched: value.vouched,
            in_use: value.in_use,
        };
    }
    fn call_binary(
        a0: &ashlar_install::Installed,
    ) -> Result<std::path::PathBuf, ashlar_install::InstallError> {
        <ashlar_install::Installed>::binary(a0)
    }
    fn traits_0(value: ashlar_install::Installed) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_install::Installer
const _: () = {
    fn name_fetches() {
        let _: usize = <ashlar_install::Installer>::FETCHES;
    }
    fn call_of_folders(a0: Vec<std::path::PathBuf>, a1: ashlar_install::Cache) -> ashlar_install::Installer {
        <ashlar_install::Installer>::of_folders(a0, a1)
    }
    fn call_telling(
        a0: ashlar_install::Installer,
        a1: impl Fn(ashlar_install::InstallEvent) + Send + Sync + 'static,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::telling(a0, a1)
    }
    fn call_folders(a0: &ashlar_install::Installer) -> Vec<std::path::PathBuf> {
        <ashlar_install::Installer>::folders(a0)
    }
    fn call_places(a0: &ashlar_install::Installer, a1: &ashlar_addr::Provider) -> Vec<String> {
        <ashlar_install::Installer>::places(a0, a1)
    }
    async fn call_overridden(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
    ) -> Option<Result<ashlar_install::Installed, ashlar_install::InstallError>> {
        <ashlar_install::Installer>::overridden(a0, a1).await
    }
    async fn call_choose(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Constraints,
        a3: &[String],
    ) -> Result<ashlar_addr::Version, ashlar_install::InstallError> {
        <ashlar_install::Installer>::choose(a0, a1, a2, a3).await
    }
    async fn call_lay_out(
        a0: &ashlar_install::Installer,
        a1: &std::path::Path,
        a2: &ashlar_addr::Provider,
        a3: &ashlar_addr::Version,
        a4: &ashlar_install::Platform,
        a5: &ashlar_install::Hashes,
    ) -> Result<std::path::PathBuf, ashlar_install::InstallError> {
        <ashlar_install::Installer>::lay_out(a0, a1, a2, a3, a4, a5).await
    }
    async fn call_export_versions(
        a0: &ashlar_install::Installer,
        a1: &ashlar_install::ProviderQuery,
        a2: impl Fn(&ashlar_addr::Provider) -> bool,
    ) -> Result<Vec<String>, ashlar_install::CacheMiss> {
        <ashlar_install::Installer>::export_versions(a0, a1, a2).await
    }
    async fn call_export_package(
        a0: &ashlar_install::Installer,
        a1: &ashlar_install::PackageQuery,
        a2: impl Fn(&ashlar_addr::Provider) -> bool,
    ) -> Result<ashlar_install::ExportedPackage, ashlar_install::CacheMiss> {
        <ashlar_install::Installer>::export_package(a0, a1, a2).await
    }
    async fn call_download_to_mirror(
        a0: &ashlar_install::Installer,
        a1: &std::path::Path,
        a2: &ashlar_addr::Provider,
        a3: &ashlar_addr::Version,
        a4: &ashlar_install::Platform,
        a5: &ashlar_install::Hashes,
    ) -> Result<std::path::PathBuf, ashlar_install::InstallError> {
        <ashlar_install::Installer>::download_to_mirror(a0, a1, a2, a3, a4, a5).await
    }
    fn call_with_upstream(
        a0: ashlar_install::Installer,
        a1: std::sync::Arc<dyn ashlar_install::UpstreamCache>,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::with_upstream(a0, a1)
    }
    fn call_upstream_failure<'this>(a0: &'this ashlar_install::Installer) -> Option<&'this str> {
        <ashlar_install::Installer>::upstream_failure(a0)
    }
    fn call_with_public_registry(
        a0: ashlar_install::Installer,
        a1: ashlar_sources::PublicRegistry,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::with_public_registry(a0, a1)
    }
    fn call_public_registry(a0: &ashlar_install::Installer) -> ashlar_sources::PublicRegistry {
        <ashlar_install::Installer>::public_registry(a0)
    }
    fn call_uses_registry_for(a0: &ashlar_install::Installer, a1: &ashlar_addr::Provider) -> bool {
        <ashlar_install::Installer>::uses_registry_for(a0, a1)
    }
    async fn call_install_from_mirror(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Version,
        a3: &ashlar_install::Platform,
        a4: &ashlar_install::Hashes,
    ) -> Result<ashlar_install::Installed, ashlar_install::InstallError> {
        <ashlar_install::Installer>::install_from_mirror(a0, a1, a2, a3, a4).await
    }
    async fn call_versions(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
    ) -> Result<Vec<ashlar_addr::Version>, ashlar_install::InstallError> {
        <ashlar_install::Installer>::versions(a0, a1).await
    }
    async fn call_select_version(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Constraints,
        a3: &[String],
    ) -> Result<ashlar_addr::Version, ashlar_install::InstallError> {
        <ashlar_install::Installer>::select_version(a0, a1, a2, a3).await
    }
    fn name_max_concurrent_downloads() {
        let _: usize = <ashlar_install::Installer>::MAX_CONCURRENT_DOWNLOADS;
    }
    fn call_new(
        a0: ashlar_install::Installation,
        a1: ashlar_install::Cache,
        a2: Option<ashlar_sources::Client>,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::new(a0, a1, a2)
    }
    fn call_from_mirror_dirs(
        a0: Vec<std::path::PathBuf>,
        a1: ashlar_install::Cache,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::from_mirror_dirs(a0, a1)
    }
    fn call_with_listener(
        a0: ashlar_install::Installer,
        a1: impl Fn(ashlar_install::InstallEvent) + Send + Sync + 'static,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::with_listener(a0, a1)
    }
    fn call_with_plugin_cache(
        a0: ashlar_install::Installer,
        a1: Option<std::path::PathBuf>,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::with_plugin_cache(a0, a1)
    }
    fn call_with_digests_in(
        a0: ashlar_install::Installer,
        a1: std::path::PathBuf,
    ) -> ashlar_install::Installer {
        <ashlar_install::Installer>::with_digests_in(a0, a1)
    }
    fn call_with_required_signatures(a0: ashlar_install::Installer, a1: bool) -> ashlar_install::Installer {
        <ashlar_install::Installer>::with_required_signatures(a0, a1)
    }
    fn call_digests<'this>(a0: &'this ashlar_install::Installer) -> &'this ashlar_install::Digests {
        <ashlar_install::Installer>::digests(a0)
    }
    fn call_mirror_dirs(a0: &ashlar_install::Installer) -> Vec<std::path::PathBuf> {
        <ashlar_install::Installer>::mirror_dirs(a0)
    }
    fn call_overrides<'this>(
        a0: &'this ashlar_install::Installer,
    ) -> &'this std::collections::BTreeMap<ashlar_addr::Provider, std::path::PathBuf> {
        <ashlar_install::Installer>::overrides(a0)
    }
    fn call_describe_locations(a0: &ashlar_install::Installer, a1: &ashlar_addr::Provider) -> Vec<String> {
        <ashlar_install::Installer>::describe_locations(a0, a1)
    }
    async fn call_load_override(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
    ) -> Option<Result<ashlar_install::Installed, ashlar_install::InstallError>> {
        <ashlar_install::Installer>::load_override(a0, a1).await
    }
    async fn call_install(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Version,
        a3: &ashlar_install::Hashes,
    ) -> Result<ashlar_install::Installed, ashlar_install::InstallError> {
        <ashlar_install::Installer>::install(a0, a1, a2, a3).await
    }
    async fn call_install_for(
        a0: &ashlar_install::Installer,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Version,
        a3: &ashlar_install::Platform,
        a4: &ashlar_install::Hashes,
    ) -> Result<ashlar_install::Installed, ashlar_install::InstallError> {
        <ashlar_install::Installer>::install_for(a0, a1, a2, a3, a4).await
    }
    fn traits_0(value: ashlar_install::Installer) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_install::LayError
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_install::LayError>) {
        let _: std::marker::PhantomData<ashlar_install::MirrorWriteError> = value;
    }
};

// ashlar_install::Location
const _: () = {
    fn variants(value: &ashlar_install::Location) {
        match value {
            ashlar_install::Location::Direct => {}
            ashlar_install::Location::Filesystem(f_0) => {
                let _: *const std::path::PathBuf = f_0;
            }
            ashlar_install::Location::Network(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::Location::Oci(f_0) => {
                let _: *const ashlar_install::Template = f_0;
            }
        }
    }
    fn call_is_remote(a0: &ashlar_install::Location) -> bool {
        <ashlar_install::Location>::is_remote(a0)
    }
    fn traits_0(
        value: ashlar_install::Location,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_install::Method
const _: () = {
    fn fields(value: ashlar_install::Method) {
        let _: *const ashlar_install::Location = &value.location;
        let _: *const Vec<ashlar_install::Pattern> = &value.include;
        let _: *const Vec<ashlar_install::Pattern> = &value.exclude;
        let _ = ashlar_install::Method {
            location: value.location,
            include: value.include,
            exclude: value.exclude,
        };
    }
    fn call_of(a0: ashlar_install::Location) -> ashlar_install::Method {
        <ashlar_install::Method>::of(a0)
    }
    fn call_new(a0: ashlar_install::Location) -> ashlar_install::Method {
        <ashlar_install::Method>::new(a0)
    }
    fn call_serves(a0: &ashlar_install::Method, a1: &ashlar_addr::Provider) -> bool {
        <ashlar_install::Method>::serves(a0, a1)
    }
    fn traits_0(
        value: ashlar_install::Method,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_install::MirrorError
const _: () = {
    fn variants(value: &ashlar_install::MirrorError) {
        match value {
            ashlar_install::MirrorError::Read(f_0, f_1) => {
                let _: *const std::path::PathBuf = f_0;
                let _: *const std::io::Error = f_1;
            }
            ashlar_install::MirrorError::Absent {
                provider: f_provider,
                folders: f_folders,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const Vec<std::path::PathBuf> = f_folders;
            }
            ashlar_install::MirrorError::NoVersion {
                provider: f_provider,
                constraints: f_constraints,
                versions: f_versions,
                folders: f_folders,
            } => {
                let _: *const ashlar_addr::Provider = f_provider;
                let _: *const String = f_constraints;
                let _: *const Vec<ashlar_addr::Version> = f_versions;
                let _: *const Vec<std::path::PathBuf> = f_folders;
            }
            ashlar_install::MirrorError::Unpack(f_0, f_1) => {
                let _: *const std::path::PathBuf = f_0;
                let _: *const ashlar_install::UnpackError = f_1;
            }
            ashlar_install::MirrorError::NoBinary {
                folder: f_folder,
                name: f_name,
            } => {
                let _: *const std::path::PathBuf = f_folder;
                let _: *const String = f_name;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::MirrorError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
    fn traits_1(value: ashlar_install::InstallError) -> impl From<ashlar_install::MirrorError> {
        value
    }
};

// ashlar_install::MirrorWriteError
const _: () = {
    fn variants(value: &ashlar_install::MirrorWriteError) {
        match value {
            ashlar_install::MirrorWriteError::Write(f_0, f_1) => {
                let _: *const std::path::PathBuf = f_0;
                let _: *const std::io::Error = f_1;
            }
            ashlar_install::MirrorWriteError::Read(f_0, f_1) => {
                let _: *const std::path::PathBuf = f_0;
                let _: *const std::io::Error = f_1;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::MirrorWriteError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
    fn traits_1(value: ashlar_install::InstallError) -> impl From<ashlar_install::MirrorWriteError> {
        value
    }
};

// ashlar_install::Mirrors
const _: () = {
    fn fields(value: ashlar_install::Mirrors) {
        let _: *const Vec<std::path::PathBuf> = &value.folders;
        let _: *const ashlar_install::Cache = &value.cache;
        let _ = ashlar_install::Mirrors {
            folders: value.folders,
            cache: value.cache,
        };
    }
    fn call_packages(
        a0: &ashlar_install::Mirrors,
        a1: &ashlar_addr::Provider,
    ) -> Result<
        std::collections::BTreeMap<ashlar_addr::Version, ashlar_install::Package>,
        ashlar_install::MirrorError,
    > {
        <ashlar_install::Mirrors>::packages(a0, a1)
    }
    fn call_select(
        a0: &ashlar_install::Mirrors,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Constraints,
    ) -> Result<ashlar_install::Package, ashlar_install::MirrorError> {
        <ashlar_install::Mirrors>::select(a0, a1, a2)
    }
    fn call_binary(
        a0: &ashlar_install::Mirrors,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_install::Package,
    ) -> Result<std::path::PathBuf, ashlar_install::MirrorError> {
        <ashlar_install::Mirrors>::binary(a0, a1, a2)
    }
    fn traits_0(value: ashlar_install::Mirrors) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_install::Notice
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_install::Notice>) {
        let _: std::marker::PhantomData<ashlar_install::InstallEvent> = value;
    }
};

// ashlar_install::Package
const _: () = {
    fn fields(value: ashlar_install::Package) {
        let _: *const ashlar_addr::Version = &value.version;
    }
    fn traits_0(
        value: ashlar_install::Package,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_install::PackageManifest
const _: () = {
    fn traits_0<'de>(
        value: ashlar_install::PackageManifest,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + serde::Serialize + serde::de::Deserialize<'de>
    {
        value
    }
};

// ashlar_install::PackageQuery
const _: () = {
    fn traits_0<'de>(
        value: ashlar_install::PackageQuery,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + serde::Serialize + serde::de::Deserialize<'de>
    {
        value
    }
};

// ashlar_install::Pattern
const _: () = {
    fn call_matches(a0: &ashlar_install::Pattern, a1: &ashlar_addr::Provider) -> bool {
        <ashlar_install::Pattern>::matches(a0, a1)
    }
    fn traits_0(
        value: ashlar_install::Pattern,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + std::str::FromStr<Err = ashlar_install::PatternError>
    + std::fmt::Display
    + From<&'static ashlar_addr::Provider> {
        value
    }
};

// ashlar_install::PatternError
const _: () = {
    fn traits_0(
        value: ashlar_install::PatternError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
};

// ashlar_install::Platform
const _: () = {
    fn fields(value: ashlar_install::Platform) {
        let _: *const String = &value.os;
        let _: *const String = &value.arch;
        let _ = ashlar_install::Platform {
            os: value.os,
            arch: value.arch,
        };
    }
    fn call_here() -> ashlar_install::Platform {
        <ashlar_install::Platform>::here()
    }
    fn call_current() -> ashlar_install::Platform {
        <ashlar_install::Platform>::current()
    }
    fn traits_0(
        value: ashlar_install::Platform,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_install::PlatformError> {
        value
    }
};

// ashlar_install::PlatformError
const _: () = {
    fn traits_0(
        value: ashlar_install::PlatformError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
};

// ashlar_install::ProviderQuery
const _: () = {
    fn traits_0<'de>(
        value: ashlar_install::ProviderQuery,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + serde::Serialize + serde::de::Deserialize<'de>
    {
        value
    }
};

// ashlar_install::SignatureError
const _: () = {
    fn variants(value: &ashlar_install::SignatureError) {
        match value {
            ashlar_install::SignatureError::Malformed(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::SignatureError::Key(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::SignatureError::Unknown => {}
            ashlar_install::SignatureError::Required => {}
            ashlar_install::SignatureError::Revoked(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::SignatureError::Wrong {
                key: f_key,
                why: f_why,
            } => {
                let _: *const String = f_key;
                let _: *const String = f_why;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::SignatureError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
};

// ashlar_install::SumsError
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_install::SumsError>) {
        let _: std::marker::PhantomData<ashlar_install::ChecksumFileError> = value;
    }
};

// ashlar_install::Template
const _: () = {
    fn call_parse(a0: &str, a1: &[ashlar_install::Pattern]) -> Result<ashlar_install::Template, String> {
        <ashlar_install::Template>::parse(a0, a1)
    }
    fn call_repository(a0: &ashlar_install::Template, a1: &ashlar_addr::Provider) -> Result<String, String> {
        <ashlar_install::Template>::repository(a0, a1)
    }
    fn traits_0(
        value: ashlar_install::Template,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
};

// ashlar_install::UnpackError
const _: () = {
    fn variants(value: &ashlar_install::UnpackError) {
        match value {
            ashlar_install::UnpackError::Read(f_0) => {
                let _: *const std::io::Error = f_0;
            }
            ashlar_install::UnpackError::Zip(f_0) => {
                let _: *const zip::result::ZipError = f_0;
            }
            ashlar_install::UnpackError::Entry(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::UnpackError::Many => {}
            ashlar_install::UnpackError::Larger(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_install::UnpackError::Large {
                wanted: f_wanted,
                most: f_most,
            } => {
                let _: *const u64 = f_wanted;
                let _: *const u64 = f_most;
            }
            ashlar_install::UnpackError::Full {
                wanted: f_wanted,
                most: f_most,
                taken: f_taken,
            } => {
                let _: *const u64 = f_wanted;
                let _: *const u64 = f_most;
                let _: *const u64 = f_taken;
            }
            ashlar_install::UnpackError::Write(f_0, f_1) => {
                let _: *const std::path::PathBuf = f_0;
                let _: *const std::io::Error = f_1;
            }
        }
    }
    fn traits_0(
        value: ashlar_install::UnpackError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
};

// ashlar_install::UpstreamCache
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_install::UpstreamCache for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn versions<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_install::ProviderQuery,
        ) -> std::pin::Pin<
            Box<dyn Future<Output = Result<Vec<String>, ashlar_install::CacheMiss>> + Send + 'async_trait>,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn package<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_install::PackageQuery,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            (ashlar_install::PackageManifest, Box<dyn std::io::Read + Send>),
                            ashlar_install::CacheMiss,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_install::UpstreamCache) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_install::UpstreamCache) {}
};

// ashlar_install::opentofu_address
const _: () = {
    fn call_opentofu_address(a0: &ashlar_addr::Provider) -> Option<ashlar_addr::Provider> {
        ashlar_install::opentofu_address(a0)
    }
};

// ashlar_install::portable_hashes
const _: () = {
    fn call_portable_hashes(
        a0: &ashlar_addr::Provider,
        a1: &ashlar_install::Hashes,
    ) -> ashlar_install::Hashes {
        ashlar_install::portable_hashes(a0, a1)
    }
};

// ashlar_install::providers_in
const _: () = {
    fn call_providers_in(a0: &std::path::Path) -> Vec<ashlar_addr::Provider> {
        ashlar_install::providers_in(a0)
    }
};

// ashlar_install::write_index
const _: () = {
    fn call_write_index(
        a0: &std::path::Path,
        a1: &ashlar_addr::Provider,
    ) -> Result<(), ashlar_install::MirrorWriteError> {
        ashlar_install::write_index(a0, a1)
    }
};
