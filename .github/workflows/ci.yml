# On GitHub: `.ci/run` for each push and pull request. Once a week the checks whose result can change without a commit.
# A tag such as v0.1.0 is a release: its page is published, and its archives are attached to it. The environment
# github-pages of the repository must allow tags v* to deploy; at first it allows only the main branch.
# As on any Debian, scripts/setup installs the browsers and tools. Git fetches the commit, so that the only actions are
# GitHub's own for pages and files between jobs, each pinned by its commit.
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
  check:
    runs-on: ubuntu-latest
    env:
      # Firefox refuses a home folder that belongs to another user, as the default one does in a container.
      HOME: /root
      WEEKLY: ${{ github.ref_type != 'tag' && (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') }}
    container:
      image: debian:trixie
      # Chromium needs more shared memory than a container has by default.
      options: --shm-size=2g --init
    timeout-minutes: 150
    defaults:
      run:
        shell: bash
    steps:
      - name: Install what the README asks for
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends build-essential ca-certificates git npm openssl python3 python3-pip rustup

      - name: Fetch the commit
        run: |
          git config --global --add safe.directory "$PWD"
          git init --quiet
          git fetch --quiet --depth 1 "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" "$GITHUB_SHA"
          git checkout --quiet FETCH_HEAD

      - name: Test
        if: env.WEEKLY == 'false'
        run: .ci/run

      - name: Look for known flaws in the dependencies
        if: env.WEEKLY == 'true'
        run: |
          make advisories | tee "$RUNNER_TEMP/advisories"
          # Here the database can be fetched, so a skipped check is an error.
          if grep --quiet SKIPPED "$RUNNER_TEMP/advisories"; then exit 1; fi

      - name: Run all cases of the long tests
        if: env.WEEKLY == 'true' && !cancelled()
        run: make test-long

      - name: Build twice and compare
        if: env.WEEKLY == 'true' && !cancelled()
        run: make reproducible

      - name: Build the release
        if: github.ref_type == 'tag' || env.WEEKLY == 'true'
        run: make dist

      - name: Keep the page
        if: github.ref_type == 'tag'
        uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: dist

      - name: Keep the archives
        if: github.ref_type == 'tag'
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: packages
          path: packages
          if-no-files-found: error

  page:
    needs: check
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.published.outputs.page_url }}
    steps:
      - name: Publish the page
        id: published
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0

  release:
    needs: check
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - name: Fetch the archives
        uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
          path: packages

      - name: Attach the archives to the release
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
        run: |
          cd packages
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes -- *
