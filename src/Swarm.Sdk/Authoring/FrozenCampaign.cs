namespace Swarm.Sdk.Authoring;

/// <summary>A validated campaign with hashed files, ready to submit.</summary>
/// <param name="Graph">The validated DAG.</param>
/// <param name="Bytes">The encoded graph, from which the submission's digest is computed.</param>
/// <param name="Files">The bundled files.</param>
internal sealed record FrozenCampaign(CampaignGraph Graph, ReadOnlyMemory<byte> Bytes, IReadOnlyList<LocalFile> Files)
{
    /// <summary>Warnings for the author; one sentence each, without the full stop.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The campaign that its program asks to resume; null for none.</summary>
    internal string? Resumes { get; init; }

    /// <summary>The paths of the files that defined it, such as its source, its sheets and its profile.</summary>
    internal IReadOnlyList<string> Sources { get; init; } = [];

    /// <summary>The folders of its Snakemake and CWL projects, by the names of their activities.</summary>
    internal Dictionary<string, string> Projects { get; init; } = [];

    /// <summary>Whether an importer added the steps, which then only group its activities.</summary>
    internal bool StepsAreLabels { get; init; }

    /// <summary>Whether it has steps or places of results.</summary>
    internal bool IsPipeline => Graph.Settings.IsOpen || Graph.Activities.SelectMany(one => one.WithBodies())
        .Any(activity => (activity.Step is not null && !StepsAreLabels) || activity.Results.Count > 0);

    /// <summary>The activities that <c>--until</c> left out.</summary>
    internal IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>The places of their results, and of those in the bodies of blocks.</summary>
    internal IReadOnlyList<string> PendingPlaces { get; init; } = [];

    /// <summary>The number that stands for this run of the program of an open campaign; else 0.</summary>
    internal long Writer { get; init; }

    /// <summary>The number of the campaign's last event if this run continues it; else 0.</summary>
    internal long ContinuesAfter { get; init; }

    /// <summary>How it was started, which is added if the swarm can store that; null for no record.</summary>
    internal LaunchRecord? Launch { get; init; }
}
