#!/usr/bin/env bash
# Gradescope runs this once, as root. Zip it with run_autograder and Raftlab's archive.
set -euo pipefail

# What the students' language needs (docs/teaching.md).
read -ra packages <<<"${GRADE_PACKAGES:-python3}"

cd /autograder/source
mkdir -p raftlab
tar -xzf raftlab-*.tar.gz -C raftlab --strip-components=1 --no-same-owner
raftlab/bin/raftlab --version
for archive in go*.linux-*.tar.gz; do # for labs of MIT 6.5840
  [[ -f $archive ]] || continue
  mkdir -p /opt/raftlab
  tar -xzf "$archive" -C /opt/raftlab --no-same-owner
done
apt-get -q update
DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends "${packages[@]}"
id raftlab-student &>/dev/null || useradd --system --shell /usr/sbin/nologin raftlab-student
