site_name: Swarm
site_description: Scientific workflows across several machines, without a central scheduler
site_dir: artifacts/site
use_directory_urls: false

theme:
  name: readthedocs
  highlightjs: false   # it would be loaded from the internet

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

# The index of the decisions links to each record.
not_in_nav: |
  /design/decisions/0*.md

nav:
  - Home: index.md
  - Tutorials:
      - tutorials/first-campaign.md
      - tutorials/sample-sheet.md
      - tutorials/three-hosts.md
      - tutorials/two-sites.md
      - tutorials/slurm.md
      - tutorials/workers.md
      - tutorials/instrument-to-cluster.md
      - tutorials/experiment.md
      - tutorials/own-policy.md
  - Authors:
      - authors/concepts.md
      - authors/pipelines.md
      - authors/nextflow-snakemake.md
      - authors/writing.md
      - authors/running.md
      - authors/dashboard.md
      - authors/analysis.md
      - authors/provenance.md
      - authors/local.md
      - authors/assistants.md
      - authors/sample-sheets.md
      - authors/dynamic.md
      - authors/survivors.md
      - authors/hooks.md
      - authors/resume.md
      - authors/triggers.md
      - authors/scheduling.md
      - authors/data.md
      - authors/external-data.md
      - authors/waiting.md
      - authors/sites.md
      - authors/limits.md
      - authors/environments.md
      - authors/batch.md
      - authors/engines.md
      - authors/pegasus.md
      - authors/pegasus-commands.md
      - authors/pegasus-sites.md
      - authors/wfformat.md
  - Operators:
      - operators/install.md
      - operators/agents.md
      - operators/network.md
      - operators/proxy.md
      - operators/security.md
      - operators/certificates.md
      - operators/authorisation.md
      - operators/sites.md
      - operators/broker.md
      - operators/replication.md
      - operators/checkpoints.md
      - operators/policy.md
      - operators/external-broker.md
      - operators/storage.md
      - operators/movers.md
      - operators/isolation.md
      - operators/environments.md
      - operators/batch-sites.md
      - operators/login-nodes.md
      - operators/workers.md
      - operators/pilots.md
      - operators/monitoring.md
      - operators/outages.md
      - operators/upgrade.md
      - operators/backup.md
      - operators/troubleshooting.md
      - operators/lab.md
      - operators/experiments.md
      - operators/fabric.md
      - operators/llm-experiments.md
  - Reference:
      - reference/cli.md
      - reference/configuration.md
      - reference/sdk.md
      - reference/sub-campaigns.md
      - reference/grpc.md
      - reference/limits.md
      - reference/error-codes.md
      - reference/exit-codes.md
      - reference/metrics.md
      - reference/plugins.md
      - reference/plugin-protocol.md
      - reference/plugin-api.md
      - reference/policy-api.md
      - reference/glossary.md
      - compatibility.md
      - not-supported.md
      - benchmarks.md
      - published-experiments.md
  - Design:
      - design/architecture.md
      - design/attempts.md
      - design/waiting.md
      - design/protocol.md
      - design/membership.md
      - design/replication.md
      - design/checkpoints.md
      - design/placement.md
      - design/policies.md
      - design/published-models.md
      - design/overlay.md
      - design/routing.md
      - design/simulation.md
      - design/fault-testing.md
      - design/histories.md
      - design/decisions/README.md
