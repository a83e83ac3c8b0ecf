#!/usr/bin/env bash
# usage: release.sh BUILD FOLDER
# Packs the files of a release into the new FOLDER, which appears only when all are complete.
# CHART_IMAGE, a name without a tag, becomes the chart's default image.
set -euo pipefail
umask 022
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"

build=$1
version=$("$build/raftlab" --version | cut -d' ' -f2)
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
files=$place/files
mkdir "$files" "$place/site"

say "packing the chart"
cp -r "$root/deploy/helm/raftlab" "$place/chart"
if [[ -n ${CHART_IMAGE:-} ]]; then
  sed -i "s|^  repository: .*|  repository: \"$CHART_IMAGE\"|" "$place/chart/values.yaml"
fi
quietly "$place/log" helm package "$place/chart" --destination "$files"

say "packing the archive"
"$root/tools/archive.sh" "$build" "$files"

say "packing the Debian package"
quietly "$place/log" cpack --config "$build/CPackConfig.cmake" -G DEB -B "$place/package"
mv "$place"/package/*.deb "$files"

say "packing the site"
quietly "$place/log" "$build/raftlab" lab --html "$place/site/index.html"
quietly "$place/log" "$PYTHON" "$root/tools/docs/build_site.py" --lab "$place/site/docs"
tar --create --gzip --owner=0 --group=0 --numeric-owner --directory "$place/site" index.html docs \
  >"$files/raftlab-$version-site.tar.gz"

(cd "$files" && sha256sum raftlab* >SHA256SUMS)
mv --no-target-directory "$files" "$2"
