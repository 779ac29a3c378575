using System.Collections.ObjectModel;

namespace Swarm.Model;

/// <summary>How a campaign was started. Every agent can read it, so the submitter has redacted its secrets.</summary>
public sealed record LaunchRecord
{
    /// <summary>The command line, quoted for a shell.</summary>
    public string CommandLine { get; init; } = "";

    /// <summary>The value of each parameter that the campaign's program declares, by name.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The text of the campaign file, its includes and its profile, by their paths.</summary>
    public IReadOnlyDictionary<string, string> Sources { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
