namespace Swarm.Sdk.Steering;

/// <summary>One wait of the program for some activities, all of which must complete.</summary>
/// <param name="step">The name that the program knows them by.</param>
/// <param name="activities">Their names.</param>
internal abstract class Waiter(string step, IReadOnlyList<string> activities)
{
    internal string Step => step;

    internal IReadOnlyList<string> Activities => activities;

    /// <summary>Whether it is for the value of a function.</summary>
    internal bool IsForValue { get; init; }

    /// <summary>How many of them have not ended.</summary>
    internal int Open { get; set; } = activities.Count;

    /// <summary>Its place in a campaign that is resumed, which is negative; null if it has none.</summary>
    internal long? Place { get; set; }

    /// <summary>Its place or the number of the event that decides it, and then its position among the waits.</summary>
    internal (long Event, long Wait) Order { get; set; }

    /// <summary>Whether the program was waiting for it already when it was decided.</summary>
    internal bool WasAwaitedEarly { get; set; }

    /// <summary>Why it has no result; null if it has one.</summary>
    internal Exception? Failure { get; set; }

    /// <summary>What the program holds.</summary>
    internal abstract Task Task { get; }

    /// <summary>Begins to read its result, unless it has failed or begun.</summary>
    internal abstract Task PrepareAsync();

    /// <summary>Gives the program what was prepared. The program goes on in this call.</summary>
    internal abstract void Deliver();
}
