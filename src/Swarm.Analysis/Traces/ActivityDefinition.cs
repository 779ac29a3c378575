namespace Swarm.Analysis.Traces;

/// <summary>The part of an activity's definition that statistics and charts need.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind">Its group of like activities.</param>
/// <param name="Parents">The indexes of the activities that it depends on.</param>
public sealed record ActivityDefinition(string Name, ActivityKind Kind, IReadOnlyList<int> Parents)
{
    /// <summary>The resources that it declares.</summary>
    public Resources Needs { get; init; } = Resources.OneCore;

    /// <summary>Its time limit; 0 for none.</summary>
    public long TimeLimitMicros { get; init; }

    /// <summary>The most that its automatic limits can be.</summary>
    internal RunLimits Ceiling { get; init; }

    /// <summary>The run time that its author declared; 0 for none.</summary>
    public long ExpectedMicros { get; init; }

    /// <summary>Whether it is the process of a service, which only waits for its calls.</summary>
    public bool IsService { get; init; }

    /// <summary>Whether it is a hook.</summary>
    public bool IsHook { get; init; }
}
