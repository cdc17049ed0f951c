name: Prepare
description: Configure a job in the Rust container, and restore the test tools and the compiled dependencies. Only ci.yml saves them.

outputs:
  missing-tools-key:
    description: The key under which to save the tools. Empty if they were restored.
    value: ${{ steps.tools.outputs.cache-hit != 'true' && steps.tools.outputs.cache-primary-key || '' }}
  missing-dependencies-key:
    description: The key under which to save the dependencies. Empty if they were restored.
    value: ${{ steps.dependencies.outputs.cache-hit != 'true' && steps.dependencies.outputs.cache-primary-key || '' }}

runs:
  using: composite
  steps:
    # The variables have the values of .ci/run, so that every job finds the same compiled dependencies.
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        echo "CARGO_TARGET_DIR=$HOME/.cache/ashlar/target" >> "$GITHUB_ENV"
        echo "CARGO_INCREMENTAL=0" >> "$GITHUB_ENV"
    # The container's Python is too old. uv installs the version in .python-version.
    - uses: astral-sh/setup-uv@v7
    - shell: bash
      run: |
        uv python install --default
        uv python dir --bin >> "$GITHUB_PATH"
    - id: tools
      uses: actions/cache/restore@v5
      with:
        path: ~/.cache/ashlar/tools
        key: tools-${{ hashFiles('tools/testkit/src/tools/*.rs', '.python-version', '**/go.sum', '**/*.go') }}
    # There are no restore-keys, because Cargo never deletes old artifacts: a cache that extends another would only grow.
    # The registry includes the unpacked sources, whose modification times some build scripts depend on.
    - id: dependencies
      uses: actions/cache/restore@v5
      with:
        path: |
          /usr/local/cargo/registry
          ~/.cache/ashlar/target/debug
        key: dependencies-${{ hashFiles('Cargo.lock', '**/Cargo.toml', 'rust-toolchain.toml', '.cargo/config.toml', '.ci/run') }}
