using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>What all workflows of one import share.</summary>
internal sealed class ImportContext(
    PegasusOptions options,
    ILocalFiles files,
    Variables variables,
    Diagnostics diagnostics,
    CancellationToken cancellationToken)
{
    /// <summary>The options, which the properties complete before any job is planned.</summary>
    internal PegasusOptions Options { get; set; } = options;

    internal ILocalFiles Files => files;

    internal Diagnostics Diagnostics => diagnostics;

    internal CancellationToken Cancellation => cancellationToken;

    internal DocumentLoader Loader { get; } =
        new((files as InheritedFiles)?.Folder ?? "", variables, diagnostics, cancellationToken);

    internal SourceResolver Sources => field ??= new(Options, files, diagnostics);

    internal JobClustering Clusters => field ??= new(Activities, diagnostics);

    internal PlanSummary Summary { get; } = new();

    internal ActivityList Activities { get; init; } = new();

    /// <summary>The sub-workflows that were planned, inner ones first.</summary>
    internal List<PlannedSubWorkflow> SubWorkflows { get; } = [];

    /// <summary>The outputs for which a replica is used.</summary>
    internal HashSet<(string Lfn, DataRef Replica)> Reused { get; } = [];

    /// <summary>Whether an agent imports a sub-workflow that a job has written.</summary>
    internal bool IsGenerated => files is InheritedFiles;

    /// <summary>Whether the output options of sub-workflows apply.</summary>
    internal bool PlacesOutputs => Options.FollowsPlanner && !IsGenerated;

    /// <summary>The metadata of the replicas that jobs read, by their reference.</summary>
    internal SortedDictionary<string, IReadOnlyDictionary<string, string>> InputMetadata { get; } =
        new(StringComparer.Ordinal);
}
