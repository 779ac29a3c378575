using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>How a Pegasus workflow is imported.</summary>
internal sealed record PegasusOptions
{
    /// <summary>Catalog files, which take precedence over all others.</summary>
    internal IReadOnlyList<string> Catalogs { get; init; } = [];

    /// <summary>A properties file that takes precedence over the default ones; null for none.</summary>
    internal string? Properties { get; init; }

    /// <summary>Folders that hold input files under their logical names.</summary>
    internal IReadOnlyList<string> InputFolders { get; init; } = [];

    /// <summary>The folder in which the command runs; null for the workflow's folder.</summary>
    internal string? CurrentFolder { get; init; }

    /// <summary>The properties of <c>-Dkey=value</c>, which take precedence over those of files.</summary>
    internal IReadOnlyList<KeyValuePair<string, string>> Definitions { get; init; } = [];

    /// <summary>The names of the command's environment variables, some of which may set properties.</summary>
    internal IReadOnlyList<string> VariableNames { get; init; } = [];

    /// <summary>The sites that may run jobs; empty for all.</summary>
    internal IReadOnlyList<string> ExecutionSites { get; init; } = [];

    /// <summary>The folder of programs that need no catalog; null for <c>transformations</c>.</summary>
    internal string? TransformationsFolder { get; init; }

    /// <summary>Whether to follow <c>pegasus-plan</c> in its search, inputs, data reuse and batch jobs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FollowsPlanner { get; init; }

    /// <summary>Whether jobs run although their outputs have replicas.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForced { get; init; }

    /// <summary>Whether a local file may be missing, because the caller hashes the files again before a run.</summary>
    internal bool DefersMissingFiles { get; init; }

    /// <summary>The clustering techniques, such as <c>horizontal</c> and <c>label</c>.</summary>
    internal IReadOnlyList<string> Clustering { get; init; } = [];

    /// <summary>Whether to list the warnings that cannot change a result, instead of counting them.</summary>
    internal bool ShowsAllWarnings { get; init; }

    /// <summary>The agents that stand for each site.</summary>
    public IReadOnlyDictionary<string, Placement> Sites { get; init; } = ReadOnlyDictionary<string, Placement>.Empty;

    /// <summary>The plugins that properties name for sites; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Plugins { get; init; }

    /// <summary>Whether the jobs of a pool go to HTCondor, because the planner's machine has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasHTCondor { get; init; }

    /// <summary>Whether the planner's machine can send the mail of a hook.</summary>
    internal bool HasSendmail { get; init; }

    /// <summary>What distinguishes the <c>sharedfs</c> folders of this run; null without the planner.</summary>
    public string? Run { get; init; }

    /// <summary>Where they are at a site without <c>sharedScratch</c>; null without the planner.</summary>
    public string? DefaultScratch { get; init; }

    /// <summary>Whether they stay after a success.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsScratch { get; init; }

    /// <summary>The workflow's id in <c>braindump.yml</c>; null without a submit directory.</summary>
    public string? Uuid { get; init; }

    /// <summary>The submit directory; null for none.</summary>
    public string? SubmitFolder { get; init; }

    /// <summary>The workflow's log in that directory; null for none.</summary>
    public string? WorkflowLog { get; init; }

    /// <summary>The folders and URLs of <see cref="GeneratedReads"/>; null for none.</summary>
    public IReadOnlyList<string>? GeneratedRoots { get; init; }

    /// <summary>Local archives by the name of a container or the URL of its image.</summary>
    public IReadOnlyDictionary<string, string> Images { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether a shell interprets the arguments of all jobs, with nothing quoted for it.</summary>
    public bool UsesShell { get; init; }

    /// <summary>Whether each argument of a job is one word, whatever it contains.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsWords { get; init; }

    /// <summary>Whether warnings are errors.</summary>
    public bool IsStrict { get; init; }

    /// <summary>Where a relative path may lead, in order: Pegasus starts at the current folder.</summary>
    internal IEnumerable<string> PathsOf(string path, string folder) =>
        (FollowsPlanner ? [CurrentFolder, folder] : new[] { folder, CurrentFolder }).OfType<string>()
            .Select(start => Path.GetFullPath(path, start));
}
