namespace Swarm.Lab.Results;

/// <summary>A figure that is computed for each run.</summary>
/// <param name="Key">Its name in files; it ends with the unit.</param>
/// <param name="Unit">The unit as plots show it; empty for none.</param>
internal sealed record Metric(string Key, string Title, string Unit, string Definition)
{
    internal static Metric Completed { get; } = new(
        "completed_percent", "Jobs completed", "%", "The share of all jobs that completed before the timeout.");

    internal static Metric Makespan { get; } = new(
        "makespan_s", "Makespan", "s", "From the first submission to the last job's end; absent after a timeout.");

    internal static Metric Throughput { get; } = new(
        "throughput_per_s", "Throughput", "jobs/s", "Completed jobs, divided by the makespan or the timeout.");

    internal static Metric SelectionMean { get; } = new(
        "selection_mean_s", "Selection latency, mean", "s",
        "From ready to assigned, for each attempt. It includes the wait for a core unless the policy assigns at once.");

    internal static Metric SelectionMedian { get; } = new(
        "selection_p50_s", "Selection latency, median", "s", "The median of the same.");

    internal static Metric SelectionP95 { get; } = new(
        "selection_p95_s", "Selection latency, p95", "s", "Its 95th percentile.");

    internal static Metric AssignmentMedian { get; } = new(
        "assignment_p50_s", "Arrival to assignment, median", "s",
        "From a job's planned submission to its first assignment. It includes the time for which a fault blocks the "
        + "submission.");

    internal static Metric AssignmentP95 { get; } = new(
        "assignment_p95_s", "Arrival to assignment, p95", "s", "Its 95th percentile.");

    internal static Metric Wait { get; } = new(
        "wait_mean_s", "Wait until start, mean", "s",
        "From ready to started, for attempts that completed. It includes the queue at the agent.");

    internal static Metric Start { get; } = new(
        "start_mean_s", "Time to start, mean", "s",
        "From the time at which a job's user wants to submit it to the start of the attempt that completed. It "
        + "includes the time for which a fault blocks the submission.");

    internal static Metric Turnaround { get; } = new(
        "turnaround_mean_s", "Turnaround, mean", "s",
        "From the planned submission to the end, for each job that completed. It includes all its attempts.");

    internal static Metric PartitionRate { get; } = new(
        "partition_per_s", "Progress in the partition", "jobs/s",
        "Jobs completed while the first partition lasts, or in the same period if it affects 0 agents.");

    internal static Metric CutOffOwnRate { get; } = new(
        "cut_off_own_per_s", "Cut-off site's own jobs", "jobs/s",
        "Those of them that were submitted at a site that the partition cuts off.");

    internal static Metric CutOffAgentsRate { get; } = new(
        "cut_off_agents_per_s", "Jobs on cut-off agents", "jobs/s",
        "Jobs that the agents which the partition cuts off completed in that period, for any site.");

    internal static Metric Detection { get; } = new(
        "detection_s", "Longest detection time", "s", "The longest detection time of a run's faults.");

    internal static Metric Recovery { get; } = new(
        "recovery_s", "Longest recovery time", "s", "The longest recovery time of a run's faults.");

    internal static Metric Idle { get; } = new(
        "idle_s", "Idle time per agent", "s", "The mean time for which a live agent ran no job.");

    internal static Metric IdleCores { get; } = new(
        "idle_percent", "Idle cores", "%", "The share of live agents' core time in which no job ran.");

    internal static Metric Messages { get; } = new(
        "messages_per_job", "Messages per job", "",
        "Messages between agents, with heartbeats and without the log, for each job.");

    internal static Metric ConsensusMessages { get; } = new(
        "consensus_messages_per_job", "Consensus messages per job", "",
        "The bids, proposals and votes among them (sim only).");

    internal static Metric WideAreaBytes { get; } = new(
        "wide_area_mb", "Traffic between sites", "MB", "All frames between hosts of different sites (netns only).");

    internal static Metric MovedBytes { get; } = new(
        "data_moved_mb", "Data moved", "MB", "The outputs that agents fetched from each other (sim only).");

