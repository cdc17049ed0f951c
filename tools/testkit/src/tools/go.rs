//! Programs written in Go, built from the modules under `tools/pinned/`, `tools/` and `tests/providers/`.
//!
//! Each module's go.mod has the versions, and Go verifies every download against go.sum. Go itself is a pinned tool.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::cache::{self, Key};
use super::conda;
use crate::{layout, process};

const TOOLCHAIN: &str = "go1.27.5";

/// Omits symbols and debug information.
const LINK_FLAGS: &str = "-s -w";

/// Omits the debug information that the linker would discard.
const OPTIMIZED: &[&str] = &["-gcflags=all=-dwarf=false"];
/// For large programs that do little work in tests. The standard library is shared with [`OPTIMIZED`] builds.
const UNOPTIMIZED: &[&str] = &["-gcflags=all=-N -l -dwarf=false", "-gcflags=std=-dwarf=false"];

/// A Go module and the programs to build from it.
pub(super) struct Module {
    /// Name of the cache entry.
    pub(super) name: &'static str,
    /// The directory of go.mod, relative to the repository root.
    pub(super) directory: &'static str,
    /// Whether the module has its own code.
    pub(super) sources: Sources,
    /// Options of `go build`.
    flags: &'static [&'static str],
    /// The programs to build.
    pub(super) programs: &'static [Program],
    /// Additional files for the entry.
    pub(super) copies: &'static [Copied],
}

/// A file or directory of a pinned module, copied into the entry.
pub(super) struct Copied {
    /// The module.
    pub(super) module: &'static str,
    /// The path in the module. A directory must contain only files.
    pub(super) path: &'static str,
    /// The name of the copy.
    pub(super) name: &'static str,
}

/// The location of a module's own code.
#[derive(Clone, Copy)]
pub(super) enum Sources {
    /// It has no code, and only pins other modules.
    Pins,
    /// The Go files in its directory.
    Directory,
}

/// A main package and the destination of its executable.
pub(super) struct Program {
    /// Import path, or a path from the module's directory.
    pub(super) package: &'static str,
    /// The destination in the entry.
    pub(super) place: Place,
}

