//! Modules whose packages are fetched, for one run of a person's own command.
//!
//! A package is laid where Terraform installs it, `.terraform/modules/CALL` below the root module: there functions and
//! plugins read its files, and that is what `path.module` tells. The configuration itself is read from the cache, so that it
//! is what the pin says whatever becomes of the folder. What a module leaves in its folder stays as long as its package does.
//!
//! A module that `terraform init` installed can be adopted instead. It is then read in place and never modified.

mod manifest;

use std::{
    collections::BTreeMap,
    fmt,
    fs::{self, File},
    io::{self, Read},
    path::Path,
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError},
};

use ashlar_addr::{Module, Version};
use ashlar_config::{FoundModule, ModuleRequest, source::clean};
use ashlar_diag::{Diag, Diags};
use ashlar_plan::PackagePin;
use ashlar_sources::{Content, Fault, Fetcher, Keyring, ModuleFault, Pin, check_unpacked, package_name};
use ashlar_value::Dialect;

use crate::modules::read_folder;

/// What each call of a module had for a package, by the call's path with dots.
pub type Pins = BTreeMap<String, Pin>;

/// Where packages are installed by default.
pub(crate) const INSTALLED: &str = ".terraform/modules";
/// The folder beside them that notes, by call, the digest of what was laid. No call has such a name.
const LAID: &str = ".ashlar";

/// Told before a package is downloaded: the package, its version, and the call.
type Notice = dyn Fn(&str, Option<&Version>, &str) + Send + Sync;

/// Fetches packages of modules, and remembers which. Cheap to clone: clones are the same.
#[derive(Clone)]
pub struct Packages {
    inner: Arc<Inner>,
    adopts: bool,
}

/// Makes ready to fetch, once something is to be fetched.
type Opener = dyn Fn() -> Result<(Fetcher, Keyring), Fault> + Send + Sync;

struct Inner {
    directory: String,
    opener: Box<Opener>,
    opened: OnceLock<Result<(Fetcher, Keyring), Fault>>,
    known: Pins,
    notice: Box<Notice>,
    found: Mutex<Found>,
}

#[derive(Default)]
struct Found {
    pins: Pins,
    /// Where the packages of calls are installed, and what they hold unless they are adopted.
    places: BTreeMap<Module, (String, Option<Content>)>,
    adopted: BTreeMap<Module, PackagePin>,
}

impl fmt::Debug for Packages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Packages")
            .field("known", &self.inner.known)
            .finish_non_exhaustive()
    }
}

impl Packages {
    /// With the pins of earlier runs, which are obeyed as long as the configuration asks for the same. The opener is called
    /// if something is fetched at all, and once.
    pub fn new(
        opener: impl Fn() -> Result<(Fetcher, Keyring), Fault> + Send + Sync + 'static,
        known: Pins,
        notice: impl Fn(&str, Option<&Version>, &str) + Send + Sync + 'static,
    ) -> Self {
        Self::in_directory(INSTALLED, opener, known, notice)
    }

    /// Like [`Packages::new`], for the `modules` directory of a data directory other than `.terraform`. The path is normalized,
    /// and either absolute or relative to the root module. It becomes the start of `path.module`.
    pub fn in_directory(
        directory: &str,
        opener: impl Fn() -> Result<(Fetcher, Keyring), Fault> + Send + Sync + 'static,
        known: Pins,
        notice: impl Fn(&str, Option<&Version>, &str) + Send + Sync + 'static,
    ) -> Self {
        let inner = Arc::new(Inner {
            directory: directory.to_owned(),
            opener: Box::new(opener),
            opened: OnceLock::new(),
            known,
            notice: Box::new(notice),
            found: Mutex::default(),
        });
        Self { inner, adopts: false }
    }

    /// Uses the modules that `terraform init` installed for the same source and an allowed version, in place of any pin.
    #[must_use]
    pub fn adopting_installed(self) -> Self {
        Self { adopts: true, ..self }
    }

    /// The pins of all packages that were found so far.
    pub fn pins(&self) -> Pins {
        self.found().pins.clone()
    }

    /// The same, as a plan keeps them.
    pub(crate) fn by_call(&self) -> BTreeMap<Module, PackagePin> {
        let pin = |(call, pin): (String, Pin)| {
            let path = Module(call.split('.').map(Into::into).collect::<Vec<_>>().into());
            let kept = PackagePin {
                source: pin.source,
                version: pin.version,
                revision: pin.revision,
                digest: pin.digest,
            };
            (path, kept)
        };
        let adopted = self.found().adopted.clone();
        self.pins().into_iter().map(pin).chain(adopted).collect()
    }

