namespace Swarm.Sdk;

/// <summary>The round for which the body of <see cref="Campaign.Repeat"/> runs.</summary>
public sealed class LoopRound
{
    internal LoopRound(int level)
    {
        Previous = new Output(Placeholders.PreviousOf(level));
        Number = Placeholders.Of(level, Placeholders.Number);
    }

    /// <summary>
    /// The outputs of the previous round, or of the loop's start. Named in a command, they are staged in the folder
    /// <c>previous</c>, so the round can write files of the same names.
    /// </summary>
    public Output Previous { get; }

    /// <summary>A placeholder for the round's number, from 1.</summary>
    public string Number { get; }
}
