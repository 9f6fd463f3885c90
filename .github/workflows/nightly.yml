name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list # permits needs a file that is not in the repository; "tests" runs its test on generated events
        run: echo "steps=$(.ci/long --list | grep -vx permits | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  long:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    # The steps install packages with Debian's apt, as root. Some make namespaces and mounts.
    container:
      image: python:3.15-bookworm
      options: --init --shm-size 1g --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # some steps compare with the last release
          persist-credentials: false
      - name: Install tools
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update && apt-get install -y --no-install-recommends iproute2 jq
      - uses: ./.github/actions/languages
      - uses: mamba-org/setup-micromamba@v2 # for SeaweedFS, Helm and Kubernetes
        with:
          micromamba-version: 2.9.0-0
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      - if: matrix.step == 'peers'
        uses: dtolnay/rust-toolchain@master
        with:
          toolchain: "1.100"
          components: clippy, rustfmt
      - run: .ci/long "$STEP"
        env:
          STEP: ${{ matrix.step }}
          FIRN_LARGE_EVENTS: 3000000 # the default needs 30 GB, and a runner has 14

  systems:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        system: [macos-15, macos-15-intel, windows-2025, windows-11-arm]
    env:
      CGO_ENABLED: 0
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.5
          cache: false
      - run: go build -o "$RUNNER_TEMP/firn.exe" ./cmd/firn # Windows needs the extension, and macOS ignores it
      - run: go test -tags integration -v -timeout 30m ./internal/testing/lifecycle -firn "$RUNNER_TEMP/firn.exe"
      - run: go test -tags integration -v ./internal/subshell
