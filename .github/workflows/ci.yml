# All steps are in .ci/run and .ci/release. But for the job lint, they also work on any fresh Debian 13.
# The runner's image is fixed, because the tests use its kernel. Maven's cache is in /root, whatever HOME says.
name: ci

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container:
      image: debian:13
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git libatomic1
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml', 'fuse/*/pom.xml', '.ci/*') }}
          restore-keys: maven-${{ github.job }}-
      - run: .ci/run lint

  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:13
      options: --init # the runner's own first process collects no zombies
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml', 'fuse/*/pom.xml', '.ci/*') }}
          restore-keys: maven-${{ github.job }}-
      - run: .ci/run unit
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: unit-reports
          path: target/unit/

  system:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:13
      # Tests mount file systems, and make namespaces and loop devices. Overlays need a real file system below them.
      options: --init --privileged --volume /dev:/dev --volume /root/.cache
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml', 'fuse/*/pom.xml', '.ci/*') }}
          restore-keys: maven-${{ github.job }}-
      - run: .ci/run system
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: system-reports
          path: |
            target/test.log
            **/target/surefire-reports/
            **/target/failsafe-reports/

  unusual:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:13
      options: --init --privileged # an ordinary user mounts the demo
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      # The locale that the job sets, and another zone of the system than the job's.
      - run: |
          apt-get install -y --no-install-recommends locales tzdata
          localedef -i de_DE -f UTF-8 de_DE.UTF-8
          ln -sf /usr/share/zoneinfo/America/Los_Angeles /etc/localtime
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml', 'fuse/*/pom.xml', '.ci/*') }}
          restore-keys: maven-${{ github.job }}-
      - run: .ci/run unusual
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: unusual-reports
          path: target/unusual/

  benchmarks:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:13
      # The comparison with the base of a pull request mounts file systems.
      options: --init --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 2 # a pull request is a merge, whose first parent is its base
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml', 'fuse/*/pom.xml', '.ci/*') }}
          restore-keys: maven-${{ github.job }}-
      - if: github.event_name != 'pull_request'
        run: .ci/run benchmarks
      - if: github.event_name == 'pull_request'
        run: .ci/run benchmarks --against=HEAD^ --rounds=6
      - if: ${{ !cancelled() }}
        run: cat target/benchmarks/summary.md >>"$GITHUB_STEP_SUMMARY"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: benchmarks
          path: target/benchmarks/

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || startsWith(github.ref, 'refs/tags/')
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:13
      options: --init --privileged --volume /dev:/dev --volume /root/.cache # as for the job system
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # a test builds the last release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml', 'fuse/*/pom.xml', '.ci/*') }}
          restore-keys: maven-${{ github.job }}-
      - run: .ci/run long
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: long-reports
          path: |
            target/test.log
            **/target/surefire-reports/
            **/target/failsafe-reports/

  release:
    if: startsWith(github.ref, 'refs/tags/')
    needs: [lint, unit, system, unusual, benchmarks, long]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    container:
      image: debian:13
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gh git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 30 # the changelog of the packages
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/release /tmp/release # without a cache, which other jobs could have written
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }} # optional
      # The release exists already if its tag was made on GitHub's page, or if this job runs again.
      - run: |
          if gh release view "$GITHUB_REF_NAME" >/dev/null; then
            gh release upload "$GITHUB_REF_NAME" --clobber /tmp/release/*
          else
            gh release create "$GITHUB_REF_NAME" --generate-notes /tmp/release/*
          fi
        env:
          GH_TOKEN: ${{ github.token }}
