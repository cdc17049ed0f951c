//! Limits with real cgroups. If cgroups cannot be created, the tests check that no program runs without its limits.

use std::{path::Path, time::Instant};

use ashlar_provider::{CgroupLimits, container_memory_limit};

use super::{FORK_30, Fixture, succeeded};

/// The memory limit that a test machine declares for its container.
fn container_limit() -> Option<u64> {
    Some(std::env::var("ASHLAR_TEST_MEMORY_LIMIT").ok()?.parse().unwrap())
}

/// Returns `None` if this process cannot create cgroups.
async fn with_limits(limits: CgroupLimits) -> Option<Fixture> {
    let mut fixture = Fixture::new();
    fixture.bounds.cgroup = limits;
    // Elsewhere, a non-root user shares a cgroup with a desktop or login session, which a test must not rearrange.
    let has_own_cgroup = rustix::process::geteuid().is_root() || container_limit().is_some();
    if has_own_cgroup && limits.prepare().is_ok() {
        return Some(fixture);
    }
    let (output, outcome) = fixture.shell("true").await;
    if succeeded(outcome) {
        return Some(fixture);
    }
    assert!(output.contains("failed to set up the cgroup"), "{output}");
    ashlar_testkit::skip::report("this process cannot create cgroups");
    None
}

#[tokio::test]
async fn the_limit_of_the_container_is_still_found_after_cgroups_are_prepared() {
    let before = container_memory_limit();
    assert!(
        container_limit().is_none_or(|limit| before == Some(limit)),
        "{before:?}"
    );

    let limits = CgroupLimits {
        memory: Some(96 << 20),
        ..CgroupLimits::default()
    };
    with_limits(limits).await;
    assert_eq!(container_memory_limit(), before);
}

#[tokio::test]
async fn memory_is_counted_over_all_processes() {
    let memory = Some(96 << 20);
    let Some(fixture) = with_limits(CgroupLimits {
        memory,
        ..CgroupLimits::default()
    })
    .await
    else {
        return;
    };
    // Each process retains its allocation while its child runs.
    let script = "my $size = 20 << 20; for (1 .. $ARGV[0]) { $all[$_] = 'a' x $size; if (fork) { wait; exit($? != 0) } }";
    let (output, outcome) = fixture
        .run(Path::new("/usr/bin/perl"), &["-e", script, "1"])
        .await;
    assert!(succeeded(outcome) && output.is_empty(), "{output}");
    let (output, outcome) = fixture
        .run(Path::new("/usr/bin/perl"), &["-e", script, "8"])
        .await;
    assert!(
        !succeeded(outcome) && output.contains("cgroup limit of 96 MiB"),
        "{output}"
    );
}

#[tokio::test]
async fn cpu_time_is_throttled() {
    let millicores = Some(100);
    let Some(fixture) = with_limits(CgroupLimits {
        millicores,
        ..CgroupLimits::default()
    })
    .await
    else {
        return;
    };
    let start_time = Instant::now();
    let spin = "1 while (times)[0] + (times)[1] < 0.3";
    let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", spin]).await;
    assert!(succeeded(outcome), "{output}");
    // A lower bound also holds on a slow machine.
    assert!(
        start_time.elapsed().as_millis() > 1500,
        "{:?}",
        start_time.elapsed()
    );
}

#[tokio::test]
async fn cgroup_limits_tasks_prevents_escape_and_is_removed() {
    let tasks = Some(10);
    let Some(fixture) = with_limits(CgroupLimits {
        tasks,
        ..CgroupLimits::default()
    })
    .await
    else {
        return;
    };
    let (output, outcome) = fixture.run(Path::new("/usr/bin/perl"), &["-e", FORK_30]).await;
    assert!(
        !succeeded(outcome) && output.contains("temporarily unavailable"),
        "{output}"
    );
    let escape = "own=$(find /sys/fs/cgroup -name ashlar-$PPID 2>/dev/null); echo $own; echo max > $own/pids.max; echo 0 > $own/../cgroup.procs";
    for end in ["sleep 600 &", "touch ../shared/stop; sleep 600"] {
        let (output, _) = fixture
            .shell(&format!("({escape}) > ../shared/errors 2>&1; {end}"))
            .await;
        let errors = std::fs::read_to_string(fixture.path("shared/errors")).unwrap();
        assert_eq!(errors.matches("Permission denied").count(), 2, "{errors}{output}");
        let own = Path::new(errors.lines().next().unwrap());
        assert!(own.starts_with("/sys/fs/cgroup") && !own.exists(), "{errors}");
    }
}
