# All steps are in .ci/run, which also works on any fresh Debian.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: ["12", "13"] # Java 17 and 21
    container:
      image: debian:${{ matrix.debian }}
      # Tests mount file systems, and make namespaces and loop devices. Overlays need a real file system below them.
      options: --privileged --volume /dev:/dev --volume /root/.cache
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