    internal static Metric Fairness { get; } = new(
        "fairness", "Fairness", "Jain's index",
        "Jain's index of the agents' utilisations: 1 if all are equal, 1/n if one agent does all the work.");

    internal static Metric Reruns { get; } = new(
        "extra_attempts", "Extra attempts", "", "Assignments beyond the first of each job.");

    internal static Metric LostWork { get; } = new(
        "lost_work_percent", "Work lost", "%",
        "The share of all core time that went into attempts which ended without a result, or whose result was made "
        + "again. An attempt counts until it is closed or its host is killed.");

    internal static Metric LostToOutages { get; } = new(
        "lost_to_outages_percent", "Work lost to outages", "%",
        "The part of that in attempts which were given up with their agent, although no kill had ended them.");

    internal static Metric PolicyFallbacks { get; } = new(
        "policy_fallback_percent", "Fallbacks to the default policy", "%",
        "The share of failed calls to the model, or to the method of a custom policy that failed most; 100 if there "
        + "was no call.");

    internal static Metric PolicyChoices { get; } = new(
        "policy_choice_percent", "Placements by Choose", "%",
        "The share of assignments to an agent that a custom policy chose for that attempt among two or more offers.");

    internal static Metric Diameter { get; } = new(
        "diameter_ms", "Overlay diameter", "ms", "The latency of the shortest path between the farthest pair.");

    internal static Metric DiameterRatio { get; } = new(
        "diameter_ratio", "Diameter relative to its lower bound", "", "1 is optimal for this number of rings.");

    internal static Metric AgreedView { get; } = new(
        "agreed_view_s", "Time to an agreed view", "s",
        "From a fault until all remaining members use the view without its agents; the longest of a run's faults.");

    internal static Metric MembershipMessages { get; } = new(
        "membership_messages_per_agent", "Membership messages per agent", "",
        "The messages with suspicions and view votes that an agent sent, on average.");

    internal static Metric MembershipPeak { get; } = new(
        "membership_messages_max", "Membership messages at the busiest agent", "",
        "The most of them that one agent sent and received.");

    internal static Metric MembershipBytes { get; } = new(
        "membership_per_agent_kb", "Membership traffic per agent", "kB",
        "The size of those that an agent sent, on average, without the headers of TLS, TCP and IP.");

    internal static IReadOnlyList<Metric> All { get; } =
    [
        Completed, Makespan, Throughput, SelectionMean, SelectionMedian, SelectionP95, Wait, Start, PartitionRate,
        CutOffOwnRate, CutOffAgentsRate, Detection, Recovery, Idle, IdleCores, Messages, ConsensusMessages,
        WideAreaBytes, Fairness, Reruns, Diameter, DiameterRatio, MovedBytes, PolicyFallbacks, Turnaround,
        PolicyChoices, LostWork, LostToOutages, AgreedView, MembershipMessages, MembershipPeak, MembershipBytes,
        AssignmentMedian, AssignmentP95,
    ];

    /// <summary>The title with the unit.</summary>
    internal string Label => Unit.Length == 0 ? Title : $"{Title} ({Unit})";

    /// <summary>The name of the fault that it measures; null for a metric of the whole run.</summary>
    internal string? Fault { get; init; }

    /// <summary>The smallest possible value.</summary>
    internal double Least => this == DiameterRatio ? 1 : 0;

    /// <summary>The largest possible value, if any.</summary>
    internal double? Most => Unit == "%" ? 100 : this == Fairness ? 1 : null;

    internal static Metric? Find(string key) => All.FirstOrDefault(one => one.Key == key) ?? FaultMetrics.Find(key);

    /// <summary>The metrics that some of these runs have.</summary>
    internal static IEnumerable<Metric> Of(IReadOnlyList<RunRecord> runs) => All
        .Concat(runs.SelectMany(run => run.Faults).OrderBy(fault => fault.BeginSeconds).Select(fault => fault.Name)
            .Distinct().SelectMany(FaultMetrics.All))
        .Where(metric => runs.Any(run => run.Metrics.ContainsKey(metric.Key)));
}
