using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Presents the limits of an attempt, which a retry may have raised, to plugins and in messages.</summary>
internal static class AttemptLimits
{
    private const double Mebibyte = 1 << 20;

    /// <summary>The activity of a batch job: an explicit walltime grows by the same factor as the time limit.</summary>
    internal static ActivitySpec ForJob(RunOrder order)
    {
        ActivitySpec spec = order.Spec;
        if (spec.TimeLimit is not { } limit
            || order.Graph.Activities[order.Activity.Index].TimeLimit is not { } declared
            || limit <= declared || BatchSystems.WalltimeOf(spec) is not { } walltime)
        {
            return spec;
        }

        double seconds = Math.Min(walltime.TotalSeconds * (limit / declared), int.MaxValue);
        return BatchSystems.WithWalltime(spec, TimeSpan.FromSeconds(seconds));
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

            // A figure well below the limit is that of other elements, or was sampled before the program grew.
            if (usage.PeakMemoryBytes > 0.95 * spec.Resources.MemoryBytes)
            {
                facts.Add($"peak {usage.PeakMemoryBytes / Mebibyte:0.#} MiB");
            }
        }
        else if (outcome.Facts.Cause == StatusCause.WallTimeEnded
            && (BatchSystems.WalltimeOf(spec) ?? spec.TimeLimit) is { } limit)
        {
            facts.Add($"limit {limit.TotalSeconds} s");
        }

        return facts.Count == 0 ? outcome.Message : FailureMessage.AfterCause(
            outcome.Message, $" ({string.Join(", ", facts.Select(FormattableString.Invariant))})");
    }
}
