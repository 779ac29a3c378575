using System.ComponentModel;

namespace Swarm.Sdk;

/// <summary>The round of a loop in a stored program.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LoopRound
{
    internal LoopRound(int level)
    {
        Previous = new Output(Placeholders.PreviousOf(level));
        Number = Placeholders.Of(level, Placeholders.Number);
    }

    /// <summary>The outputs of the previous round, or of the loop's start.</summary>
    public Output Previous { get; }

    /// <summary>A placeholder for the round's number, from 1.</summary>
    public string Number { get; }
}
