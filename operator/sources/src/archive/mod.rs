//! Detects archive formats and unpacks archives into a [`TreeBuilder`].

mod tar;
pub(crate) mod zip;
mod zip_directory;

use std::{
    fs::File,
    io::{BufReader, Read},
    path::Path,
    time::Instant,
};

use self::{tar::untar, zip::unzip};
use crate::{
    error::{FetchError, Result, corrupt_package, quoted},
    limits::Limits,
    tree::{TreeBuilder, omitted::check_unpacked},
};

/// Size limit for a pax header, a long name or a link target.
const MAX_HEADER_BYTES: u64 = 64 << 10;

const MAX_XZ_MEMORY_KIB: u32 = 192 << 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ArchiveFormat {
    Zip,
    Tar(Compression),
}

/// The compression of a tar archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Compression {
    None,
    Gzip,
    Bzip2,
    Xz,
    Zstd,
}

/// The extensions that Terraform accepts, and those for zstd.
const EXTENSIONS: [(&str, ArchiveFormat); 13] = [
    ("zip", ArchiveFormat::Zip),
    ("tar", ArchiveFormat::Tar(Compression::None)),
    ("tar.gz", ArchiveFormat::Tar(Compression::Gzip)),
    ("tgz", ArchiveFormat::Tar(Compression::Gzip)),
    ("tar.bz2", ArchiveFormat::Tar(Compression::Bzip2)),
    ("tar.tbz2", ArchiveFormat::Tar(Compression::Bzip2)),
    ("tbz2", ArchiveFormat::Tar(Compression::Bzip2)),
    ("tar.xz", ArchiveFormat::Tar(Compression::Xz)),
    ("txz", ArchiveFormat::Tar(Compression::Xz)),
    ("tar.zst", ArchiveFormat::Tar(Compression::Zstd)),
    ("tar.zstd", ArchiveFormat::Tar(Compression::Zstd)),
    ("tzst", ArchiveFormat::Tar(Compression::Zstd)),
    ("tar.gzip", ArchiveFormat::Tar(Compression::Gzip)),
];

impl ArchiveFormat {
    /// Parses the value of the `archive` query parameter.
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        EXTENSIONS
            .iter()
            .find(|(extension, _)| *extension == name)
            .map(|(_, format)| *format)
    }

    /// Like [`Self::from_name`], but an unknown name is an error.
    pub(crate) fn parse(name: &str) -> Result<Self> {
        Self::from_name(name).ok_or_else(|| {
            FetchError::invalid(format!(
                "Unsupported archive format {}. Use zip, tar, tar.gz, tar.bz2, tar.xz or tar.zst.",
                quoted(name)
            ))
        })
    }

    /// Detects the format from the file extension.
    pub(crate) fn from_path(path: &str) -> Option<Self> {
        let path = path.to_ascii_lowercase();
        let has_extension = |extension: &str| {
            path.strip_suffix(extension)
                .is_some_and(|rest| rest.ends_with('.'))
        };
        EXTENSIONS
            .iter()
            .find(|(extension, _)| has_extension(extension))
            .map(|(_, format)| *format)
    }
}

/// Unpacks a local archive into an empty directory, with the same checks as a download, and returns the tree digest.
///
/// `format` is a value of a module source's `archive` parameter. Files that were written before an error are not
/// removed.
pub fn unpack_into(dir: &Path, format: &str, archive: File, limits: &Limits) -> Result<String> {
    let format = ArchiveFormat::parse(format).map_err(|error| FetchError::refused(error.text))?;

    let mut tree = TreeBuilder::new(dir, limits, Instant::now() + limits.time);
    unpack(archive, format, &mut tree)?;

    let digest = tree.finish()?.digest;
    check_unpacked(dir)?;
    Ok(digest)
}

pub(crate) fn unpack(file: File, format: ArchiveFormat, tree: &mut TreeBuilder) -> Result<()> {
    let reader = BufReader::new(file);
    let compression = match format {
        ArchiveFormat::Zip => return unzip(reader, tree),
        ArchiveFormat::Tar(compression) => compression,
    };
    match compression {
        Compression::None => untar(reader, tree),
        Compression::Gzip => untar(flate2::bufread::MultiGzDecoder::new(reader), tree),
        Compression::Bzip2 => untar(bzip2::bufread::MultiBzDecoder::new(reader), tree),
        Compression::Xz => {
            let allow_multiple_streams = true;
            let decoder =
                lzma_rust2::XzReader::new_mem_limit(reader, allow_multiple_streams, MAX_XZ_MEMORY_KIB);
            untar(decoder, tree)
        }
        Compression::Zstd => untar(zstd::Decoder::with_buffer(reader).map_err(corrupt_package)?, tree),
    }
}

/// Reads the content of an entry that holds a name, a link target or a pax header.
fn read_header(entry: &mut impl Read) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    entry
        .by_ref()
        .take(MAX_HEADER_BYTES + 1)
        .read_to_end(&mut bytes)
        .map_err(corrupt_package)?;
    if bytes.len() as u64 > MAX_HEADER_BYTES {
        return Err(FetchError::refused(
            "The package contains a file name or header larger than 64 KiB.",
        ));
    }
    Ok(bytes)
}

/// Decodes a name as UTF-8. Anything from its first NUL byte on is ignored.
fn decode_name(bytes: &[u8]) -> Result<String> {
    let end = bytes.iter().position(|byte| *byte == 0).unwrap_or(bytes.len());
    let name = bytes.get(..end).unwrap_or_default();
    String::from_utf8(name.to_vec()).map_err(|_| {
        let name = quoted(&String::from_utf8_lossy(name));
        FetchError::refused(format!(
            "The package contains a file name that is not UTF-8: {name}."
        ))
    })
}

#[cfg(test)]
mod tests;
