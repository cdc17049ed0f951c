//! Checks that unpacking an untrusted module archive stays within the target directory and the limits.

use std::{
    fs,
    io::{Seek, SeekFrom, Write},
    path::Path,
    time::Duration,
};

use ashlar_sources::{Limits, digest_of_files, unpack_into};

/// Low limits, so that the fuzzer reaches them.
const LIMITS: Limits = Limits {
    package_bytes: 8 << 10,
    unpacked_bytes: 64 << 10,
    files: 64,
    file_bytes: 32 << 10,
    path_depth: 8,
    git_bytes: 0,
    git_objects: 0,
    time: Duration::from_secs(5),
    redirects: 0,
    cache_bytes: 0,
};

/// Unpacks the input as a zip or tar archive. Tar checksums are corrected first, because a fuzzer cannot guess them.
pub(crate) fn archive(input: &[u8]) -> bool {
    if input.starts_with(b"PK") {
        check_archive("zip", input)
    } else {
        check_archive("tar", &with_tar_checksums(input))
    }
}

fn check_archive(kind: &str, bytes: &[u8]) -> bool {
    match unpack(kind, bytes) {
        Ok(is_accepted) => is_accepted,
        Err(error) => panic!("I/O error in the temporary directory: {error}"),
    }
}

fn unpack(kind: &str, bytes: &[u8]) -> std::io::Result<bool> {
    let parent = tempfile::tempdir()?;
    let directory = parent.path().join("tree");
    fs::create_dir(&directory)?;
    let mut file = tempfile::tempfile()?;
    file.write_all(bytes)?;
    file.seek(SeekFrom::Start(0))?;
    let outcome = unpack_into(&directory, kind, file, &LIMITS);
    assert_eq!(
        fs::read_dir(parent.path())?.count(),
        1,
        "the archive wrote outside the target directory"
    );
    let (mut entries, mut size) = (0, 0);
    measure(&directory, &mut entries, &mut size)?;
    assert!(entries <= LIMITS.files, "{entries} entries exceed the limit");
    // The chunk that crosses a limit is never written.
    assert!(size <= LIMITS.unpacked_bytes, "{size} bytes exceed the limit");
    if let Ok(digest) = &outcome {
        assert_eq!(
            *digest,
            digest_of_files(&directory)?,
            "the digest does not match the unpacked files"
        );
    }
    Ok(outcome.is_ok() && entries > 0)
}

/// Adds up the entries and bytes in a directory, and checks that it contains only regular files and directories.
fn measure(directory: &Path, entries: &mut usize, size: &mut u64) -> std::io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let kind = entry.file_type()?;
        assert!(
            kind.is_dir() || kind.is_file(),
            "{:?} is not a regular file or directory",
            entry.path()
        );
        *entries += 1;
        if kind.is_dir() {
            measure(&entry.path(), entries, size)?;
        } else {
            *size += entry.metadata()?.len();
        }
    }
    Ok(())
}

/// Corrects the checksum of each tar header. The checksum field counts as spaces in the sum.
fn with_tar_checksums(input: &[u8]) -> Vec<u8> {
    const SUM: std::ops::Range<usize> = 148..156;
    let mut bytes = input.to_vec();
    for block in bytes.as_chunks_mut::<512>().0 {
        if block.get(257..262) == Some(b"ustar")
            && let Some(field) = block.get_mut(SUM)
        {
            field.fill(b' ');
            let sum: u32 = block.iter().copied().map(u32::from).sum();
            for (byte, digit) in block
                .iter_mut()
                .skip(SUM.start)
                .zip(format!("{sum:06o}\0 ").bytes())
            {
                *byte = digit;
            }
        }
    }
    bytes
}
