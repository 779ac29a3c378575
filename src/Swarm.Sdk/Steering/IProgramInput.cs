namespace Swarm.Sdk.Steering;

/// <summary>What an open campaign has for its program. The scheduler asks only while the program is at rest.</summary>
internal interface IProgramInput
{
    /// <summary>Whether the program waits for a step.</summary>
    bool IsAwaited { get; }

    /// <summary>Whether the campaign is closed and has no waits, so that the scheduler can forget it.</summary>
    bool IsOver { get; }

    /// <summary>Gives the program its next result, if it may have one now.</summary>
    bool TryDeliver();
}
