using Swarm.Cli.Insight;

namespace Swarm.Cli.Help;

/// <summary>The examples in each command's help and in the CLI reference. A test parses every one of them.</summary>
internal static class CommandExamples
{
    private static readonly string[] s_all =
    [
        "swarm campaign new first",
        "swarm campaign run first/campaign.cs --local --results out",
        "swarm campaign run campaign.cs --resume",
        "swarm campaign run workflow.yml --site condorpool=tag:cluster --results out",
        "swarm campaign run campaign.cs --agent hpc --detach -- samples.csv",
        "swarm campaign plan campaign.cs",
        "swarm campaign list --limit 5",
        "swarm campaign show --failed",
        "swarm campaign watch last",
        "swarm campaign logs --failed --lines 20",
        "swarm campaign delete 0193a7c2 --dry-run",
        "swarm campaign cancel last --reason \"wrong reference\"",
        "swarm campaign retry last",
        "swarm campaign export last --to run.json",
        "swarm agent start --name hpc --detach",
        "swarm agent start --config /etc/swarm/agent.yaml --join login.example.org:7411",
        "swarm agent stop hpc --grace 600",
        "swarm agent status hpc",
        "swarm agent list --all",
        "swarm agent drain hpc",
        "swarm agent drain hpc --resume",
        "swarm agent logs hpc --follow",
        "swarm agent evict edge --reason \"host was stolen\"",
        "swarm agent pardon edge",
        "swarm agent doctor --config agent.yaml",
        "swarm agent schema",
        "swarm activity list --failed",
        "swarm activity list last --name \"align-*\" --on hpc",
        "swarm activity show last align-s1",
        "swarm activity explain last align-s1",
        "swarm activity cancel last align-s1",
        "swarm activity approve last publish",
        "swarm activity reject last publish --reason \"the fit is poor\"",
        "swarm activity logs last align-s1 --follow",
        "swarm data get last/merge results",
        "swarm data ls last/merge",
        "swarm data put reference.fa",
        "swarm data locate last/merge",
        "swarm data transfers last",
        "swarm data gc --dry-run",
        "swarm pool status",
        "swarm pool replicate instrument hpc repository",
        "swarm pool replace instrument archive",
        "swarm pool checkpoint",
        "swarm pool backup log.tar --agent hpc",
        "swarm pool restore log.tar --force",
        "swarm overlay show --svg rings.svg",
        "swarm overlay bench latencies.csv --n 100",
        "swarm lab start sites.csv --jitter 0.1",
        "swarm lab stop",
        "swarm plugin list",
        "swarm plugin check slurm",
        "swarm ca init --title \"Beamline 7\"",
        "swarm ca user ann --group imaging --to ann-certificate",
        "swarm ca token --for hpc --valid 2h",
        "swarm ca join -",
        "swarm ca delegate hpc",
        "swarm ca list",
        "swarm ca revoke edge --why \"host was stolen\"",
        "swarm ca rotate",
        "swarm ca rotate --finish",
        "swarm completion bash",
        .. DashboardCommands.Examples,
        .. AnalysisCommands.Examples,
        .. ProvenanceCommands.Examples,
    ];

    /// <summary>The examples of a command such as <c>swarm agent start</c>, or the first few of a group.</summary>
    internal static IEnumerable<string> Of(string path, bool isGroup) => s_all
        .Where(example => $"{example} ".StartsWith($"{path} ", StringComparison.Ordinal))
        .Take(isGroup ? 2 : s_all.Length);
}
