name: gate

on:
  push:
    branches: ["**"] # a tag runs it through release.yml
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  lane:
    runs-on: ubuntu-24.04
    timeout-minutes: 120 # so that a step's own limit comes first, and names it
    strategy:
      fail-fast: false
      matrix:
        lane: [lint, go, race, clients, outside]
    # The gate installs PostgreSQL and Chromium with Debian's apt, as root.
    container:
      image: python:3.15-bookworm
      options: --init --shm-size 1g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the gate compares with the last release
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/languages
      - uses: mamba-org/setup-micromamba@v2 # for SeaweedFS, Gradle and other tools
        with:
          micromamba-version: 2.9.0-0
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      - run: .ci/lanes/${{ matrix.lane }}
