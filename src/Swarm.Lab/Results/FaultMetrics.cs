using System.Text.RegularExpressions;

namespace Swarm.Lab.Results;

/// <summary>The metrics of one fault. Their keys begin with its <see cref="FaultRecord.Name"/>.</summary>
internal static partial class FaultMetrics
{
    internal static Metric Interrupted(string fault) => Of(
        fault, "interrupted_jobs", "Interrupted jobs", "",
        "The jobs that its agents held or were assigned while it lasted; for a broker, all unfinished jobs.");

    internal static Metric Detection(string fault) => Of(
        fault, "detection_s", "Detection time", "s",
        "From its effect to the removal of the last of its agents from the view; absent if one was not removed.");

    internal static Metric Recovery(string fault) => Of(
        fault, "recovery_s", "Recovery time", "s",
        "From its effect until each interrupted job has started again, has ended, or has an agent or a broker that "
        + "works again. It includes any wait for a free core, and is absent if no job was interrupted, one never "
        + "went on, or only an upper bound is known.");

    internal static Metric[] All(string fault) => [Interrupted(fault), Detection(fault), Recovery(fault)];

    /// <summary>The metric with a key; null if it is not one of a fault.</summary>
    internal static Metric? Find(string key) =>
        Name().Match(key) is { Success: true } name ? Array.Find(All(name.Value), one => one.Key == key) : null;

    private static Metric Of(string fault, string key, string title, string unit, string definition) =>
        new($"{fault}_{key}", $"{title}, {fault}", unit, definition) { Fault = fault };

    [GeneratedRegex("^(kill_broker|kill|crash|pause|partition)(_[0-9]+)?")]
    private static partial Regex Name();
}
