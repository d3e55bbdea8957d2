# Runs each part of `.ci/run` as its own job for each push and pull request. The slow checks, and those that can fail
# without a new commit, run weekly. A tag such as v0.1.2 publishes the web app and attaches the archives to a release, if
# the release was recorded and every job passes. For that to work, allow `v*` tags to deploy to the repository's
# github-pages environment, which initially allows only the main branch.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "23 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # These runners use an ordinary account, not root.
  cargo-test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - name: Check out the commit
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false

      - name: Install Rust
        run: scripts/setup rust

      # Setup falls back to compiling, so nothing else would notice a wrong hash or URL.
      - name: Check the pinned tool archives
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: |
          pinned() { awk -v crate="$1" '$1 == crate { print $2; exit }' scripts/tools/archives.tsv; }
          scripts/download-tool trunk "$(pinned trunk)" trunk
          scripts/download-tool wasm-bindgen-cli "$(pinned wasm-bindgen-cli)" wasm-bindgen wasm-bindgen-test-runner

      - name: Cache the compiled dependencies
        uses: Swatinem/rust-cache@d1527c8f67ef9af357290475d4af4b0fab8f12e0 # v2.9.3
        with:
          save-if: ${{ github.ref == 'refs/heads/main' }}

      - name: Test
        run: cargo test --locked --no-fail-fast

  check:
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON(github.ref_type == 'tag' && '["native", "web", "release", "long", "dist"]'
          || (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '["long", "dist"]'
          || '["native", "web", "release"]') }}
    runs-on: ubuntu-latest
    env:
      # Firefox refuses a home folder that belongs to another user, as the default one does in a container.
      HOME: /root
      HSM_DOJO_NO_GITHUB_DOWNLOADS: "1"
      RELEASE: ${{ github.ref_type == 'tag' && matrix.part == 'dist' }}
      WEEKLY: ${{ github.ref_type != 'tag' && (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') }}
    container:
      image: debian:trixie
      # Chromium needs more shared memory than a container has by default.
      options: --shm-size=2g --init
    timeout-minutes: ${{ matrix.part == 'long' && 150 || matrix.part == 'dist' && 120 || 45 }}
    defaults:
      run:
        shell: bash
    steps:
      - name: Install what the README asks for
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends build-essential ca-certificates git rustup
          git config --global --add safe.directory "$PWD"

      - name: Check out the commit
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false

      - name: Install Node.js
        uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26

      - name: Install micromamba, which downloads OpenTofu
        if: matrix.part == 'long'
        uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
          generate-run-shell: false

      - name: Install Rust
        run: scripts/setup rust

      # A release must not depend on a cache, and the weekly run checks that setup works from scratch.
      - name: Cache the tools and the compiled dependencies
        if: github.ref_type != 'tag' && env.WEEKLY == 'false'
        uses: Swatinem/rust-cache@d1527c8f67ef9af357290475d4af4b0fab8f12e0 # v2.9.3
        with:
          key: ${{ matrix.part }}-${{ hashFiles('scripts/setup', 'scripts/tools/*') }}
          cache-directories: .tools
          save-if: ${{ github.ref == 'refs/heads/main' }}

      - name: Check the tag and the release's record, and take the release notes from the changelog
        if: env.RELEASE == 'true'
        run: |
          cargo xtask record
          mkdir -p target
          cargo xtask notes --tag "$GITHUB_REF_NAME" \
            --link-base "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME" >target/release-notes.md

      - name: Keep the release notes
        if: env.RELEASE == 'true'
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: notes
          path: target/release-notes.md
          if-no-files-found: error

      - name: Test
        if: matrix.part != 'long' && matrix.part != 'dist'
        run: .ci/run ${{ matrix.part }}

      - name: Look for known flaws in the dependencies
        if: env.WEEKLY == 'true' && matrix.part == 'long'
        run: |
          make advisories | tee "$RUNNER_TEMP/advisories"
          # Here the database can be fetched, so a skipped check is an error.
          if grep --quiet SKIPPED "$RUNNER_TEMP/advisories"; then exit 1; fi

      - name: Run all cases of the long tests
        if: matrix.part == 'long' && !cancelled()
        run: make test-long

      - name: Build twice and compare
        if: env.WEEKLY == 'true' && matrix.part == 'dist'
        run: make reproducible

      - name: Build the release, and test its archives
        if: matrix.part == 'dist'
        run: make dist

      - name: Keep the page
        if: env.RELEASE == 'true'
        uses: actions/upload-pages-artifact@184611a949513b20f61dfa428290541c8711cfdf # v5.0.1
        with:
          path: dist

      - name: Keep the archives
        if: env.RELEASE == 'true'
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: packages
          path: packages
          if-no-files-found: error

  page:
    needs: [cargo-test, check]
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.published.outputs.page_url }}
    steps:
      - name: Publish the page
        id: published
        uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1

  release:
    needs: [cargo-test, check]
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - name: Fetch the archives
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: packages
          path: packages

      - name: Fetch the release notes
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: notes

      - name: Attach the archives to the release
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
        run: |
          cd packages
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file ../release-notes.md -- *
