# Publishes the files, the images and the site (the lab and the manual) for a tag.
# CONTRIBUTING.md has the settings it needs.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: release

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container: debian:12
    steps:
      - name: Install git
        run: |
          apt-get -q update
          apt-get -q -y install --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - name: Compare the tag with the version
        run: |
          grep -F "project(raftlab VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt ||
            { echo "::error::The tag must be v and the version in CMakeLists.txt." && exit 1; }
      - uses: azure/setup-helm@v5
      - run: ./dev release
      - uses: actions/upload-artifact@v6
        with:
          name: files
          path: build/dist

  files:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: files
          path: dist
      - name: Attach the files to a release, with the newest entry of the changelog
        run: |
          pages=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs
          awk '/^## / { entry++; next } entry == 1' CHANGELOG.md | sed "s|](docs|]($pages|g" |
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file - dist/*
        env:
          GH_TOKEN: ${{ github.token }}

  images:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
      - name: Build and push both images
        run: |
          : "${REGISTRY:?Set this variable of the repository: see CONTRIBUTING.md.}"
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for target in server grader; do
            image=$REGISTRY/${GITHUB_REPOSITORY,,}-$target:${GITHUB_REF_NAME#v}
            docker build --target "$target" --tag "$image" .
            docker push "$image"
          done
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          TOKEN: ${{ github.token }}

  site:
    needs: build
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
          name: files
      - run: mkdir site && tar -xzf raftlab-*-site.tar.gz -C site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
      - uses: actions/deploy-pages@v5
        id: pages
