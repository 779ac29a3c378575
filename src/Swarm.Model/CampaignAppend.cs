namespace Swarm.Model;

/// <summary>What the program of an open campaign adds to it in one step. It takes effect whole or not at all.</summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="Number">Its position among the appends, from 1. Only the first append of each number counts.</param>
/// <param name="Writer">A random number that stands for one run of the program.</param>
public sealed record CampaignAppend(CampaignId Campaign, int Number, long Writer)
{
    /// <summary>The new activities, which may depend on earlier ones.</summary>
    public IReadOnlyList<ActivitySpec> Activities { get; init; } = [];

    /// <summary>The new bundled files.</summary>
    public IReadOnlyList<CarriedFile> Files { get; init; } = [];

    /// <summary>The activities that the program no longer wants. They do not make the campaign fail.</summary>
    public IReadOnlyList<string> Canceled { get; init; } = [];

    /// <summary>The unsuccessful activities that the program has seen. Neither they nor their causes do.</summary>
    public IReadOnlyList<string> Handled { get; init; } = [];

    /// <summary>The state of the program from now on.</summary>
    public ProgramState State { get; init; } = ProgramState.Running;

    /// <summary>Why the program has failed or stops; else empty.</summary>
    public string Message { get; init; } = "";

    /// <summary>Whether the program has code that may add steps after a safe stop.</summary>
    public bool HasCleanUp { get; init; }

    /// <summary>Whether a step was refused, so that the campaign stops safely and then fails.</summary>
    public bool Stops { get; init; }

    /// <summary>The activities that the program has added while the exception which ends it was on its way.</summary>
    public IReadOnlyList<string> CleanUps { get; init; } = [];
}
