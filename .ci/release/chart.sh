#!/usr/bin/env bash
# Packages the Helm chart. With an image's name, the chart installs this version of that image by default.
source "$(dirname "$0")/common.sh"
[ $# -ge 1 ] || fail "Usage: .ci/release/chart.sh DIR [IMAGE]"

cp -r "$root/deploy/helm/gramme" "$work"
if [ -n "${2-}" ]; then
  sed -i -e "s|^  repository: gramme$|  repository: ${2,,}|" -e "s|^  tag: native$|  tag: $version-native|" \
    "$work/gramme/values.yaml"
fi
helm package "$work/gramme" --version "$version" --app-version "$version" --destination "$work" >/dev/null
mv "$work/gramme-$version.tgz" "$1/gramme-$version-chart.tgz"
