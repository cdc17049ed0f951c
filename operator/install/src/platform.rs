//! Platform names in Go's convention, such as `linux_amd64`.

use std::{fmt, str::FromStr};

/// An operating system and an architecture.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Platform {
    /// The operating system, such as `linux`.
    pub os: String,
    /// The architecture, such as `amd64`.
    pub arch: String,
}

impl Platform {
    /// The platform of this process.
    pub fn current() -> Self {
        let os = match std::env::consts::OS {
            "macos" => "darwin",
            os => os,
        };
        let arch = match std::env::consts::ARCH {
            "x86_64" => "amd64",
            "aarch64" => "arm64",
            "x86" => "386",
            arch => arch,
        };
        Self {
            os: os.to_owned(),
            arch: arch.to_owned(),
        }
    }
}

impl fmt::Display for Platform {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{}", self.os, self.arch)
    }
}

/// An invalid [`Platform`] name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid platform {0:?}; expected OS_ARCH, such as linux_amd64")]
pub struct PlatformError(String);

impl FromStr for Platform {
    type Err = PlatformError;

    fn from_str(text: &str) -> Result<Self, PlatformError> {
        let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
        let is_valid = |part: &str| !part.is_empty() && part.bytes().all(is_allowed);
        match text.split_once('_') {
            Some((os, arch)) if is_valid(os) && is_valid(arch) => Ok(Self {
                os: os.to_owned(),
                arch: arch.to_owned(),
            }),
            _ => Err(PlatformError(text.chars().take(100).collect())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn platforms_are_parsed_and_displayed() {
        let linux: Platform = "linux_amd64".parse().unwrap();
        assert_eq!((&*linux.os, &*linux.arch), ("linux", "amd64"));
        assert_eq!(linux.to_string(), "linux_amd64");
        for text in ["", "linux", "_", "linux_", "a_b_c", "Linux_amd64", "../x_y"] {
            assert!(text.parse::<Platform>().is_err(), "{text}");
        }
        let current = Platform::current();
        assert_eq!(current.to_string().parse(), Ok(current));
    }
}
