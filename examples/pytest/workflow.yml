# A GitHub Actions workflow that tests against a simulated cluster. Save it in .github/workflows/, and fill in the URL
# of a Linux release archive and its checksum. They're in this file because a pull request from a fork doesn't get the
# repository's variables.
name: Test

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    env:
      ARCHIVE: https://example.com/REPLACE-WITH-YOUR-ARCHIVE.tar.gz
      SHA256: REPLACE-WITH-ITS-CHECKSUM
    steps:
      - uses: actions/checkout@v6
      - name: Install HSM Dojo
        run: |
          curl --fail --location --output hsm-dojo.tar.gz "$ARCHIVE"
          echo "$SHA256  hsm-dojo.tar.gz" | sha256sum --check
          sudo tar xzf hsm-dojo.tar.gz --strip-components 1 -C /usr/local
      - name: Test
        run: |
          python3 -m venv venv
          venv/bin/pip install boto3 python-pkcs11 pytest
          hsm-dojo run -- venv/bin/pytest
