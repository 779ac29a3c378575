using Swarm.Lab.Backends.Sim;

namespace Swarm.Lab.Backends;

/// <summary>Finds the keys of an experiment that are valid, but have no effect on a backend.</summary>
internal static class IgnoredKeys
{
    private static readonly string[] s_bandwidths = ["agents.bandwidth", "sites.bandwidth", "sites.links.bandwidth"];
    private static readonly string[] s_latencies = ["sites.latency", "sites.links.latency"];
    private static readonly string[] s_sizes = ["workload.outputBytes", "workload.mix.outputBytes"];

    // Each key with the setting of real agents that overrides it.
    private static readonly (string Key, string Setting)[] s_overridden =
    [
        ("policy", "agreement.policy"), ("agents.cores", "cores"), ("agents.memoryMib", "memoryMib"),
        .. "mode seats depth deadAfter lossWait".Split(' ').Select(key => ($"agreement.{key}", $"agreement.{key}")),
    ];

    /// <summary>A warning for each key that has an effect in none of the cases that set it.</summary>
    internal static IEnumerable<string> Of(IReadOnlyList<ExperimentCase> cases, IBackend backend) =>
        from one in cases
        from ignored in RulesOf(one, backend).Where(rule => rule.Applies)
            .SelectMany(rule => rule.Keys.Where(one.Keys.Contains).Select(key => (Key: key, rule.Reason)))
            .DistinctBy(found => found.Key)
        group ignored.Reason by ignored.Key into reasons
        where reasons.Count() == cases.Count(one => one.Keys.Contains(reasons.Key))
        select $"'{reasons.Key}' is ignored: {reasons.First()}.";

    private static (bool Applies, string[] Keys, string Reason)[] RulesOf(ExperimentCase one, IBackend backend)
    {
        (Setup setup, bool isSim) = (one.Setup, backend is SimBackend);
        return setup.Overlay is { } overlay ?
        [
            (true, s_bandwidths, "an overlay is built from latencies alone"),
            (overlay.Least > 0, ["sites"], "'overlay.uniform' gives the latencies"),
            (overlay.Builder != "search", ["overlay.steps"], "only the builder 'search' takes steps"),
        ] :
        [
            (!isSim, s_bandwidths, "real agents use the real bandwidth; only the backend sim models one"),
            (!backend.AddsLatencies, [.. s_latencies, "sites.matrix"],
                "the hosts have their real latencies, unless the inventory has 'latencies: emulated'"),
            (setup.UsedSites.Count() == 1, [.. s_latencies, .. s_bandwidths[1..]], "all agents are at one site"),
            (isSim && !setup.Workload.HasReaders, [.. s_sizes, .. s_bandwidths],
                "no job reads another's output, and the simulator moves nothing else; try 'generator: layers'"),
            (setup.Rings?.Builder != "search", ["overlay.steps"], "only the builder 'search' takes steps"),
            (setup.Agents.Count <= RingSetup.MaxDirectAgents, ["overlay.builder"],
                $"up to {RingSetup.MaxDirectAgents} agents send everything directly"),
            (setup.Agreement.Custom is null, ["policyTimeout"], "the policy is not a C# file"),
            (setup.Agreement.Adviser is null, ["adviser"], "the policy is not 'llm'"),
            (setup.Workload.Shape == WorkloadShape.Bag, ["workload.width"], "a bag has no chains or layers"),
            .. s_overridden.Select(pair => (
                setup.Settings.Any(set => set.StartsWith($"{pair.Setting}=", StringComparison.OrdinalIgnoreCase)),
                (string[])[pair.Key],
                $"'settings' has '{pair.Setting}'")),
            .. setup.Workload.Campaign is { } campaign
                ? RulesOfFile(Path.GetExtension(one.WorkloadFile!).ToLowerInvariant(), campaign.Graph.Activities, isSim)
                : [],
        ];
    }

    private static (bool, string[], string)[] RulesOfFile(
        string extension, IReadOnlyList<ActivitySpec> jobs, bool isSim) =>
    [
        (extension != ".json", ["workload.timeScale", "workload.sizeScale", "workload.ignoreNeeds"],
            "it applies to WfFormat instances"),
        (extension is not (".cs" or ".csproj"), ["workload.arguments"], "only a C# campaign takes arguments"),
        (!isSim, ["workload.duration", .. s_sizes], "real agents run the file's own jobs"),
        (!isSim && jobs.All(job => job.Plugin != "noop"), ["agents.speed"],
            "real programs run at their host's speed, although the scheduler is told this one"),
        (jobs.All(job => job.ExpectedTime is not null), ["workload.duration"], "each job has an expected time"),
        (jobs.All(job => job.ExpectedTime is null), ["workload.estimateError"], "no job has an expected time"),
        (jobs.All(job => job.Plugin == "noop"), s_sizes, "the file gives the sizes"),
    ];
}
