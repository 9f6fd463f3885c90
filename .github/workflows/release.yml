name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/gate.yml

  release:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Go takes the version from the tags
          persist-credentials: false
      - uses: ./.github/actions/languages
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - name: Install the C compiler for arm64
        run: sudo apt-get update && sudo apt-get install -y gcc-aarch64-linux-gnu libc6-dev-arm64-cross
      - name: Build # named targets are never left out
        run: deploy/release {linux,darwin,windows}/{amd64,arm64}
      - name: Check that the package installs and has the tag's version
        run: |
          sudo dpkg -i dist/firn_*_linux_amd64.deb
          firn version | jq -e '.version == env.GITHUB_REF_NAME'
      - name: Check the packages for pip, npm and Maven
        run: |
          .ci/registries dist
          .ci/projects dist
      - name: Build the site
        env:
          SITE_URL: ${{ vars.SITE_URL }}
        run: |
          python3 -m venv "$RUNNER_TEMP/venv"
          "$RUNNER_TEMP/venv/bin/pip" install --requirement deploy/site/requirements.txt
          "$RUNNER_TEMP/venv/bin/python" deploy/site/build.py --url "$SITE_URL" firn "$RUNNER_TEMP/site"
          archive=firn-site-${GITHUB_REF_NAME#v}.tar.gz
          tar -czf "dist/$archive" -C "$RUNNER_TEMP/site" .
          cd dist && sha256sum "$archive" >>SHA256SUMS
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

  # The newest release's manual at the root, and each release's in a directory of its own.
  site:
    needs: release
    if: vars.SITE_URL != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: github-pages
    concurrency: site
    permissions:
      contents: read
      id-token: write
      pages: write
    steps:
      - name: Unpack the sites of the last ten releases
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        shell: bash # with pipefail
        run: |
          mkdir site
          for tag in $(gh release list --exclude-drafts --limit 10 --json tagName --jq '.[].tagName'); do
            archive=$(gh release view "$tag" --json assets --jq '.assets[].name | select(startswith("firn-site-"))')
            [ -n "$archive" ] || continue
            mkdir "site/$tag"
            gh release download "$tag" --pattern "$archive" --output - | tar -xz -C "site/$tag"
          done
          # The highest version that is no release candidate, whichever was published last.
          newest=$(find site -maxdepth 1 -name 'v*' ! -name '*-*' -printf '%f\n' | sort -V | tail -n 1)
          cp -R "site/${newest:-$GITHUB_REF_NAME}/." site
      - uses: actions/upload-pages-artifact@v4
        with:
          path: site
      - uses: actions/deploy-pages@v4

  # One job for each registry, so that one can be run again alone. docs/internals/releasing.md names the settings.
  publish:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    environment: registries
    permissions:
      contents: read
      id-token: write # npm's trusted publishing
    strategy:
      fail-fast: false
      matrix:
        include:
          - { registry: pypi, setting: PYPI_TOKEN }
          - { registry: npm, setting: NPM_TRUSTED }
          - { registry: maven, setting: MAVEN_CENTRAL_TOKEN }
    env:
      REGISTRY: ${{ matrix.registry }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Download the files of the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release download "$GITHUB_REF_NAME" --dir dist
          cd dist && sha256sum --check --quiet SHA256SUMS
      - if: matrix.registry == 'pypi'
        run: pipx install twine==7.0.0
      - if: matrix.registry == 'npm'
        uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - name: Publish
        env:
          SETTING: ${{ matrix.setting }}
          REGISTRY_TOKEN: ${{ secrets[matrix.setting] || vars[matrix.setting] }}
          SIGNING_KEY: ${{ matrix.registry == 'maven' && secrets.MAVEN_SIGNING_KEY || '' }}
          SIGNING_PASSPHRASE: ${{ matrix.registry == 'maven' && secrets.MAVEN_SIGNING_PASSPHRASE || '' }}
        run: |
          if [ -n "$REGISTRY_TOKEN" ]; then
            deploy/publish "$REGISTRY" dist
          else
            echo "::warning::Nothing was published to $REGISTRY, because $SETTING is not set."
          fi
