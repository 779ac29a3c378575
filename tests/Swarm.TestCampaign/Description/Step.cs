using Swarm.Model;

namespace Swarm.TestCampaign;

/// <summary>An activity or a block, as data.</summary>
internal sealed record Step(string Name, StepKind Kind)
{
    /// <summary>The name of the linked site. As a <see cref="Tag"/>, it places a step there.</summary>
    internal const string Site = "far";

    /// <summary>The script or the program's path. In a map or a body, a script has its item in <c>ITEM</c>.</summary>
    public string Command { get; init; } = "";

    /// <summary>The inputs. A block has one: its list, its condition, or what it starts from.</summary>
    public IReadOnlyList<StepInput> Reads { get; init; } = [];

    /// <summary>The outputs; for a transfer, the destination.</summary>
    public IReadOnlyList<string> Writes { get; init; } = [];

    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>A block's steps. The last has the results; in a loop it also writes <c>done</c>.</summary>
    public IReadOnlyList<Step> Body { get; init; } = [];

    /// <summary>The steps for a false condition.</summary>
    public IReadOnlyList<Step> Otherwise { get; init; } = [];

    /// <summary>The elements of a map, or the most rounds of a loop.</summary>
    public int Count { get; init; }

    public int Retries { get; init; }

    /// <summary>On how many agents its outputs are kept; 0 for the default.</summary>
    public int Copies { get; init; }

    public bool IsRepeatable { get; init; }

    public bool IsIntermediate { get; init; }

    /// <summary>The folder of the results tree that gets its outputs; null for none.</summary>
    public string? SavedIn { get; init; }

    /// <summary>Whether it gets private copies of its inputs.</summary>
    public bool HasWritableInputs { get; init; }

    /// <summary>Whether a C# function runs its script.</summary>
    public bool IsFunction { get; init; }

    /// <summary>Whether Slurm runs it.</summary>
    public bool IsBatchJob { get; init; }

    /// <summary>Whether the results of a fan-out over lines sort like the lines.</summary>
    public bool IsInOrder { get; init; }

    /// <summary>Whether a fan-out over lines names its items by their text.</summary>
    public bool IsKeyed { get; init; }

    /// <summary>Whether a script runs without the inputs, or a fan-out without the items, that fail.</summary>
    public bool HasSurvivors { get; init; }

    /// <summary>The tag of the agents that may run it; null for all.</summary>
    public string? Tag { get; init; }

    /// <summary>The path of its checkpoint; null for none.</summary>
    public string? Checkpoint { get; init; }

    public HookEvent? Hook { get; init; }

    /// <summary>The step whose hook it is; null for the campaign.</summary>
    public string? HookOf { get; init; }

    /// <summary>This step and those in its bodies, to any depth.</summary>
    internal IEnumerable<Step> Flatten() => Body.Concat(Otherwise).SelectMany(step => step.Flatten()).Append(this);
}
