name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: write

jobs:
  gate:
    permissions:
      contents: read
    uses: ./.github/workflows/gate.yml

  release:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Go takes the version from the tags
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.26.8
          cache: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install the C compiler for arm64
        run: sudo apt-get update && sudo apt-get install -y gcc-aarch64-linux-gnu libc6-dev-arm64-cross
      - name: Build # named targets are never left out
        run: deploy/release {linux,darwin,windows}/{amd64,arm64}
      - name: Check that the package installs and has the tag's version
        run: |
          sudo dpkg -i dist/firn_*_linux_amd64.deb
          firn version | jq -e '.version == env.GITHUB_REF_NAME'
      - name: Check the packages for pip, npm and Maven
        run: .ci/projects dist
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --draft --generate-notes --prerelease="$PRERELEASE" \
              --notes "Built with $(go env GOVERSION) and $(gcc --version | head -n 1)."
          gh release upload "$GITHUB_REF_NAME" --clobber dist/*
          gh release edit "$GITHUB_REF_NAME" --draft=false
