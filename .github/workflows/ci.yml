# Runs .ci/run on Debian 12, which installs what the tests need (docs/testing.md).
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:  # from release.yml

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12
      # Tests wait for the end of orphaned processes, mount file systems, and run under sanitizers.
      options: --init --privileged
    steps:
      - name: Install git
        run: |
          apt-get -q update
          apt-get -q -y install --no-install-recommends ca-certificates git zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0  # tests compare files with those of a release, and build its server
      - uses: mamba-org/setup-micromamba@v3  # for tools/conda.sh
        with:
          init-shell: none
      - name: Keep the results of ccache and clang-tidy
        uses: actions/cache@v5
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/raftlab
          key: debian-12-${{ github.sha }}
          restore-keys: debian-12-
      - run: .ci/run
        env:
          CCACHE_MAXSIZE: 1G
      - name: Test Kubernetes, the archive and the package
        run: |
          ./dev lab
          CI=true ./dev thorough release '^(deploy/|house/(archive|package)_on_a_bare_debian)'
