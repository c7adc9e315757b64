# Runs the fast tests on macOS and Windows. A release does not wait for this workflow.
name: Platforms

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  fast:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # GitHub sets CI=true, which forbids skipping the tests that need Linux.
      - run: CI=false ./mvnw -B -ntp verify
        shell: bash
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.os }}
          path: '**/surefire-reports/'
          if-no-files-found: ignore
          retention-days: 14
