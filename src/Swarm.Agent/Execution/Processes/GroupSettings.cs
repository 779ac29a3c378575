using System.Collections.ObjectModel;

namespace Swarm.Agent.Execution.Processes;

/// <summary>What the programs of one attempt have in common.</summary>
/// <param name="Folder">The attempt's workspace, which identifies them.</param>
internal sealed record GroupSettings(string Folder)
{
    /// <summary>Their combined memory limit; 0 for none.</summary>
    internal long MemoryBytes { get; init; }

    /// <summary>Where a keeper creates their cgroup; null for below its own.</summary>
    internal string? CgroupPlace { get; init; }

    internal IReadOnlyList<int> Cores { get; init; } = [];

    internal IReadOnlyList<int> Gpus { get; init; } = [];

    /// <summary>The time between SIGTERM and SIGKILL; null for the agent's setting.</summary>
    internal TimeSpan? Grace { get; init; }

    /// <summary>How long they may run without an agent.</summary>
    internal TimeSpan AbsenceLimit { get; init; }

    /// <summary>The outputs for whose background writers they wait; null for none.</summary>
    internal OutputPaths? Outputs { get; init; }

    /// <summary>Their secrets, which a later process must mask even if the agent's files have changed.</summary>
    internal IReadOnlyDictionary<string, string> Secrets { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
