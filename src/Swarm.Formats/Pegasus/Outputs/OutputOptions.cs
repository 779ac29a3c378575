namespace Swarm.Formats.Pegasus.Outputs;

/// <summary>The planner's options that decide where outputs go.</summary>
/// <param name="DefaultStorage">The storage directory of the site <c>local</c>, if no catalog has one.</param>
/// <param name="RelativeFolder">What <c>pegasus.dir.storage.deep</c> adds to a storage directory.</param>
internal sealed record OutputOptions(string DefaultStorage, string RelativeFolder)
{
    /// <summary>The sites of <c>--output-sites</c>; empty for <c>local</c>.</summary>
    internal IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The folder of <c>--output-dir</c>; null for the sites' storage directories.</summary>
    internal string? Folder { get; init; }

    /// <summary>Whether a place may be a URL, because the caller adds the <see cref="OutputUploads"/>.</summary>
    internal bool CanUpload { get; init; }

    /// <summary>The replica catalog of <c>--output-map</c>, which names further places; null for none.</summary>
    internal string? Map { get; init; }
}
