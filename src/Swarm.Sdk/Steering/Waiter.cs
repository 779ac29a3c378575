namespace Swarm.Sdk.Steering;

/// <summary>One wait of the program for some activities, all of which must complete.</summary>
/// <param name="step">The name that the program knows them by.</param>
/// <param name="activities">Their names.</param>
internal abstract class Waiter(string step, IReadOnlyList<string> activities)
{
    internal string Step => step;

    internal IReadOnlyList<string> Activities => activities;

    internal Wanted Wanted { get; init; }

    /// <summary>How many of them have not ended.</summary>
    internal int Open { get; set; } = activities.Count;

    /// <summary>Its place in a campaign that is resumed, which is negative; null if it has none.</summary>
    internal long? Place { get; set; }

    /// <summary>Its place or the number of the event that decides it, and then its position among the waits.</summary>
    internal (long Event, long Wait) Order { get; set; }

    /// <summary>The number of the event that decides it; 0 if none does.</summary>
    internal long Event { get; set; }

    /// <summary>Whether its failure tells the program that the campaign stops.</summary>
    internal bool IsStop { get; set; }

    /// <summary>Whether it was delivered, or the program has given it up.</summary>
    internal bool IsReleased { get; set; }

    /// <summary>Why it has no result; null if it has one.</summary>
    internal Exception? Failure { get; set; }

    /// <summary>What the program holds.</summary>
    internal abstract Task Task { get; }

    /// <summary>Begins to read its result, unless it has failed or begun.</summary>
    internal abstract Task PrepareAsync();

    /// <summary>Begins that early.</summary>
#pragma warning disable VSTHRD110 // The waiter keeps the task, and its delivery waits for it.
    internal void Prefetch() => PrepareAsync();
#pragma warning restore VSTHRD110

    /// <summary>Gives the program what was prepared.</summary>
    internal abstract void Deliver();

    /// <summary>Lets a token cancel its task.</summary>
    internal abstract void AbandonOn(Action release, CancellationToken cancellationToken);
}
