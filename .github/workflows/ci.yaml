# Tests each pull request, and builds what a release would publish.
name: ci
on:
  pull_request:
  push:
    branches: [main]  # also fills the cache that pull requests start from
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:  # .ci/run leaves out the longest tests of the other two
        command: [bash .ci/run, make test-long SUITE=slow, make e2e SUITE=features]
    container:  # the tests need Debian 12, and create namespaces and cgroups
      image: python:3.14-bookworm
      options: --privileged --cgroupns=host --init --shm-size=1g
      volumes: [/tmp]  # containerd's overlays cannot lie on the container's own
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false, fetch-depth: 0}  # the upgrade test installs an earlier commit
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with: {init-shell: none}
    - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae  # v5.0.5
      with:
        path: ~/.cache/bayplan
        key: control-plane-${{ strategy.job-index }}-${{ hashFiles('tools/controlplane/**/binaries/**', 'tools/controlplane/build.py') }}
    - run: git config --system safe.directory "$GITHUB_WORKSPACE"
    - run: $COMMAND
      env:
        COMMAND: ${{ matrix.command }}
        E2E_WITHOUT_LIMITS: "1"  # real nodes have never run with them (tests/nodes/conftest.py)

  packaging:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
      with: {python-version-file: .python-version}
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with: {init-shell: none}
    - run: make lint-workflows dist

  assemble:
    uses: ./.github/workflows/assemble.yaml  # zizmor: ignore[self-repository] actionlint refuses the newer form
