# Runs `cargo xtask release-check`, with a job for each part. The scheduled workflow and the release workflow call it.
name: Release check

on:
  workflow_call:
    inputs:
      options:
        description: Options of `cargo xtask release-check`.
        type: string
        default: ""

permissions:
  contents: read

env:
  # The part that builds the release binary.
  BUILD: release-build

defaults:
  run:
    # Unlike the default shell of a container, this one fails if any command of a pipeline fails.
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: rust:1.100-bookworm
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/install-packages
      - id: list
        run: |
          cargo xtask release-check --list ${{ inputs.options }} |
            jq --raw-input --null-input --raw-output '[inputs | split(" ")[0]] - [env.BUILD] | "parts=\(tojson)"' >> "$GITHUB_OUTPUT"
      - run: cargo xtask release-check "$BUILD"
      # The binary and its result. The other jobs resume from that result, so they do not repeat the build.
      - uses: actions/upload-artifact@v7
        with:
          name: release-check
          path: target/release-check
          if-no-files-found: error
          overwrite: true

  part:
    name: ${{ matrix.part }}
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.build.outputs.parts) }}
    # As in ci.yml. The tests with Argo CD also create network namespaces.
    container:
      image: rust:1.100-bookworm
      options: --privileged --init --cgroupns=host --shm-size=8g
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/install-packages --platforms
      - uses: actions/download-artifact@v8
        with:
          name: release-check
          path: target/release-check
      # Artifacts do not retain permissions.
      - run: chmod +x target/release-check/ashlar
      - run: cargo xtask release-check ${{ matrix.part }} ${{ inputs.options }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.part }}
          path: |
            target/logs
            target/stories
            target/differences
            tools/fuzz/found
            ~/.cache/ashlar/node/logs/*.log
            /tmp/ashlar-logs-*
          overwrite: true
