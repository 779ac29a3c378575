using System.Diagnostics.CodeAnalysis;

namespace Swarm.Model;

/// <summary>
/// Assertions on internal invariants. They are enabled in every build, because a wrong decision costs more than the
/// check.
/// </summary>
public static class Invariant
{
    /// <summary>Throws, which stops the process, if the condition is false.</summary>
    /// <exception cref="InvariantViolationException">The condition is false, which is a bug in Swarm.</exception>
    public static void That([DoesNotReturnIf(false)] bool condition, string truth)
    {
        if (!condition)
        {
            throw new InvariantViolationException(truth);
        }
    }

    /// <summary>Creates the exception for an unreachable case of an enum or a closed type hierarchy.</summary>
    public static InvariantViolationException Unreachable(object? value) =>
        new($"unreachable case {value?.GetType().Name ?? "null"}");
}
