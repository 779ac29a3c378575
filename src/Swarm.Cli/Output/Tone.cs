namespace Swarm.Cli.Output;

/// <summary>The semantic highlighting of a text.</summary>
internal enum Tone
{
    /// <summary>No highlighting.</summary>
    Plain = 0,

    /// <summary>Success.</summary>
    Good = 1,

    /// <summary>Failure.</summary>
    Bad = 2,

    /// <summary>In progress.</summary>
    Busy = 3,

    /// <summary>De-emphasized.</summary>
    Faint = 4,

    /// <summary>Emphasized.</summary>
    Strong = 5,
}
