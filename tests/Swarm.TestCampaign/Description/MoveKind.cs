namespace Swarm.TestCampaign;

/// <summary>What a <see cref="Move"/> does.</summary>
internal enum MoveKind
{
    /// <summary>Awaits one function after another.</summary>
    Values,

    /// <summary>Reads the output of one command after another.</summary>
    Files,

    /// <summary>Lists a folder, and adds a step for each file.</summary>
    Listing,

    /// <summary>Awaits steps that have another result each time they run.</summary>
    Draws,

    /// <summary>Awaits a step that may fail, or one that needs it, and catches the failure.</summary>
    Catch,

    /// <summary>Awaits steps that start at most once.</summary>
    AtMostOnce,

    /// <summary>Follows each of several steps with another, by <c>Task.WhenAny</c> in a loop.</summary>
    WhenAny,

    /// <summary>The same by <c>Task.WhenEach</c>.</summary>
    WhenEach,

    /// <summary>Runs several async methods at once, and notes the order in which they end.</summary>
    Branches,

    /// <summary>Takes the first of several steps, and cancels the others.</summary>
    Race,

    /// <summary>Adds steps that only later ones read.</summary>
    Unawaited,

    /// <summary>Adds a step that fails, and never looks at it.</summary>
    UnseenFailure,
}