    fn found(&self) -> MutexGuard<'_, Found> {
        self.inner.found.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A module that lies elsewhere. Blocks; must run where that is allowed (`block_in_place`).
    pub(crate) fn fetch(
        &self,
        request: &ModuleRequest<'_>,
        root: &Path,
        dialect: Dialect,
    ) -> Result<FoundModule, Diags> {
        let call = key(request.path);
        let inner = &*self.inner;
        if let Some(found) = self.adopt(request, root, dialect) {
            return found;
        }
        let fetched = self.download(request, &call, self.pin_for(&call, request).as_ref());
        let (content, pin) = fetched.map_err(|fault: ModuleFault| {
            let detail = format!("{} (required by module {call:?})", fault.fault.text);
            Diags::from(Diag::error(fault.summary.text(), detail).at(request.span))
        })?;
        let place = format!("{}/{call}", inner.directory);
        let unwritable = |error: io::Error| {
            let detail = format!("Cannot install module {call:?} in {place}: {error}.");
            Diags::from(Diag::error("Failed to download module", detail).at(request.span))
        };
        let changed = install(&content, &root.join(&inner.directory), &call).map_err(unwritable)?;
        if changed {
            manifest::forget(&root.join(&inner.directory), &call).map_err(unwritable)?;
        }
        let folder = match &*pin.folder {
            "" => place.clone(),
            inner => format!("{place}/{inner}"),
        };
        if !content.folder.join(&pin.folder).is_dir() {
            let detail = format!(
                "The package {} has no directory {:?}. Check the path after \"//\" in the source of module \
                 {call:?}.",
                pin.source, pin.folder
            );
            return Err(Diag::error("Unreadable module subdirectory", detail)
                .at(request.span)
                .into());
        }
        let found = read(&content, &place, &folder, dialect, request);
        let mut all = self.found();
        all.pins.insert(call, pin);
        all.places.insert(request.path.clone(), (place, Some(content)));
        drop(all);
        found
    }

    fn download(
        &self,
        request: &ModuleRequest<'_>,
        call: &str,
        pin: Option<&Pin>,
    ) -> Result<(Content, Pin), ModuleFault> {
        let inner = &*self.inner;
        let notice = |package: &str, version: Option<&Version>| (inner.notice)(package, version, call);
        let opened = inner.opened.get_or_init(|| (inner.opener)()).as_ref();
        let (fetcher, credentials) = opened.map_err(Fault::clone)?;
        let asked = fetcher.module(request.source, request.version, credentials, pin, &notice);
        tokio::task::block_in_place(|| tokio::runtime::Handle::current().block_on(asked))
    }

    /// Reads the module that Terraform installed for this call. Returns `None` if there is none, or if it has the pinned content.
    fn adopt(
        &self,
        request: &ModuleRequest<'_>,
        root: &Path,
        dialect: Dialect,
    ) -> Option<Result<FoundModule, Diags>> {
        if !self.adopts {
            return None;
        }
        let call = key(request.path);
        let installed = root.join(&self.inner.directory);
        let record = manifest::find(&installed, &call, request)?;
        let source = package_name(request.source);
        if let Some(pin) = self.inner.known.get(&call)
            && (&pin.source, &pin.version) == (&source, &record.version)
            && fs::read_to_string(installed.join(LAID).join(&call)).is_ok_and(|digest| digest == pin.digest)
            && let Ok((content, _)) = self.download(request, &call, Some(pin))
            && content.digest == pin.digest
            && holds(&installed.join(&call), &content.folder).unwrap_or(false)
        {
            return None;
        }
        let place = format!("{}/{call}", self.inner.directory);
        let folder = clean(&format!("{place}/{}", record.subdirectory));
        // As for a local module, the plan covers the configuration and the results of filesystem functions.
        let package = PackagePin {
            source,
            version: record.version,
            revision: String::new(),
            digest: String::new(),
        };
        let mut found = self.found();
        found.adopted.insert(request.path.clone(), package);
        found.places.insert(request.path.clone(), (place, None));
        drop(found);
        Some(read_module(&root.join(&folder), &folder, dialect, request))
    }

    /// The call's own pin; else that of another call of this run, so that one package is the same for all its callers.
    fn pin_for(&self, call: &str, request: &ModuleRequest<'_>) -> Option<Pin> {
        let name = package_name(request.source);
        let fits = |pin: &&Pin| {
            let version = pin
                .version
                .as_ref()
                .and_then(|version| version.parse::<Version>().ok());
            pin.source == name && version.is_none_or(|version| request.version.allow(&version))
        };
        let own = self.inner.known.get(call).filter(fits).cloned();
        own.or_else(|| self.found().pins.values().find(fits).cloned())
    }

    /// A module in the package that its caller is part of; none if the caller is part of no package, or of an adopted one.
    pub(crate) fn beside(
        &self,
        request: &ModuleRequest<'_>,
        path: &str,
        dialect: Dialect,
    ) -> Option<Result<FoundModule, Diags>> {
        let (name, callers) = request.path.0.split_last()?;
        let found = self.found();
        // The nearest caller that was fetched: what lies between lies in its package.
        let above = (1..=callers.len()).rev().find_map(|end| {
            let caller = Module(callers.get(..end)?.into());
            found.places.get(&caller).cloned()
        });
        drop(found);
        let (place, content) = above?;
        let folder = clean(&format!("{}/{path}", request.from));
        let is_inside = |folder: &str| Path::new(folder).starts_with(&place);
        // In an adopted package, the caller's directory may be the target of a symbolic link.
        if is_inside(request.from) && !is_inside(&folder) {
            let detail = format!(
                "The source path {path:?} of module {name:?} is outside the package that contains module \
                 {:?}. Use a path inside the package, or a remote module address.",
                key(&Module(callers.into()))
            );
            let diag = Diag::error("Local module path escapes module package", detail);
            return Some(Err(diag.at(request.span).into()));
        }
        Some(read(&content?, &place, &folder, dialect, request))
    }
}

