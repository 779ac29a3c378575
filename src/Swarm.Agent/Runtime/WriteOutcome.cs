namespace Swarm.Agent.Runtime;

/// <summary>What became of an entry that <see cref="LogWriter"/> appended.</summary>
internal closed record WriteOutcome
{
    /// <summary>This agent has applied the entry, and it took effect.</summary>
    internal sealed record Applied : WriteOutcome;

    /// <summary>This agent has read the entry. It had no effect, here or at any other agent.</summary>
    internal sealed record Ignored(string Reason) : WriteOutcome;

    /// <summary>The broker refused the entry.</summary>
    /// <param name="Code">The cause.</param>
    /// <param name="Message">The cause and its remedy.</param>
    /// <param name="IsTooLarge">
    /// Whether the entry must not be sent again unchanged. Any other refusal concerns all entries, and may pass.
    /// </param>
    internal sealed record Refused(ErrorCode Code, string Message, bool IsTooLarge) : WriteOutcome;

    /// <summary>The entry may have taken effect, or may do so later. Only the state can tell.</summary>
    /// <param name="Reason">What kept this agent from finding out.</param>
    /// <param name="Sequence">The entry's sequence number; 0 if the broker has not acknowledged it.</param>
    internal sealed record Unknown(string Reason, ulong Sequence) : WriteOutcome;
}
