namespace Swarm.Model;

/// <summary>Makes an activity a generator: when it completes, activities are added to its campaign.</summary>
/// <param name="Kind">How it decides which.</param>
/// <param name="Join">The activity that waits for the new ones and gathers their results.</param>
public sealed record Expansion(ExpansionKind Kind, string Join)
{
    /// <summary>The plugin of generators and joins. An agent without it runs no generated activity.</summary>
    public const string Plugin = "expand";

    /// <summary>The default for the most items of one generator.</summary>
    public const int DefaultMaxItems = 10_000;

    /// <summary>The most levels of bodies within bodies.</summary>
    public const int MaxLevel = 8;

    /// <summary>The <see cref="KeyColumn"/> that stands for the whole line.</summary>
    public const int WholeLine = -1;

    /// <summary>The argument of a join.</summary>
    internal const string Gather = "gather";

    /// <summary>The second argument of a join whose folders sort in the order of its items.</summary>
    internal const string InOrder = "in-order";

    /// <summary>
    /// The activities that are added for each item; null for a sub-campaign file, and once it is done.
    /// </summary>
    public SubCampaign? Body { get; init; }

    /// <summary>The activities that are added if a condition is false; null for none.</summary>
    public SubCampaign? Otherwise { get; init; }

    /// <summary>What a sub-campaign file may contain; null if only those of a generator above apply.</summary>
    public ExpansionBounds? Bounds { get; init; }

    /// <summary>The most files, lines or rounds.</summary>
    public int MaxItems { get; init; } = DefaultMaxItems;

    /// <summary>The number in its body's placeholders: 1, or one more than that of the enclosing body.</summary>
    public int Level { get; init; } = 1;

    /// <summary>What separates the columns of a line; empty for blanks.</summary>
    public string Separator { get; init; } = "";

    /// <summary>
    /// What names the activities of a line: <see cref="WholeLine"/> or the number of a column; null for its position.
    /// </summary>
    public int? KeyColumn { get; init; }

    /// <summary>The glob that selects the files; empty for all.</summary>
    public string Pattern { get; init; } = "";

    /// <summary>The round of a loop that it adds, from 1.</summary>
    public int Round { get; init; }

    /// <summary>The activity whose outputs that round continues from.</summary>
    public string Previous { get; init; } = "";

    /// <summary>The output of a loop's body that says whether to stop.</summary>
    public DataRef.Output? Until { get; init; }

    /// <summary>Whether its activities were added.</summary>
    public bool IsDone { get; init; }

    /// <summary>How many activities count against its <see cref="Bounds"/> so far.</summary>
    public int Generated { get; init; }

    /// <summary>The approximate encoded size of the activities that it added.</summary>
    public long SizeBytes { get; init; }

    /// <summary>The name of the first generator of a join.</summary>
    public static string GeneratorOf(string join) => $"{join}.{Plugin}";

    /// <summary>The generator and the join that one call of an author's program stands for.</summary>
    /// <param name="join">The join's name and settings. Its ordering dependencies become the generator's.</param>
    /// <param name="source">The output that the generator reads; null for the first round of a loop.</param>
    public IReadOnlyList<ActivitySpec> ToActivities(ActivitySpec join, DataRef.Output? source) =>
    [
        new ActivitySpec
        {
            Name = GeneratorOf(join.Name),
            Plugin = Plugin,
            Arguments = ["generate"],
            Inputs = source is null ? [] : [new ActivityInput(source, source.BaseName)],
            After = join.After,
            Placement = join.Placement,
            Priority = join.Priority,
            Step = join.Step,
            Expansion = this,
        },
        join with
        {
            Plugin = Plugin,
            Arguments = [Gather],
            After = [GeneratorOf(join.Name)],
            OutputPatterns = [new OutputPattern("*", IsOptional: Kind == ExpansionKind.Condition)],
        },
    ];
}
