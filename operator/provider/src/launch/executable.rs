//! Explains why a program cannot be executed.
//!
//! The kernel reports a missing ELF loader or script interpreter as "No such file or directory", although the program exists.

use std::{
    env::consts::{ARCH, OS},
    ffi::OsStr,
    fs::File,
    io::{self, Read},
    os::unix::fs::{FileExt, PermissionsExt},
    path::{Path, PathBuf},
};

const SHELL_REMEDY: &str = "The default operator image has no shell or other tools: use the Dockerfile's `shell` target \
                            (docker build --target shell) and add the programs that you need";
const ELF_MAGIC: &[u8] = b"\x7fELF";
/// Enough for the ELF program headers or a `#!` line.
const HEADER_BYTES: u64 = 4096;

/// The offsets of the ELF header's `EI_DATA` and `e_machine` fields.
const ELF_BYTE_ORDER: usize = 5;
const ELF_MACHINE: usize = 18;
const ELF_CLASS_64: u8 = 2;
const ELF_LITTLE_ENDIAN: u8 = 1;

/// Replaces the error of a failed `exec` with its cause, if the cause can be determined. `search_path` is the `PATH` that
/// was used.
pub(crate) fn explain(program: &Path, search_path: Option<&OsStr>, error: io::Error) -> io::Error {
    let cause = match (locate(program, search_path), error.kind()) {
        (None, io::ErrorKind::NotFound) => Some(format!("the program was not found. {SHELL_REMEDY}")),
        (None, _) => None,
        (Some(path), io::ErrorKind::PermissionDenied) => denied(&path),
        (Some(path), _) => wrong_platform(&path).or_else(|| missing_interpreter(&path)),
    };
    match cause {
        Some(cause) => io::Error::new(error.kind(), cause),
        None => error,
    }
}

/// The file that `exec` would run, if it exists.
fn locate(program: &Path, search_path: Option<&OsStr>) -> Option<PathBuf> {
    if program.components().count() > 1 {
        return program.exists().then(|| program.to_owned());
    }
    std::env::split_paths(search_path?)
        .map(|directory| directory.join(program))
        .find(|path| path.exists())
}

/// Explains why executing the existing file at `path` failed with "Permission denied".
fn denied(path: &Path) -> Option<String> {
    let metadata = path.metadata().ok()?;
    let cause = if !metadata.is_file() {
        "it is not a regular file"
    } else if metadata.permissions().mode() & 0o111 == 0 {
        "the file is not executable. Set its executable bit (chmod +x)"
    } else {
        "permission denied. Check that this user may execute the file and its interpreter, that the sandbox allows both \
         paths, and that the volume is not mounted with noexec"
    };
    Some(cause.to_owned())
}

/// Opens a regular file and reads its first bytes.
fn open(path: &Path) -> Option<(File, Vec<u8>)> {
    // Opening a named pipe would block.
    if !path.is_file() {
        return None;
    }

    let file = File::open(path).ok()?;
    let mut header = Vec::new();
    (&file).take(HEADER_BYTES).read_to_end(&mut header).ok()?;
    Some((file, header))
}

/// Describes the mismatch if the program was built for another operating system or architecture.
pub(crate) fn wrong_platform(path: &Path) -> Option<String> {
    let (_, header) = open(path)?;
    let target = match header.as_slice() {
        [b'M', b'Z', ..] => "Windows",
        // A 64-bit Mach-O file, or a universal binary.
        [0xcf, 0xfa, 0xed, 0xfe, ..] | [0xca, 0xfe, 0xba, 0xbe, ..] if OS != "macos" => "macOS",
        other if !other.starts_with(ELF_MAGIC) => return None,
        _ if OS == "macos" => "Linux",
        _ => elf_architecture(&header).filter(|name| *name != ARCH)?,
    };
    Some(format!(
        "the program was built for {target}, but this machine is {OS} on {ARCH}. Install the build for this operating \
         system and architecture"
    ))
}

fn elf_architecture(header: &[u8]) -> Option<&'static str> {
    let machine = match *header.get(ELF_BYTE_ORDER)? {
        ELF_LITTLE_ENDIAN => u16::from_le_bytes(field(header, ELF_MACHINE)?),
        _ => u16::from_be_bytes(field(header, ELF_MACHINE)?),
    };
    Some(match machine {
        3 => "x86",
        21 => "powerpc64",
        22 => "s390x",
        40 => "arm",
        62 => "x86_64",
        183 => "aarch64",
        243 => "riscv64",
        _ => return None,
    })
}

/// Describes the problem if the script's `#!` interpreter or the binary's ELF loader does not exist.
fn missing_interpreter(path: &Path) -> Option<String> {
    let (file, header) = open(path)?;
    if let Some(script) = header.strip_prefix(b"#!") {
        return missing_script_interpreter(script);
    }

    let loader = elf_loader(&file, &header).filter(|loader| !Path::new(loader).exists())?;
    Some(format!(
        "the program is dynamically linked and its ELF loader {loader:?} does not exist. Use a statically linked build, or \
         an image with the C library that the program was built for"
    ))
}

/// Describes the problem if the interpreter of a script does not exist. `script` is the text after `#!`.
fn missing_script_interpreter(script: &[u8]) -> Option<String> {
    let line = String::from_utf8_lossy(script.split(|byte| *byte == b'\n').next()?);
    let interpreter = line.split([' ', '\t']).find(|word| !word.is_empty())?;
    if Path::new(interpreter).exists() {
        return None;
    }

    let remedy = if interpreter.ends_with('\r') {
        "Convert the script's line endings from CRLF to LF"
    } else {
        SHELL_REMEDY
    };
    Some(format!(
        "the script's interpreter {interpreter:?} does not exist. {remedy}"
    ))
}

/// Reads the `PT_INTERP` segment of a 64-bit little-endian ELF file.
fn elf_loader(file: &File, header: &[u8]) -> Option<String> {
    const PT_INTERP: u32 = 3;
    const ENTRY_BYTES: usize = 56;
    // The offsets of `e_phoff` and `e_phnum` in the ELF header, and of `p_offset` in a program header.
    const TABLE_START: usize = 32;
    const TABLE_LENGTH: usize = 56;
    const SEGMENT_START: usize = 8;

    if !header
        .strip_prefix(ELF_MAGIC)?
        .starts_with(&[ELF_CLASS_64, ELF_LITTLE_ENDIAN])
    {
        return None;
    }

    let table = usize::try_from(u64::from_le_bytes(field(header, TABLE_START)?)).ok()?;
    let count = u16::from_le_bytes(field(header, TABLE_LENGTH)?);
    let (entries, _) = header.get(table..)?.as_chunks::<ENTRY_BYTES>();
    let entry = entries
        .iter()
        .take(count.into())
        .find(|entry| entry.starts_with(&PT_INTERP.to_le_bytes()))?;

    let segment = u64::from_le_bytes(field(entry, SEGMENT_START)?);
    let mut name = [0; 256];
    file.read_at(&mut name, segment).ok()?;
    Some(String::from_utf8_lossy(name.split(|byte| *byte == 0).next()?).into_owned())
}

/// Returns the `N` bytes at `offset`, or `None` if `bytes` is too short.
fn field<const N: usize>(bytes: &[u8], offset: usize) -> Option<[u8; N]> {
    bytes.get(offset..)?.first_chunk().copied()
}
