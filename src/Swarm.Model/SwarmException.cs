namespace Swarm.Model;

/// <summary>An operation was rejected or failed for a reason that the user can act on.</summary>
/// <param name="code">The kind of failure.</param>
/// <param name="message">One sentence with the cause and the remedy.</param>
/// <param name="inner">The underlying exception, if any.</param>
public class SwarmException(ErrorCode code, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The kind of failure.</summary>
    public ErrorCode Code { get; } = code;

    /// <summary>What was unavailable, if work can wait for it.</summary>
    internal Outage? Outage { get; init; }

    /// <summary>What the message says, as data. An exception that wraps another has that one's.</summary>
    internal StatusFacts Facts
    {
        get => field ?? (InnerException as SwarmException)?.Facts ?? StatusFacts.None;
        init;
    }

    /// <summary>The bytes that are kept of a file whose holder was lost; null for any other failure.</summary>
    internal long? ReceivedBytes { get; init; }
}
