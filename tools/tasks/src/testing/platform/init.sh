#!/bin/bash
# The first process of a test machine. Runs each line of /cases in a container, prints the totals, and powers off.
set -euo pipefail
export PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin HOME=/tmp
export ASHLAR_PLUGIN_MIRROR=/mirror ASHLAR_TEST_MEMORY_LIMIT=$((2 << 30)) ASHLAR_SKIPPED_TESTS=/tmp/skipped
chart_user=65532

prepare() {
    mkdir -p /proc /sys /dev /tmp
    chmod 1777 /tmp
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    mount -t devtmpfs devtmpfs /dev
    mkdir /dev/pts
    mount -t devpts devpts /dev/pts
    ln -s /proc/self/fd /dev/fd
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    echo '+cpu +memory +pids' >/sys/fs/cgroup/cgroup.subtree_control

    local module
    for module in /modules/*; do
        busybox insmod "$module"
    done
    busybox ip link set lo up
    busybox ip link set eth0 up
    busybox ip address add 10.96.0.15/24 dev eth0
}

# Replaces the calling subshell. Usage: run_in_container NUMBER KIND COMMAND
run_in_container() {
    local cgroup=/sys/fs/cgroup/case-$1 access=rw
    local -a user=(--reuid="$chart_user" --regid="$chart_user" --clear-groups --bounding-set=-all --no-new-privs)
    mkdir "$cgroup"
    echo "$ASHLAR_TEST_MEMORY_LIMIT" >"$cgroup/memory.max"
    case $2 in
    Restricted) access=ro ;;
    Delegated) chown "$chart_user" "$cgroup" "$cgroup"/cgroup.{procs,subtree_control,threads} ;;
    Root) user=() ;;
    esac

    echo "$BASHPID" >"$cgroup/cgroup.procs"
    local remount="umount /sys/fs/cgroup && mount -t cgroup2 cgroup2 /sys/fs/cgroup && mount -o remount,bind,$access /sys/fs/cgroup"
    exec unshare --cgroup --mount bash -c "$remount"' && exec "$@"' bash setpriv "${user[@]}" timeout 65m bash -c "$3"
}

prepare
echo "Linux $(uname -rm)"
passed=0 failed=0
while read -r kind command; do
    start=$SECONDS
    install -m 666 /dev/null "$ASHLAR_SKIPPED_TESTS"
    # This machine has everything that its cases need, so a skipped test counts as failed.
    if (run_in_container $((passed + failed)) "$kind" "$command") </dev/null >/output 2>&1 && [[ ! -s $ASHLAR_SKIPPED_TESTS ]]; then
        passed=$((passed + 1))
        echo "PASS [$((SECONDS - start)) s] $command"
        grep . /output | tail -n 1 | sed 's/^/  | /' || true
    else
        failed=$((failed + 1))
        echo "FAIL [$((SECONDS - start)) s] $command"
        cat /output "$ASHLAR_SKIPPED_TESTS" | tail -n 80 | sed 's/^/  | /'
    fi
done </cases

echo "$passed passed, $failed failed"
busybox poweroff -f
