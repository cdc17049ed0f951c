name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # The node tests run a kubelet as root, and build the image from the files of a Debian 12 system. With cgroup v2, they
    # enable controllers in the root cgroup, which fails in a private cgroup namespace because its root has processes.
    container:
      image: rust:1.100-bookworm
      options: --privileged --init --cgroupns=host --shm-size=8g
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: prepare
        uses: ./.github/actions/prepare
      - run: .ci/run
      # Only main saves caches. Every run can read those, and the caches of pull requests would evict them.
      # The paths must equal those that the action restores.
      - if: github.ref == 'refs/heads/main' && steps.prepare.outputs.missing-tools-key != ''
        uses: actions/cache/save@v5
        with:
          path: ~/.cache/ashlar/tools
          key: ${{ steps.prepare.outputs.missing-tools-key }}
      # Cargo detects changes by modification time, so it could mistake a cached crate of Ashlar for a current one.
      - run: cargo clean --workspace
      - if: github.ref == 'refs/heads/main' && steps.prepare.outputs.missing-dependencies-key != ''
        uses: actions/cache/save@v5
        with:
          path: |
            /usr/local/cargo/registry
            ~/.cache/ashlar/target/debug
          key: ${{ steps.prepare.outputs.missing-dependencies-key }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: target/logs

  plugin:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: cargo clippy --locked --package ashlar-plugin -- --deny warnings
