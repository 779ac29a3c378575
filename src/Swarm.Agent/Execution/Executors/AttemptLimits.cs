using System.Globalization;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Presents the limits of an attempt, which a retry may have raised, to plugins and in messages.</summary>
internal static class AttemptLimits
{
    private const string WalltimeOption = "walltime";
    private const string DaysFormat = @"d\.hh\:mm\:ss";
    private const double Mebibyte = 1 << 20;

    private static readonly string[] s_formats = [@"h\:mm\:ss", DaysFormat];

    /// <summary>The activity of a batch job: an explicit walltime grows by the same factor as the time limit.</summary>
    internal static ActivitySpec ForJob(RunOrder order)
    {
        ActivitySpec spec = order.Spec;
        if (spec.TimeLimit is not { } limit
            || order.Graph.Activities[order.Activity.Index].TimeLimit is not { } declared
            || limit <= declared || WalltimeOf(spec) is not { } walltime)
        {
            return spec;
        }

        double seconds = Math.Min(Math.Ceiling(walltime.TotalSeconds * (limit / declared)), int.MaxValue);
        return spec with
        {
            Options = new Dictionary<string, string>(spec.Options, StringComparer.Ordinal)
            {
                [WalltimeOption] = TimeSpan.FromSeconds(seconds).ToString(DaysFormat, CultureInfo.InvariantCulture),
            },
        };
    }

    /// <summary>The message of a failure, with the limit that the attempt ran out of and its peak.</summary>
    internal static string Explain(ActivitySpec spec, PluginOutcome outcome, ProgramUsage usage)
    {
        List<FormattableString> facts = [];
        if (outcome.Code == ErrorCode.OutOfMemory)
        {
            if (spec.Resources.MemoryBytes > 0)
            {
                facts.Add($"limit {spec.Resources.MemoryBytes / Mebibyte:0.#} MiB");
            }

            if (usage.PeakMemoryBytes > 0)
            {
                facts.Add($"peak {usage.PeakMemoryBytes / Mebibyte:0.#} MiB");
            }
        }
        else if (outcome.Facts.Cause == StatusCause.WallTimeEnded && (WalltimeOf(spec) ?? spec.TimeLimit) is { } limit)
        {
            facts.Add($"limit {limit.TotalSeconds} s");
        }

        return facts.Count == 0 ? outcome.Message : FailureMessage.AfterCause(
            outcome.Message, $" ({string.Join(", ", facts.Select(FormattableString.Invariant))})");
    }

    private static TimeSpan? WalltimeOf(ActivitySpec spec) => TimeSpan.TryParseExact(
        spec.Options.GetValueOrDefault(WalltimeOption), s_formats, CultureInfo.InvariantCulture, out TimeSpan time)
        ? time : null;
}
