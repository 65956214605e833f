# Publishes images and chart for a tag. Needs the repository variable REGISTRY (HOST/PATH, in lower case)
# and the secrets REGISTRY_USER and REGISTRY_PASSWORD.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
    - uses: actions/checkout@v6
      with: {persist-credentials: false}
    - uses: actions/setup-python@v6
      with: {python-version: "3.11"}
    - uses: actions/setup-go@v6  # builds Helm
      with: {go-version: stable, cache: false}
    - name: Check tag and registry
      run: |
        : "${REGISTRY:?set the repository variable REGISTRY}"
        grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" pyproject.toml || { echo "the tag is not the version in pyproject.toml"; exit 1; }
    - name: Install promtool, which tests the presets' queries
      run: sudo apt-get update && sudo apt-get install -y prometheus
    - run: make test
    - name: Package the chart with the registry as its default
      run: |
        sed -i "s|registry: \"\"|registry: \"$REGISTRY\"|" deploy/chart/values.yaml
        make chart
    - name: Build the images on the published base
      run: sudo make images BASE="$(sed -n 's/^ARG BASE=//p' deploy/images/Containerfile.extender)"
    - name: Push
      env:
        LOGIN: ${{ secrets.REGISTRY_USER }}
        PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
      run: |
        version=${GITHUB_REF_NAME#v}
        skopeo login --username "$LOGIN" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
        build/helm/bin/helm registry login --username "$LOGIN" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
        for image in bayplan-extender bayplan-descheduler; do
          skopeo copy "oci-archive:build/images/$image.tar" "docker://$REGISTRY/$image:$version"
        done
        build/helm/bin/helm push "build/bayplan-$version.tgz" "oci://$REGISTRY/charts"