/// A call's path as Terraform writes it in its own records.
fn key(path: &Module) -> String {
    let names: Vec<&str> = path.0.iter().map(|name| &**name).collect();
    names.join(".")
}

fn read(
    content: &Content,
    place: &str,
    folder: &str,
    dialect: Dialect,
    request: &ModuleRequest<'_>,
) -> Result<FoundModule, Diags> {
    let inner = folder
        .strip_prefix(place)
        .unwrap_or(folder)
        .trim_start_matches('/');
    check_unpacked(&content.folder.join(inner)).map_err(|error| {
        Diags::from(Diag::error("Unreadable module directory", error.text).at(request.span))
    })?;
    read_module(&content.folder.join(inner), folder, dialect, request)
}

/// Reads the module at `path`, whose `path.module` is `folder`.
fn read_module(
    path: &Path,
    folder: &str,
    dialect: Dialect,
    request: &ModuleRequest<'_>,
) -> Result<FoundModule, Diags> {
    let files = read_folder(path, folder, dialect).map_err(|error| {
        let detail = format!(
            "Cannot read the source directory {folder:?} of {}: {error}.",
            request.path
        );
        Diags::from(Diag::error("Unreadable module directory", detail).at(request.span))
    })?;
    Ok(FoundModule {
        folder: folder.into(),
        files,
    })
}

/// Lays a package in its place. Of another package that was there nothing stays, as with Terraform. Was there anything to do?
fn install(content: &Content, installed: &Path, call: &str) -> io::Result<bool> {
    let to = installed.join(call);
    // What was laid there last. Of what Terraform put there nothing is known but what it holds.
    let note = installed.join(LAID).join(call);
    let laid = fs::read_to_string(&note).ok();
    let stays = match &laid {
        Some(digest) => *digest == content.digest,
        None => holds(&to, &content.folder)?,
    };
    if !stays && is_plain(&to, fs::FileType::is_dir) {
        fs::remove_dir_all(&to)?;
    }
    let changed = lay(&content.folder, &to)?;
    if laid.as_deref() != Some(&*content.digest) {
        fs::create_dir_all(installed.join(LAID))?;
        fs::write(note, &content.digest)?;
    }
    Ok(changed)
}

/// Does a folder hold all files of another?
fn holds(folder: &Path, all: &Path) -> io::Result<bool> {
    for entry in fs::read_dir(all)? {
        let entry = entry?;
        let (source, target) = (entry.path(), folder.join(entry.file_name()));
        let held = if entry.file_type()?.is_dir() {
            is_plain(&target, fs::FileType::is_dir) && holds(&target, &source)?
        } else {
            is_plain(&target, fs::FileType::is_file) && are_same(&source, &target)?
        };
        if !held {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Copies a package to its place; what is there already and the same stays. Was there anything to do?
fn lay(from: &Path, to: &Path) -> io::Result<bool> {
    let mut changed = !is_plain(to, fs::FileType::is_dir);
    if changed {
        // A link or a file of somebody else's making; what it leads to stays.
        match fs::remove_file(to) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => fs::create_dir_all(to)?,
        }
    }
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (source, target) = (entry.path(), to.join(entry.file_name()));
        if entry.file_type()?.is_dir() {
            changed |= lay(&source, &target)?;
        } else if !is_plain(&target, fs::FileType::is_file) || !are_same(&source, &target)? {
            if is_plain(&target, fs::FileType::is_dir) {
                fs::remove_dir_all(&target)?;
            }
            // Renamed into place, so that nobody reads half of it, and a link is replaced, not followed.
            let half = to.join(format!(".ashlar-{}", std::process::id()));
            fs::copy(&source, &half)?;
            fs::rename(&half, &target)?;
            changed = true;
        }
    }
    Ok(changed)
}

fn is_plain(path: &Path, kind: impl Fn(&fs::FileType) -> bool) -> bool {
    fs::symlink_metadata(path).is_ok_and(|metadata| kind(&metadata.file_type()))
}

fn are_same(one: &Path, other: &Path) -> io::Result<bool> {
    if fs::metadata(one)?.len() != fs::metadata(other)?.len() {
        return Ok(false);
    }
    let (mut one, mut other) = (File::open(one)?, File::open(other)?);
    let (mut left, mut right) = (vec![0; 64 << 10], vec![0; 64 << 10]);
    loop {
        let count = one.read(&mut left)?;
        let (left, right) = (left.get(..count), right.get_mut(..count));
        match (left, right) {
            (Some([]), _) => return Ok(true),
            (Some(left), Some(right)) => {
                other.read_exact(right)?;
                if left != right {
                    return Ok(false);
                }
            }
            _ => return Ok(false),
        }
    }
}

#[cfg(test)]
mod tests;
