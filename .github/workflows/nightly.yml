# Runs ./dev nightly on Debian 12 each night (docs/testing.md).
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly

jobs:
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    container:
      image: debian:12
      options: --init --privileged  # as in ci.yml
    env:
      # The compiler's results, when each job had its turn, and what the fuzzers have learnt.
      KEPT: |
        ~/.cache/ccache
        ~/.cache/raftlab
        build/fuzz/*.corpus
    steps:
      - name: Install git
        run: |
          apt-get -q update
          apt-get -q -y install --no-install-recommends ca-certificates git zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3  # for tools/conda.sh
        with:
          init-shell: none
      - uses: actions/cache/restore@v5
        with:
          path: ${{ env.KEPT }}
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nightly-
      - run: ./dev nightly 240
        env:
          CCACHE_MAXSIZE: 2G
      # Also after a failure, or each night would run the same jobs.
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ${{ env.KEPT }}
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
      # ./dev nightly accepts a skip of these tests.
      - name: Test Kubernetes, the archive and the package
        if: ${{ !cancelled() }}
        run: |
          ./dev lab
          CI=true ./dev thorough release '^(deploy/|house/(archive|package)_on_a_bare_debian)'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: findings
          path: |
            build/nightly
            build/fuzz/*_fuzz-*
            build/fuzz/*_fuzz.log
