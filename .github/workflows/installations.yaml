# Runs every installation, walk through the manual and slow service, of which .ci/run runs only some.
# The release calls this too.
name: installations
on:
  schedule:
  - cron: "23 2 * * *"
  pull_request:
    # The tests type the commands of these pages.
    paths: ["deploy/**", "docs/tasks/**", docs/install.md, docs/operate/upgrade.md, README.md]
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  install:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
        - {suite: installations, kubernetes: "1.37"}
        - {suite: installations, kubernetes: "1.32"}
        - {suite: jobs, kubernetes: "1.37"}
        - {suite: latency, kubernetes: "1.37"}
    container:  # as in ci.yaml
      image: python:3.14-bookworm
      options: --privileged --cgroupns=host --init --shm-size=1g
      volumes: [/tmp]
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false, fetch-depth: 0}  # the upgrade test installs an earlier commit
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with: {init-shell: none}
    - run: git config --system safe.directory "$GITHUB_WORKSPACE"
    - run: make e2e  # builds the control plane anew, since a release must not trust a cache
      env:
        SUITE: ${{ matrix.suite }}
        KUBERNETES: ${{ matrix.kubernetes }}
        E2E_WITHOUT_LIMITS: "1"  # as in ci.yaml
