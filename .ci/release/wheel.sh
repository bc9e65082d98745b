#!/usr/bin/env bash
# Builds the Python client as a wheel. It keeps its standard name, because pip installs no other.
source "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || fail "Usage: .ci/release/wheel.sh DIR"
python=${PYTHON:-python3}
"$python" -c 'import hatchling' || fail "$python has no hatchling. Install it, or set PYTHON to an interpreter that has."
output=$(realpath "$1")

cd "$root/clients/python"
"$python" -m hatchling build --target wheel --directory "$output"
