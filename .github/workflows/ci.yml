name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # .ci/run installs Debian's packages. The lab needs namespaces, loop devices and a cache that is no overlay.
      image: golang:1.26-bookworm
      options: --privileged --volume /dev:/dev --volume /root/.cache
    steps:
      # Ubuntu's AppArmor denies the user namespaces that the tests of the sandbox make.
      - run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - run: apt-get update -qq && apt-get install -qq bzip2
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # make compat builds the last release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/run
