namespace Swarm.Core.Messages;

/// <summary>A result of the same campaign that an agent could not find anywhere.</summary>
/// <param name="Producer">The index of its activity.</param>
/// <param name="Attempt">The attempt that completed it, so that a late report cannot withdraw a newer result.</param>
/// <param name="IsDenied">Whether its holder answered that it no longer has it, so that waiting is in vain.</param>
public readonly record struct LostOutput(int Producer, Attempt Attempt, bool IsDenied)
{
    /// <summary>The most in one result. The others are found when their readers run.</summary>
    public const int MaxReported = 8192;

    /// <summary>The outcome of an attempt that did not try to fetch its inputs, because some are lost.</summary>
    public static ActivityOutcome Release(RunOrder order, IReadOnlyList<LostOutput> lost)
    {
        int producer = lost.Select(one => one.Producer).FirstOrDefault(
            order.Inputs.ContainsKey, order.Inputs.First(input => input.Value.IsAtRisk).Key);
        return new ActivityOutcome.Released(
            ErrorCode.InputMissing,
            $"no reachable agent holds the outputs of '{Printable.Of(order.Graph.Activities[producer].Name)}', made by "
            + $"agent '{order.Inputs[producer].Holder}'{(lost.Count > 1 ? $", and of {lost.Count - 1} more" : "")}",
            producer);
    }
}
