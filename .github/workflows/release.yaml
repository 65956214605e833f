# A tag publishes images, chart and command, with no secret (docs/releasing.md). PyPI trusts this file by its name.
# The jobs that may sign run none of the repository's code.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
concurrency: release-${{ github.ref }}
defaults:
  run: {shell: bash}  # with pipefail
env:
  HOST: ghcr.io
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container:
      image: python:3.11-bookworm
      options: --init
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - name: Check the tag
      run: |
        expected=v$(sed -n 's/^version = "\(.*\)"/\1/p' pyproject.toml)
        [ "$GITHUB_REF_NAME" = "$expected" ] || { echo "expected the tag $expected, got $GITHUB_REF_NAME"; exit 1; }
    - run: git config --system safe.directory "$GITHUB_WORKSPACE"
    - run: make audit test test-slow

  dist:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
      with: {python-version: "3.11"}
    - name: Point the links on PyPI at this repository
      run: |
        home=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
        sed -i -E -e "s|(!\[[^]]*\])\(([^):]+)\)|\1($home/raw/$GITHUB_REF_NAME/\2)|g" \
          -e "s|\]\(([^):#][^):]*)\)|]($home/blob/$GITHUB_REF_NAME/\1)|g" README.md
        printf '\n[project.urls]\nSource = "%s"\n' "$home" >>pyproject.toml
    - run: make dist
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
      with: {name: dist, path: build/dist, if-no-files-found: error}

  push:
    needs: [test, dist]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write  # images and chart
    outputs:
      pushed: ${{ steps.pushed.outputs.list }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with: {init-shell: none}
    - name: Install the emulator for arm64
      run: sudo apt-get update && sudo apt-get install -y qemu-user-static
    - name: Log in  # Buildah and Helm read Docker's credentials too
      env:
        TOKEN: ${{ github.token }}
      run: docker login --username "$GITHUB_ACTOR" --password-stdin "$HOST" <<<"$TOKEN"
    - name: Push the images, then a chart that points at them
      id: pushed
      run: |
        export REGISTRY=$HOST/${GITHUB_REPOSITORY_OWNER,,}
        make chart
        ENGINE=buildah PLATFORMS=linux/amd64,linux/arm64 deploy/images/push "$REGISTRY" \
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
          --label "org.opencontainers.image.revision=$GITHUB_SHA"
        build/helm/bin/helm push "build/bayplan-${GITHUB_REF_NAME#v}.tgz" "oci://$REGISTRY/charts" 2>&1 | tee build/helm.log
        mkdir build/pushed/charts
        grep -oP '^Digest: \K.*' build/helm.log >build/pushed/charts/bayplan
        list=$(for name in bayplan-extender bayplan-descheduler charts/bayplan; do
          jq -n --arg name "$REGISTRY/$name" --arg digest "$(<"build/pushed/$name")" '{$name, $digest}'
        done | jq -sc .)
        echo "list=$list" >>"$GITHUB_OUTPUT"

  sign:
    needs: push
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.push.outputs.pushed) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write  # the identity in place of a key
      attestations: write  # provenance
      packages: write  # signatures are stored beside what they sign
    steps:
    - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6  # v4.1.2
    - name: Log in
      env:
        TOKEN: ${{ github.token }}
      run: docker login --username "$GITHUB_ACTOR" --password-stdin "$HOST" <<<"$TOKEN"
    - name: Sign, and verify as a user would
      env:
        SUBJECT: ${{ matrix.name }}@${{ matrix.digest }}
      run: |
        cosign sign --yes --recursive "$SUBJECT"
        cosign verify "$SUBJECT" --certificate-identity "$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF" \
          --certificate-oidc-issuer https://token.actions.githubusercontent.com
    - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6  # v4.2.2
      with:
        subject-name: ${{ matrix.name }}
        subject-digest: ${{ matrix.digest }}
        push-to-registry: true
        create-storage-record: false  # only organisations have them

  pypi:
    needs: sign  # last, because PyPI never takes a version twice
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: pypi
    permissions:
      id-token: write  # trusted publishing, and its attestations
    steps:
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
      with: {name: dist, path: dist}
    - uses: pypa/gh-action-pypi-publish@dc37677b2e1c63e2034f94d8a5b11f265b73ba33  # v1.14.2
