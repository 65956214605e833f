# A tag publishes images, chart and command, with no secret (docs/testing.md). PyPI trusts this file by its name.
# Started by hand, it is a rehearsal that ends before `push`. The jobs that may publish run none of the repository's code.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
concurrency: release-${{ github.ref }}
defaults:
  run: {shell: bash}  # with pipefail
env:
  HOST: ghcr.io
jobs:
  check:  # first, since the other jobs take hours
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
      with: {python-version-file: .python-version}
    - name: Check the tag, the versions and the pages
      env:
        TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
      run: PYTHONPATH=tools python3 -m releasing.tag check "$HOST/$GITHUB_REPOSITORY_OWNER" "$TAG"

  test:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:  # as in ci.yaml, so that what passed there passes here
      image: python:3.14-bookworm
      options: --privileged --cgroupns=host --init --shm-size=1g
      volumes: [/tmp]
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false, fetch-depth: 0}
    - run: git config --system safe.directory "$GITHUB_WORKSPACE"
    - run: make audit test test-slow

  dist:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
      with: {python-version-file: .python-version}
    - name: Point the links on PyPI at this repository
      run: |
        home=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
        sed -i -E -e "s|(!\[[^]]*\])\(([^):]+)\)|\1($home/raw/$GITHUB_REF_NAME/\2)|g" \
          -e "s|\]\(([^):#][^):]*)\)|]($home/blob/$GITHUB_REF_NAME/\1)|g" README.md
        printf '\n[project.urls]\nSource = "%s"\n' "$home" >>pyproject.toml
    - name: Let the command name the published chart
      run: cp deploy/published-chart.txt bayplan/
    - run: make dist
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
      with: {name: dist, path: build/dist, if-no-files-found: error, overwrite: true}

  assemble:
    needs: check
    uses: ./.github/workflows/assemble.yaml  # zizmor: ignore[self-repository] actionlint refuses the newer form

  installations:
    needs: check
    uses: ./.github/workflows/installations.yaml  # zizmor: ignore[self-repository] actionlint refuses the newer form

  scan:
    needs: assemble
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      with: {persist-credentials: false}
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      with: {init-shell: none}
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
      with: {name: sbom, path: build/release/sbom}
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
      with: {python-version-file: .python-version}
    - run: make scan

  push:
    if: github.event_name == 'push'
    needs: [test, installations, dist, scan]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      packages: write  # images and chart
    outputs:
      pushed: ${{ steps.pushed.outputs.list }}
    steps:
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
      with: {name: release}
    - name: Log in  # the runner's Skopeo and Helm read Docker's credentials too
      env:
        TOKEN: ${{ github.token }}
      run: docker login --username "$GITHUB_ACTOR" --password-stdin "$HOST" <<<"$TOKEN"
    - name: Refuse to replace a published version  # a second build has other digests, which its chart names
      run: |
        version=${GITHUB_REF_NAME#v}
        mkdir published
        if helm pull "oci://$HOST/${GITHUB_REPOSITORY_OWNER,,}/charts/bayplan" --version "$version" --destination published; then
          cmp "published/bayplan-$version.tgz" "bayplan-$version.tgz" || {
            echo "::error::Another build of $version is published. See docs/testing.md#if-a-job-fails."
            exit 1
          }
        fi
    - name: Push the images that were scanned, then the chart
      id: pushed
      run: |
        registry=$HOST/${GITHUB_REPOSITORY_OWNER,,} version=${GITHUB_REF_NAME#v}
        for image in bayplan-extender bayplan-descheduler; do
          skopeo copy --all --preserve-digests "oci:images/$image:$version" "docker://$registry/$image:$version"
        done
        helm push "bayplan-$version.tgz" "oci://$registry/charts" 2>&1 | tee helm.log
        digest=$(grep -oP '^Digest: \K.*' helm.log)
        list=$(jq -sc --arg name "$registry/charts/bayplan" --arg digest "$digest" '. + [{$name, $digest}]' subjects.jsonl)
        echo "list=$list" >>"$GITHUB_OUTPUT"

  sign:
    needs: push
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.push.outputs.pushed) }}  # the chart, each image, and each of its platforms
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write  # the identity in place of a key
      attestations: write  # provenance and SBOMs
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
        cosign sign --yes "$SUBJECT"
        cosign verify "$SUBJECT" --certificate-identity "$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF" \
          --certificate-oidc-issuer https://token.actions.githubusercontent.com
    - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6  # v4.2.2
      with:
        subject-name: ${{ matrix.name }}
        subject-digest: ${{ matrix.digest }}
        push-to-registry: true
        create-storage-record: false  # only organisations have them
    - if: matrix.sbom
      uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
      with: {name: sbom}
    - if: matrix.sbom
      uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6  # v4.2.2
      with:
        subject-name: ${{ matrix.name }}
        subject-digest: ${{ matrix.digest }}
        sbom-path: ${{ matrix.sbom }}
        push-to-registry: true
        create-storage-record: false

  public:  # a new package can be private, and the command on PyPI would then name a chart that nobody can pull
    needs: push
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
    - name: Read each package without logging in
      if: ${{ !github.event.repository.private }}
      run: |
        code=0
        for package in bayplan-extender bayplan-descheduler charts/bayplan; do
          skopeo inspect --raw --no-creds "docker://$HOST/${GITHUB_REPOSITORY_OWNER,,}/$package:${GITHUB_REF_NAME#v}" >/dev/null || {
            echo "::error::$package cannot be read without logging in. Make it public in its settings, then re-run the failed jobs."
            code=1
          }
        done
        exit "$code"

  pypi:
    needs: [sign, public]  # last, because PyPI never takes a version twice
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: pypi
    permissions:
      id-token: write  # trusted publishing, and its attestations
    steps:
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
      with: {name: dist, path: dist}
    - uses: pypa/gh-action-pypi-publish@dc37677b2e1c63e2034f94d8a5b11f265b73ba33  # v1.14.2
      with: {skip-existing: true}  # so that a second attempt can add the file that the first did not upload
