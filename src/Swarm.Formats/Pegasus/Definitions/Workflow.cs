using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A Pegasus abstract workflow.</summary>
/// <param name="Name">Its name.</param>
/// <param name="At">Its beginning.</param>
/// <param name="Jobs">Its jobs, in the order of the file.</param>
/// <param name="Dependencies">Its explicit dependencies.</param>
/// <param name="Catalog">Its inline catalogs.</param>
/// <param name="Annotations">Its own profiles, hooks and metadata.</param>
internal sealed record Workflow(
    string Name,
    Position At,
    IReadOnlyList<Job> Jobs,
    IReadOnlyList<(string Parent, string Child, int Line)> Dependencies,
    Catalog Catalog,
    Annotations Annotations);
