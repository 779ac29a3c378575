using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>What the import decided for the jobs.</summary>
internal sealed class PlanSummary
{
    private readonly OrderedDictionary<(string Site, string Plugin), int> _jobs = [];

    /// <summary>The number of jobs that do not run, because their outputs have replicas.</summary>
    internal int Skipped { get; set; }

    /// <summary>The decisions, for the user.</summary>
    internal IEnumerable<string> Lines => _jobs
        .Select(one => $"Site {Diagnostics.Quote(one.Key.Site)}: {Jobs(one.Value)}, "
            + (one.Key.Plugin == "shell" ? "run by agents." : $"submitted to {one.Key.Plugin}."))
        .Concat(Skipped == 0 ? [] : [$"Skipped because outputs have replicas: {Jobs(Skipped)}. --force runs all."]);

    /// <summary>Counts a job.</summary>
    internal void Add(string site, string plugin) =>
        _jobs[(site, plugin)] = _jobs.GetValueOrDefault((site, plugin)) + 1;

    private static string Jobs(int count) => count == 1 ? "1 job" : $"{count} jobs";
}
