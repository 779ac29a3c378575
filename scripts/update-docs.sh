#!/usr/bin/env bash
# Regenerates the CLI reference, the configuration reference and agents/agent.schema.json from the code.
set -euo pipefail
cd "$(dirname "$0")/.."
SWARM_UPDATE_DOCS=1 dotnet test tests/Swarm.UnitTests -c Release -p:RunAnalyzers=false --nologo \
  --filter 'FullyQualifiedName~UnitTests.Docs.ReferenceTests'
