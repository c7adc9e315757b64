# Publishes the version of a tag. docs/contributors/releases.md lists the variables and secrets that this workflow needs.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions: {}

concurrency:
  group: release
  cancel-in-progress: false

jobs:
  check:
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yml
    with:
      weekly: true

  publish:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 180
    environment: release
    permissions:
      contents: write # Creates the release on GitHub.
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends postgresql
      - name: Build and sign
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
          SWARM4J_MAINTAINER: ${{ vars.SWARM4J_MAINTAINER }}
        run: |
          : "${SIGNING_KEY:?supply this secret, as docs/contributors/releases.md describes}"
          : "${SWARM4J_MAINTAINER:?supply this variable, as docs/contributors/releases.md describes}"
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
          printf '%s\n' "$SIGNING_PASSPHRASE" > "$GNUPGHOME/passphrase"
          printf '%s\n' batch 'pinentry-mode loopback' "passphrase-file $GNUPGHOME/passphrase" > "$GNUPGHOME/gpg.conf"
          gpg --quiet --import <<< "$SIGNING_KEY"
          unset SIGNING_KEY SIGNING_PASSPHRASE
          key=$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" && !seen++ { print $10 }')
          .ci/release --home "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --key "$key" --tag "$GITHUB_REF_NAME"
      - name: Build the manual's projects against the bundle
        run: .ci/release-check target/release
      - name: Publish
        env:
          CENTRAL_URL: ${{ vars.CENTRAL_URL }}
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: .ci/publish "$GITHUB_REF_NAME" target/release
