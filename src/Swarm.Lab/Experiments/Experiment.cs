namespace Swarm.Lab.Experiments;

/// <summary>An experiment: its cases, each of which runs once for each seed.</summary>
/// <param name="Backend">The backend that the file names.</param>
internal sealed record Experiment(
    string Name, string Backend, IReadOnlyList<ExperimentCase> Cases, IReadOnlyList<int> Seeds)
{
    public string Description { get; init; } = "";

    /// <summary>The figures of other work, to show beside the results.</summary>
    public IReadOnlyList<PublishedFigure> Published { get; init; } = [];

    /// <summary>How the set-up differs from that of the published figures.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>The file's text.</summary>
    public string Source { get; init; } = "";
}
