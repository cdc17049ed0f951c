//! What the sandbox enforces or reports with each version of Landlock. `cargo xtask platform kernels` boots older ones.

use std::path::Path;

use ashlar_provider::{Sandbox, SandboxError};

use super::{Fixture, directories::landlock_abi, sandbox::check_launch, succeeded};

#[test]
fn the_probe_reports_what_this_kernel_lacks() {
    let sandbox = Sandbox::probe();
    let (providers, local_exec, limitations) = match landlock_abi() {
        0 => (Err(SandboxError::NoLandlock), Err(SandboxError::NoSignalScope), 1),
        2 => (Ok(()), Err(SandboxError::NoSignalScope), 4),
        _ => (Ok(()), Ok(()), 0),
    };
    assert_eq!(sandbox.check_providers(), providers, "{sandbox}");
    assert_eq!(sandbox.check_local_exec(), local_exec, "{sandbox}");
    assert_eq!(sandbox.limitations().len(), limitations, "{sandbox}");

    check_launch(&["--require-fence"], providers.is_ok(), &[]);
    check_launch(&["--require-fence", "--foreign"], local_exec.is_ok(), &[]);
}

#[tokio::test]
async fn a_file_that_is_not_writable_cannot_be_truncated() {
    let fixture = Fixture::new();
    for script in [
        "truncate('../secrets/token', 0) or die $!",
        "use Fcntl; sysopen(my $file, 'file', O_RDONLY | O_TRUNC) or die $!",
    ] {
        assert_denied(&fixture, script).await;
    }
    for file in ["secrets/token", "module/file"] {
        assert_ne!(std::fs::read(fixture.path(file)).unwrap(), b"");
    }
}

#[tokio::test]
async fn other_devices_cannot_be_used() {
    let fixture = Fixture::new();
    for script in [
        "sysopen(my $device, '/dev/ptmx', 0) or die $!",
        // Mode 3 needs no right of Landlock. The request reads the number of the terminal.
        "sysopen(my $device, '/dev/ptmx', 3) or die $!; ioctl($device, 0x80045430, my $number = '') or die $!",
    ] {
        assert_denied(&fixture, script).await;
    }
}

async fn assert_denied(fixture: &Fixture, script: &str) {
    let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", script]).await;
    let is_denied = output.contains("Permission denied") || output.contains("not permitted");
    assert!(!succeeded(outcome) && is_denied, "{script}: {output}");
}
