using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>How a Pegasus workflow is imported.</summary>
internal sealed record PegasusOptions
{
    /// <summary>Catalog files, which take precedence over all others.</summary>
    internal IReadOnlyList<string> Catalogs { get; init; } = [];

    /// <summary>The properties file; null for <c>pegasus.properties</c> beside the workflow.</summary>
    internal string? Properties { get; init; }

    /// <summary>Folders that hold input files under their logical names.</summary>
    internal IReadOnlyList<string> InputFolders { get; init; } = [];

    /// <summary>The agents that stand for each site.</summary>
    public IReadOnlyDictionary<string, Placement> Sites { get; init; } = ReadOnlyDictionary<string, Placement>.Empty;

    /// <summary>Local archives by the name of a container or the URL of its image.</summary>
    public IReadOnlyDictionary<string, string> Images { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether a shell interprets the arguments of all jobs, with nothing quoted for it.</summary>
    public bool UsesShell { get; init; }

    /// <summary>Whether each argument of a job is one word, whatever it contains.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsWords { get; init; }

    /// <summary>Whether warnings are errors.</summary>
    public bool IsStrict { get; init; }
}
