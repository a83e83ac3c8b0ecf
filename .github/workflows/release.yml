# Publishes the files, the images and the site (the lab and the manual) for a tag.
# The jobs that publish build nothing: they take the artifacts that the other jobs have run.
# CONTRIBUTING.md has the settings it needs.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: release

defaults:
  run:
    shell: bash  # with pipefail, and also in a container

jobs:
  names:
    runs-on: ubuntu-latest
    outputs:
      image: ${{ steps.image.outputs.prefix }}
    steps:
      - uses: actions/checkout@v5
      - name: Compare the tag with the version
        run: |
          grep -F "project(raftlab VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt ||
            { echo "::error::The tag must be v and the version in CMakeLists.txt." && exit 1; }
      - name: Name the images
        id: image
        run: |
          : "${REGISTRY:?Set this variable of the repository: see CONTRIBUTING.md.}"
          echo "prefix=$REGISTRY/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
        env:
          REGISTRY: ${{ vars.REGISTRY }}

  ci:
    needs: names
    uses: ./.github/workflows/ci.yml

  build-files:
    needs: names
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    container: debian:12
    steps:
      - name: Install git
        run: |
          apt-get -q update
          apt-get -q -y install --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v3  # for tools/conda.sh
        with:
          init-shell: none
      - run: ./dev release
        env:
          CHART_IMAGE: ${{ needs.names.outputs.image }}-server
      - uses: actions/upload-artifact@v6
        with:
          name: files-${{ matrix.arch }}
          path: build/dist
          if-no-files-found: error

  run-files:
    needs: build-files
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: files-${{ matrix.arch }}
          path: dist
      - name: Run the archive on the oldest system that it supports
        run: |
          docker run --rm --init --volume "$PWD:/src:ro" --network none --user nobody ubuntu:22.04 \
            sh -c '/src/tools/smoke.sh /src/dist/raftlab-*-linux-*.tar.gz'
      - name: Install and run the package
        run: |
          docker run --rm --init --volume "$PWD:/src:ro" debian:12 sh -ec '
            apt-get -q update
            apt-get -q -y install --no-install-recommends /src/dist/*.deb
            /src/tools/smoke.sh raftlab'

  build-and-run-images:
    needs: names
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5
      - run: docker build --target server --tag "server:$ARCH" .
      - run: docker build --target grader --tag "grader:$ARCH" .
      - name: Run both images
        run: |
          run() { docker run --rm --init --network none --volume "$PWD/tools:/tools:ro" "$@"; }
          run "server:$ARCH" --version | grep -F "raftlab-server ${GITHUB_REF_NAME#v}"
          run --entrypoint /tools/smoke.sh "server:$ARCH" raftlab-server
          run --entrypoint /tools/smoke.sh "grader:$ARCH" raftlab
          run --entrypoint jq "grader:$ARCH" --version
          run "grader:$ARCH" grade -- python3 /usr/local/share/raftlab/grading/python/reference.py
      - run: docker save --output "$ARCH.tar" "server:$ARCH" "grader:$ARCH"
      - uses: actions/upload-artifact@v6
        with:
          name: images-${{ matrix.arch }}
          path: ${{ matrix.arch }}.tar
          if-no-files-found: error

  publish-images:
    needs: [names, ci, run-files, build-and-run-images]
    runs-on: ubuntu-latest
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: images-*
          merge-multiple: true
      - name: Push the images, and join both processors under one tag
        run: |
          for arch in amd64 arm64; do docker load --input "$arch.tar"; done
          docker login "${IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for target in server grader; do
            tag=$IMAGE-$target:${GITHUB_REF_NAME#v}
            for arch in amd64 arm64; do
              docker tag "$target:$arch" "$tag-$arch"
              docker push "$tag-$arch"
            done
            docker buildx imagetools create --tag "$tag" "$tag-amd64" "$tag-arm64"
          done
        env:
          IMAGE: ${{ needs.names.outputs.image }}
          TOKEN: ${{ github.token }}

  publish-files:
    needs: publish-images  # the chart names one of them
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          pattern: files-*
      - name: Add the archive and the package for ARM64 to the other files
        run: |
          mv files-amd64 dist
          mv files-arm64/{*-linux-aarch64.tar.gz,*.deb} dist
          grep -E '(-linux-aarch64\.tar\.gz|\.deb)$' files-arm64/SHA256SUMS >>dist/SHA256SUMS
          cd dist && sha256sum --check SHA256SUMS
      - name: Attach the files to a release, with the newest entry of the changelog
        run: |
          pages=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs
          awk '/^## / { entry++; next } entry == 1' CHANGELOG.md | sed "s|](docs|]($pages|g" |
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file - dist/*
        env:
          GH_TOKEN: ${{ github.token }}

  publish-site:
    needs: publish-files
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: files-amd64
      - run: mkdir site && tar -xzf raftlab-*-site.tar.gz -C site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
      - uses: actions/deploy-pages@v5
        id: pages
