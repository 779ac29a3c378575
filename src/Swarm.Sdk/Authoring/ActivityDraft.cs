namespace Swarm.Sdk.Authoring;

/// <summary>The unvalidated settings of an activity. They are validated when the campaign is frozen.</summary>
/// <remarks>Collections are created on first use, so that too many activities are refused sooner.</remarks>
internal sealed class ActivityDraft(string name, string plugin)
{
    internal string Name { get; private set; } = name;

    internal string Plugin { get; set; } = plugin;

    /// <summary>The arguments for its plugin.</summary>
    internal IReadOnlyList<string> Arguments { get; init; } = [];

    internal Dictionary<string, string> Options { get => field ??= new(StringComparer.Ordinal); private set; }

    /// <summary>
    /// A map value that contains a tab or line break and so cannot be encoded; null if there is none.
    /// </summary>
    internal string? UnencodableValue { get; set; }

    /// <summary>Whether <c>ForEach</c> made the option <see cref="ElementGrid.Option"/>.</summary>
    internal bool HasGrid { get; set; }

    internal Dictionary<string, string> Environment { get => field ??= new(StringComparer.Ordinal); private set; }

    internal List<InputDraft> Inputs { get => field ??= []; private set; }

    /// <summary>Whether its container's image file is an input without being in <see cref="Inputs"/>.</summary>
    internal bool ReadsImage { get; set; }

    internal List<string> Outputs { get => field ??= []; private set; }

    internal List<Activity> After { get => field ??= []; private set; }

    internal string? WorkingDirectory { get; set; }

    internal string? OutputDirectory { get; set; }

    internal string? Place { get; set; }

    internal NeedsDraft Needs { get; set; } = new(1, null, 0);

    internal int Retries { get; set; }

    internal TimeSpan? TimeLimit { get; set; }

    internal AutomaticLimits Automatic { get; set; }

    /// <summary>Whether a profile asks for that with a wildcard, and so only where it is possible.</summary>
    internal bool IsAutomaticOptional { get; set; }

    internal TimeSpan? Lease { get; set; }

    internal TimeSpan? WaitLimit { get; set; }

    internal TimeSpan? ExpectedTime { get; set; }

    internal bool IsRepeatable { get; set; }

    internal bool IsIntermediate { get; set; }

    internal int? Copies { get; set; }

    internal int Priority { get; set; }

    internal bool StaysAtSite { get; set; }

    internal bool ReleasesOutputs { get; set; }

    internal bool IsInOrder { get; set; }

    internal ItemsDraft Items { get; set; }

    internal IReadOnlyList<ConcurrencyLimit> Limits { get; set; } = [];

    internal RetryPolicy? RetryPolicy { get; set; }

    internal CheckpointPolicy? Checkpoint { get; set; }

    internal IReadOnlyList<string> OptionalOutputs { get; set; } = [];

    internal IReadOnlyList<OutputPattern> OutputPatterns { get; set; } = [];

    internal Input? StandardInput { get; set; }

    internal string? StandardOutput { get; set; }

    internal string? StandardError { get; set; }

    internal IReadOnlyList<string> FailurePatterns { get; set; } = [];

    /// <summary>Its generator, if it is the join of a block.</summary>
    internal BlockDraft? Block { get; init; }

    /// <summary>Its function, if it stands for a call, a map or a reduction.</summary>
    internal Functions.Graph.CallDraft? Call { get; set; }

    internal ActivityHook? Hook { get; set; }

    internal bool NeedsApproval { get; init; }

    internal bool StartsOnce { get; set; }

    /// <summary>The last exception that had passed through the code which added it; null for none.</summary>
    internal Exception? AddedAfter { get; set; }

    internal bool RunsEachTime { get; set; }

    internal InstrumentUse? Instrument { get; set; }

    /// <summary>What it is to a service; null for nothing.</summary>
    internal ServiceDraft.Part? Service { get; set; }

    internal Pause? Pause { get; init; }

    /// <summary>Whether <see cref="Campaign.Webhook"/> added it.</summary>
    internal bool IsWebhook { get; init; }

    /// <summary>Null until some is set, because most activities have none.</summary>
    internal MetadataDraft? Metadata { get; set; }

    internal string? Step { get; set; }

    /// <summary>The keys in its name, as its author gave them; null without a step's script.</summary>
    internal IReadOnlyList<string>? Keys { get; set; }

    /// <summary>The activities that stand for it in an open campaign; null until it is frozen for one.</summary>
    internal IReadOnlyList<string>? SentAs { get; set; }

    /// <summary>How often its step was added again with the same keys.</summary>
    internal int Repeats { get; set; }

    internal IReadOnlyList<SavedDraft> Saved { get; set; } = [];

    /// <summary>Its outputs that are a <see cref="StepFile"/>, by name; null until it has one.</summary>
    internal Dictionary<string, StepFile>? StepFiles { get; set; }

    /// <summary>Whether its arguments are a step's Python script with its own; see <see cref="PythonStep"/>.</summary>
    internal bool IsPythonStep { get; set; }

    /// <summary>The folder of its Snakemake or CWL project; null if it runs none.</summary>
    internal string? Project { get; set; }

    /// <summary>The outputs that its readers do not mean when they name the activity.</summary>
    internal IReadOnlyList<string> Logs { get; set; } = [];

    /// <summary>What was wrong with its script, each with its remedy.</summary>
    internal IReadOnlyList<(string What, string Remedy)> Problems { get; set; } = [];

    /// <summary>One of the activities that it stands for, with its settings.</summary>
    internal ActivityDraft CopyAs(string copyName)
    {
        ActivityDraft copy = (ActivityDraft)MemberwiseClone();
        (copy.Name, copy.Call, copy.Problems, copy.SentAs) = (copyName, null, [], null);
        (copy.Options, copy.Environment) = (new(Options), new(Environment));
        (copy.Inputs, copy.Outputs, copy.After) = ([.. Inputs], [.. Outputs], [.. After]);
        return copy;
    }
}
