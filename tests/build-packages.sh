#!/usr/bin/env bash
# Builds what the installation tests install into artifacts/test-packages: the tarball, the NuGet packages, and the feed
# of scripts/pack-sdk.sh. All of them reuse the checkout's build.
set -euo pipefail
cd "$(dirname "$0")/.."
packages=$PWD/artifacts/test-packages
rm -rf "$packages"
export RunAnalyzers=false GZIP=-1

# The agent is native only if that of SWARM_PUBLISHED is. Without the release's archive, nats-server is Debian's.
NATIVE_AGENT=false NATS_ARCHIVE=$packages/no-download scripts/pack-tarball.sh "$packages/tarball"
dotnet pack -o "$packages/feed" -v quiet
scripts/pack-sdk.sh "$packages/sdk-feed"
