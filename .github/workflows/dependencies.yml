# Looks for known vulnerabilities in the libraries that the published artifacts depend on.
name: Dependencies

on:
  pull_request:
    paths: ['**/pom.xml']
  schedule:
    - cron: '43 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    defaults:
      run:
        shell: bash -leo pipefail {0} # A login shell activates micromamba's environment.
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          environment-name: scan
          create-args: --channel conda-forge osv-scanner=2
      - name: Write the bills of materials
        run: ./mvnw -B -ntp -Prelease -pl '!examples' package
      - name: Scan the dependencies
        run: find swarm-* -path '*/target/bom.json' -printf '--lockfile=%p\n' | xargs osv-scanner scan source
      # Only a release of Ratis can fix these findings. Compare them with .github/ADVISORIES.md.
      - name: List the advisories of the libraries inside Ratis
        if: ${{ !cancelled() }}
        continue-on-error: true
        run: >-
          osv-scanner scan source --no-ignore --experimental-plugins java/archive
          ~/.m2/repository/org/apache/ratis/ratis-thirdparty-misc/*/
