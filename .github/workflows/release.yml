# Publishes the release of a pushed tag. After a failure, re-run only the failed jobs: a published version is not replaced.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release-${{ github.ref }}

env:
  RELEASE_REGISTRY: ghcr.io/${{ github.repository_owner }}
  RELEASE_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: cargo xtask publish check "$GITHUB_REF_NAME"

  test:
    needs: check
    uses: ./.github/workflows/ci.yml

  release-check:
    needs: check
    uses: ./.github/workflows/release-check.yml

  archive:
    needs: check
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    # The binary can require the glibc version of its builder, and Debian 12 has an older one than the runner.
    container: rust:1.100-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: cargo xtask publish archive
      - uses: actions/upload-artifact@v7
        with:
          name: build-archive-${{ matrix.runner }}
          path: target/publish
          if-no-files-found: error

  images:
    needs: check
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: sudo apt-get update && sudo apt-get install --yes buildah
      - run: cargo xtask publish images
      - uses: actions/upload-artifact@v7
        with:
          name: build-images-${{ matrix.runner }}
          path: target/publish
          if-no-files-found: error

  plugin:
    needs: check
    strategy:
      matrix:
        include:
          # As for the archive, Debian 12 has an older glibc than the runner.
          - {runner: ubuntu-24.04, target: x86_64-unknown-linux-gnu, container: "rust:1.100-bookworm"}
          - {runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu, container: "rust:1.100-bookworm"}
          - {runner: macos-15, target: x86_64-apple-darwin}
          - {runner: macos-15, target: aarch64-apple-darwin}
          - {runner: ubuntu-24.04, target: x86_64-pc-windows-gnu, packages: gcc-mingw-w64-x86-64-win32}
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - if: matrix.packages
        run: sudo apt-get update && sudo apt-get install --yes ${{ matrix.packages }}
      - run: rustup target add ${{ matrix.target }}
      - run: cargo build --release --locked --package ashlar-plugin --target ${{ matrix.target }} --target-dir target/publish/plugins
      # The artifact's paths start at the first wildcard.
      - uses: actions/upload-artifact@v7
        with:
          name: build-plugin-${{ matrix.target }}
          path: target/publish/*/${{ matrix.target }}/release/kubectl-ashlar*
          if-no-files-found: error

  push:
    needs: [test, release-check, archive, images, plugin]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: build-*
          merge-multiple: true
          path: target/publish
      - run: sudo apt-get update && sudo apt-get install --yes buildah
      - run: cargo xtask publish push
        env:
          RELEASE_REGISTRY_CREDENTIALS: ${{ github.actor }}:${{ github.token }}
      - uses: actions/upload-artifact@v7
        with:
          name: assets
          path: |
            target/publish
            !target/publish/image-*
            !target/publish/plugins
          if-no-files-found: error

  github:
    needs: push
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: assets
          path: target/publish
      - run: cargo xtask publish github
        env:
          GH_TOKEN: ${{ github.token }}
