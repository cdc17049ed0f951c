//! Where the root module's files come from.

use std::collections::BTreeMap;

use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

/// Location of the root module. Exactly one kind of source is set.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::exactly_one_of(&["inline", "configMapRef", "sourceRef", "git", "oci"]))]
#[x_kube(validation = rules::path_needs_fetched_source())]
#[x_kube(validation = rules::extra_files_need_fetched_source())]
pub struct Source {
    /// Module files embedded in the Workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inline: Option<Inline>,
    /// ConfigMap that contains the module files. Each key of `data` and `binaryData` is a file name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<ConfigMapRef>,
    /// Flux source whose latest artifact contains the module. Requires Flux's source-controller.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source_ref: Option<SourceRef>,
    /// Git repository that contains the module. The operator fetches it without Flux.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub git: Option<GitSource>,
    /// OCI artifact that contains the module: an OpenTofu module package, or the result of `flux push artifact` or
    /// `oras push`. The operator fetches it without Flux.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oci: Option<OciSource>,
    /// Directory of the root module, relative to the root of a `git`, `oci` or `sourceRef` source. Defaults to that root.
    /// A new revision triggers a plan only if it changes this directory, a module that it calls, or another path that the
    /// configuration names.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    #[x_kube(validation = rules::relative_path())]
    pub path: Option<String>,
    /// Files to add to a `git`, `oci` or `sourceRef` source, such as those that Terragrunt generates: up to 32 files of at
    /// most 262,144 characters each. The keys are paths relative to the root module. A file replaces the source's file
    /// with the same path.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 32))]
    #[x_kube(validation = rules::file_names("self"))]
    pub extra_files: BTreeMap<String, FileText>,
}

impl Source {
    /// Whether the files are downloaded, rather than read from the Workspace or a ConfigMap.
    pub fn is_fetched(&self) -> bool {
        self.source_ref.is_some() || self.git.is_some() || self.oci.is_some()
    }
}

/// Module files embedded in a Workspace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::file_names("self.files"))]
pub struct Inline {
    /// File contents by relative path: 1 to 64 files of at most 262,144 characters each. Top-level configuration files,
    /// such as `main.tf`, form the root module. Other files can be local modules or input to functions such as
    /// `templatefile`.
    #[schemars(extend("minProperties" = 1, "maxProperties" = 64))]
    pub files: BTreeMap<String, FileText>,
}

/// Content of the file.
#[derive(Clone, Debug, Default, Deserialize, Serialize, PartialEq, schemars::JsonSchema)]
#[serde(transparent)]
pub struct FileText(#[schemars(length(max = 262_144))] pub String);

/// Reference to a ConfigMap in the Workspace's namespace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ConfigMapRef {
    /// Name of the ConfigMap, in the Workspace's namespace.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
}

/// Reference to a Secret in the same namespace.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct SecretRef {
    /// Name of the Secret, in the same namespace.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
}

/// Reference to a Flux source.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct SourceRef {
    /// Kind of the Flux source: `GitRepository`, `OCIRepository`, `Bucket` or `ExternalArtifact`.
    pub kind: SourceKind,
    /// Name of the Flux source.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// Namespace of the Flux source. Defaults to the Workspace's namespace. Another namespace requires the chart value
    /// `sources.allowCrossNamespaceRefs`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63))]
    #[x_kube(validation = rules::namespace_name())]
    pub namespace: Option<String>,
}

/// Flux kinds that provide an artifact.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, JsonSchema)]
pub enum SourceKind {
    /// A git repository.
    GitRepository,
    /// An artifact in an OCI registry.
    OCIRepository,
    /// An object storage bucket.
    Bucket,
    /// An artifact produced by another controller.
    ExternalArtifact,
}

impl SourceKind {
    /// Every supported kind.
    pub const ALL: [SourceKind; 4] = [
        SourceKind::GitRepository,
        SourceKind::OCIRepository,
        SourceKind::Bucket,
        SourceKind::ExternalArtifact,
    ];

    /// The value of the `kind` field.
    pub fn as_str(self) -> &'static str {
        match self {
            SourceKind::GitRepository => "GitRepository",
            SourceKind::OCIRepository => "OCIRepository",
            SourceKind::Bucket => "Bucket",
            SourceKind::ExternalArtifact => "ExternalArtifact",
        }
    }
}