/// The destination of an executable in its cache entry.
pub(super) enum Place {
    /// A file of this name.
    Plain(&'static str),
    /// The path in a provider mirror for this address (`HOST/NAMESPACE/TYPE`), once for each version.
    Mirror(&'static str, &'static [&'static str]),
}

/// etcd. The version on conda-forge, 3.4, is too old for the API server.
pub(super) const ETCD: Module = Module {
    name: "etcd",
    directory: "tools/pinned/etcd",
    sources: Sources::Pins,
    flags: OPTIMIZED,
    programs: &[plain("etcd", "go.etcd.io/etcd/server/v3")],
    copies: &[],
};

/// The source-controller of Flux. go.mod replaces one unavailable version of a library with the nearest available one.
pub(super) const FLUX: Module = Module {
    name: "flux",
    directory: "tools/pinned/flux",
    sources: Sources::Pins,
    flags: UNOPTIMIZED,
    programs: &[plain("source-controller", "github.com/fluxcd/source-controller")],
    copies: &[Copied {
        module: "github.com/fluxcd/source-controller",
        path: "config/crd/bases",
        name: "definitions",
    }],
};

/// The kustomize-controller of Flux.
pub(super) const KUSTOMIZE: Module = Module {
    name: "kustomize",
    directory: "tools/pinned/kustomize",
    sources: Sources::Pins,
    flags: UNOPTIMIZED,
    programs: &[plain(
        "kustomize-controller",
        "github.com/fluxcd/kustomize-controller",
    )],
    copies: &[Copied {
        module: "github.com/fluxcd/kustomize-controller",
        path: "config/crd/bases",
        name: "definitions",
    }],
};

/// The helm-controller of Flux.
pub(super) const HELM_CONTROLLER: Module = Module {
    name: "helm-controller",
    directory: "tools/pinned/helm-controller",
    sources: Sources::Pins,
    flags: UNOPTIMIZED,
    programs: &[plain("helm-controller", "github.com/fluxcd/helm-controller")],
    copies: &[Copied {
        module: "github.com/fluxcd/helm-controller",
        path: "config/crd/bases",
        name: "definitions",
    }],
};

/// Argo CD. One program serves as every component, and as the CLI. go.mod repeats the `replace` directives of its module.
pub(super) const ARGO_CD: Module = Module {
    name: "argocd",
    directory: "tools/pinned/argocd",
    sources: Sources::Pins,
    flags: UNOPTIMIZED,
    programs: &[plain("argocd", "github.com/argoproj/argo-cd/v3/cmd")],
    copies: &[
        Copied {
            module: "github.com/argoproj/argo-cd/v3",
            path: "manifests/install.yaml",
            name: "install.yaml",
        },
        Copied {
            module: "github.com/argoproj/argo-cd/v3",
            path: "hack/git-verify-wrapper.sh",
            name: "git-verify-wrapper.sh",
        },
    ],
};

/// Evaluates objects as Flux and Argo CD do. Its Kubernetes libraries have the versions of [`FLUX`], so that Go compiles
/// them once.
pub(super) const GITOPS: Module = Module {
    name: "gitops",
    directory: "tools/gitops",
    sources: Sources::Directory,
    flags: UNOPTIMIZED,
    programs: &[plain("gitops", ".")],
    copies: &[],
};

/// An emulator of Google Cloud Storage.
pub(super) const FAKE_GCS: Module = Module {
    name: "fake-gcs",
    directory: "tools/pinned/fake-gcs",
    sources: Sources::Pins,
    flags: UNOPTIMIZED,
    programs: &[plain("fake-gcs-server", "github.com/fsouza/fake-gcs-server")],
    copies: &[],
};

/// Git, OCI and registry servers.
pub(super) const HOSTS: Module = Module {
    name: "hosts",
    directory: "tools/hosts",
    sources: Sources::Directory,
    flags: OPTIMIZED,
    programs: &[plain("hosts", ".")],
    copies: &[],
};

/// Records the requests that an engine sends to a provider.
pub(super) const RECORDER: Module = Module {
    name: "recorder",
    directory: "tools/recorder",
    sources: Sources::Directory,
    flags: OPTIMIZED,
    programs: &[plain("recorder", ".")],
    copies: &[],
};

/// Test providers, for behaviour that no published provider has.
pub(super) const TEST_PROVIDERS: Module = Module {
    name: "testproviders",
    directory: "tests/providers",
    sources: Sources::Directory,
    flags: OPTIMIZED,
    programs: &[
        mirror(
            "./cmd/terraform-provider-ambient",
            "forge.test/studio/ambient",
            &["1.0.0"],
        ),
        mirror(
            "./cmd/terraform-provider-kiln",
            "forge.test/studio/kiln",
            &["0.9.0", "1.0.0"],
        ),
        mirror(
            "./cmd/terraform-provider-kilnv5",
            "forge.test/studio/kilnv5",
            &["0.9.0", "1.0.0"],
        ),
        mirror(
            "./cmd/terraform-provider-snoop",
            "forge.test/studio/snoop",
            &["1.0.0"],
        ),
    ],
    copies: &[],
};

const fn plain(file: &'static str, package: &'static str) -> Program {
    Program {
        package,
        place: Place::Plain(file),
    }
}

const fn mirror(package: &'static str, address: &'static str, versions: &'static [&'static str]) -> Program {
    Program {
        package,
        place: Place::Mirror(address, versions),
    }
}

impl Place {
    /// The paths of the executable, relative to the entry.
    fn files(&self, platform: &str) -> Vec<PathBuf> {
        match self {
            Place::Plain(file) => vec![PathBuf::from(file)],
            Place::Mirror(address, versions) => {
                let kind = address.rsplit('/').next().unwrap_or(address);
                let file =
                    |version| format!("{address}/{version}/{platform}/terraform-provider-{kind}_v{version}");
                versions
                    .iter()
                    .map(|version| PathBuf::from(file(version)))
                    .collect()
            }
        }
    }
}

/// The operating system and architecture of this machine, as provider mirrors name them.
pub(super) fn platform() -> String {
    let system = if cfg!(target_os = "macos") {
        "darwin"
    } else {
        std::env::consts::OS
    };
    let machine = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    format!("{system}_{machine}")
}

/// A command that runs a program of the pinned Go toolchain, such as `go` or `gofmt`. Installs Go if necessary.
pub fn command(program: &str) -> Result<Command> {
    let root = toolchain()?;
    let cache = layout::cache()?.join("go");
    let mut command = Command::new(root.join("bin").join(program));
    command
        .env("GOROOT", root)
        .env("GOTOOLCHAIN", "local")
        .env("CGO_ENABLED", "0")
        .env("GOCACHE", cache.join("build"))
        .env("GOMODCACHE", cache.join("modules"))
        // Without -modcacherw, `rm -r` could not remove the cache. With -trimpath, all commands share their packages.
        .env("GOFLAGS", "-modcacherw -trimpath -buildvcs=false")
        // Trades memory for the compiler's CPU time.
        .env("GOGC", "400");
    Ok(command)
}

/// The `GOROOT` of [`TOOLCHAIN`]. Go downloads it as a module, and verifies it against the checksum database.
fn toolchain() -> Result<PathBuf> {
    let modules = cache::entry("go-toolchain", &Key::new(TOOLCHAIN).finish(), |draft| {
        let mut go = Command::new(conda::GO.install()?.join("go/bin/go"));
        go.arg("version")
            .env_remove("GOROOT")
            .env("GOTOOLCHAIN", TOOLCHAIN)
            .env("GOPATH", draft)
            .env("GOMODCACHE", draft)
            .env("GOFLAGS", "-modcacherw");
        cache::run_installer("go-toolchain", &mut go)?;
        process::remove_directory(&draft.join("cache"))
    })?;

    let platform = platform().replace('_', "-");
    Ok(modules.join(format!("golang.org/toolchain@v0.0.1-{TOOLCHAIN}.{platform}")))
}

/// A `go vet` command for each module that has its own code. With the flags of the build, it reuses the compiled packages.
pub fn vet_commands() -> Result<Vec<Command>> {
    let vet = |module: &Module| {
        let mut go = command("go")?;
        go.current_dir(layout::root().join(module.directory));
        go.arg("vet").args(module.flags).arg("./...");
        Ok(go)
    };
    [GITOPS, HOSTS, RECORDER, TEST_PROVIDERS]
        .iter()
        .map(vet)
        .collect()
}

/// Builds a module if necessary, and returns its cache entry.
pub(super) fn build(module: &Module) -> Result<PathBuf> {
    build_for(module, &platform())
}

/// Like [`build`], for a platform such as `linux_arm64`.
pub(super) fn build_for(module: &Module, platform: &str) -> Result<PathBuf> {
    let directory = layout::root().join(module.directory);
    let mut recipe = format!("{TOOLCHAIN} {platform} {LINK_FLAGS} {:?}", module.flags);
    for program in module.programs {
        for file in program.place.files(platform) {
            recipe += &format!("\n{} {}", program.package, file.display());
        }
    }
    for Copied { module, path, name } in module.copies {
        recipe += &format!("\n{module} {path} {name}");
    }
    let mut key = Key::new(&recipe);
    match module.sources {
        Sources::Pins => {
            key.file(&directory.join("go.mod"))?;
            key.file(&directory.join("go.sum"))?;
        }
        Sources::Directory => key.go_tree(&directory)?,
    }
    cache::entry(module.name, &key.finish(), |draft| {
        module
            .programs
            .iter()
            .try_for_each(|program| compile(module, program, platform, draft))?;
        module
            .copies
            .iter()
            .try_for_each(|copied| copy(copied, &directory, draft))
    })
}

/// Copies files from a module that Go has downloaded.
fn copy(copied: &Copied, directory: &Path, draft: &Path) -> Result<()> {
    let mut command = command("go")?;
    command
        .current_dir(directory)
        .args(["list", "-m", "-f", "{{.Dir}}", copied.module]);
    let unpacked = process::output(&mut command)?;
    let source = Path::new(unpacked.trim()).join(copied.path);
    let target = draft.join(copied.name);
    if !source.is_dir() {
        return copy_file(&source, &target);
    }
    fs::create_dir(&target)?;
    cache::sorted(&source)?
        .iter()
        .try_for_each(|file| copy_file(file, &target.join(file.file_name().unwrap_or_default())))
}

fn copy_file(file: &Path, target: &Path) -> Result<()> {
    fs::copy(file, target)
        .map(drop)
        .with_context(|| format!("cannot copy {}", file.display()))
}

fn compile(module: &Module, program: &Program, platform: &str, draft: &Path) -> Result<()> {
    let files = program.place.files(platform);
    let [first, rest @ ..] = files.as_slice() else {
        return Ok(());
    };
    let target = draft.join(first);
    let mut command = command("go")?;
    command
        .current_dir(layout::root().join(module.directory))
        .envs(["GOOS", "GOARCH"].into_iter().zip(platform.split('_')))
        .args(["build", "-v", "-ldflags", LINK_FLAGS, "-o"]);
    command.arg(&target).args(module.flags).arg(program.package);
    cache::run_installer(module.name, &mut command)?;
    rest.iter()
        .try_for_each(|file| link_file(&target, &draft.join(file)))
}

/// Creates a hard link to `file`, with its parent directories.
pub(super) fn link_file(file: &Path, name: &Path) -> Result<()> {
    if let Some(directory) = name.parent() {
        fs::create_dir_all(directory)?;
    }
    fs::hard_link(file, name).with_context(|| format!("cannot link {} to {}", file.display(), name.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_provider_has_one_mirror_path_for_each_version() {
        let files = Place::Mirror("forge.test/studio/kiln", &["0.9.0", "1.0.0"]).files(&platform());
        let expected = ["0.9.0", "1.0.0"].map(|version| {
            PathBuf::from(format!(
                "forge.test/studio/kiln/{version}/{}/terraform-provider-kiln_v{version}",
                platform()
            ))
        });
        assert_eq!(files, expected);
    }
}