/// A Git repository.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct GitSource {
    /// Repository URL, starting with `https://`, `http://` or `ssh://`. Write `git@host:org/repo` as
    /// `ssh://git@host/org/repo`. Put credentials in `secretRef`.
    #[schemars(length(min = 1, max = 2048), regex(pattern = r"^(https?|ssh)://[^/]+.*$"))]
    #[x_kube(validation = rules::no_credentials_in_url())]
    pub url: String,
    /// Revision to fetch. Set at most one of `branch`, `tag`, `semver` and `commit`. Defaults to the repository's
    /// default branch.
    #[serde(rename = "ref", skip_serializing_if = "Option::is_none")]
    pub reference: Option<GitRef>,
    /// Secret with the repository's credentials. For HTTPS, use the keys `username` and `password`, or `bearerToken`,
    /// and `ca.crt` for a private CA. For SSH, use `identity` and `known_hosts`, and `password` if the key has a
    /// passphrase. For a GitHub App, use `githubAppID`, `githubAppPrivateKey`, and `githubAppInstallationID` or
    /// `githubAppInstallationOwner`. If omitted, access is anonymous.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
    /// Whether to fetch the repository's submodules. Those on the same server use `secretRef`. Defaults to false, which
    /// leaves their directories out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recurse_submodules: Option<bool>,
    /// Time between checks for a new commit. The units are `ms`, `s`, `m` and `h`, and the range is `30s` to `8760h`.
    /// Defaults to `5m`.
    #[serde(default = "default_poll")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("30s"))]
    pub interval: String,
}

/// A Git revision. At most one field is set.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::at_most_one_of(&["branch", "tag", "semver", "commit"]))]
pub struct GitRef {
    /// Branch whose latest commit is fetched.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 255))]
    pub branch: Option<String>,
    /// Tag to fetch.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 255))]
    pub tag: Option<String>,
    /// Semantic version range, such as `>=1.2.0 <2.0.0`. The highest matching tag is fetched.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 255))]
    pub semver: Option<String>,
    /// Full 40-character SHA-1 of the commit to fetch, in lowercase.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 40), regex(pattern = r"^[0-9a-f]{40}$"))]
    pub commit: Option<String>,
}

/// An artifact in an OCI registry.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct OciSource {
    /// Repository URL in the form `oci://HOST/REPOSITORY`. Put the tag or digest in `ref`.
    #[schemars(length(min = 1, max = 2048), regex(pattern = r"^oci://[^/@?#]+/[^:@?#]+$"))]
    pub url: String,
    /// Version to fetch. Set at most one of `tag`, `semver` and `digest`. Defaults to the tag `latest`.
    #[serde(rename = "ref", skip_serializing_if = "Option::is_none")]
    pub reference: Option<OciRef>,
    /// Secret with the registry's credentials: the key `.dockerconfigjson`, or `username` and `password`. Add `ca.crt`
    /// for a private CA. If omitted, access is anonymous.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
    /// Time between checks for a new artifact. The units are `ms`, `s`, `m` and `h`, and the range is `30s` to `8760h`.
    /// Defaults to `5m`.
    #[serde(default = "default_poll")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("30s"))]
    pub interval: String,
}

/// A version of an OCI artifact. At most one field is set.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[x_kube(validation = rules::at_most_one_of(&["tag", "semver", "digest"]))]
pub struct OciRef {
    /// Tag to fetch.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128), regex(pattern = r"^[A-Za-z0-9_][A-Za-z0-9._-]*$"))]
    pub tag: Option<String>,
    /// Semantic version range, such as `>=1.2.0 <2.0.0`. The highest matching tag is fetched.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 255))]
    pub semver: Option<String>,
    /// Digest of the manifest to fetch: `sha256:` followed by 64 hexadecimal digits.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 71), regex(pattern = r"^sha256:[0-9a-f]{64}$"))]
    pub digest: Option<String>,
}

/// Each entry applies to one module registry, Git server, OCI registry or other download host.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ModuleCredential {
    /// Lowercase host name without a scheme, such as `git.example.com`. Append `:PORT` for a non-default port.
    #[schemars(
        length(min = 1, max = 260),
        regex(pattern = r"^[a-z0-9]([-a-z0-9.]*[a-z0-9])?(:[0-9]{1,5})?$")
    )]
    pub host: String,
    /// Secret with the host's credentials. Use the key `bearerToken` for a module registry. Git servers and OCI
    /// registries use the same keys as `spec.source.git.secretRef` and `spec.source.oci.secretRef`.
    pub secret_ref: SecretRef,
}

fn default_poll() -> String {
    "5m".to_owned()
}
