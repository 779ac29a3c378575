using System.Collections.ObjectModel;
using System.Text.Json;

namespace Swarm.Sdk.Authoring;

/// <summary>What the <c>swarm</c> command tells a campaign program that it starts, in a private JSON file.</summary>
internal sealed record LaunchRequest
{
    /// <summary>The path of that file.</summary>
    internal const string Variable = "SWARM_CAMPAIGN_LAUNCH";

    /// <summary>The request of this process, or its own arguments if <c>swarm</c> did not start it.</summary>
    internal static LaunchRequest OfProcess => field ??=
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } path && File.Exists(path)
            ? JsonSerializer.Deserialize(File.ReadAllBytes(path), LaunchJson.Default.LaunchRequest) ?? new()
            : new() { Arguments = Environment.GetCommandLineArgs()[1..] };

    /// <summary>The program's arguments, without the options for pipelines.</summary>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>The arguments as the program gets them.</summary>
    public IReadOnlyList<string> ProgramArguments { get; set; } = [];

    /// <summary>The full path of the campaign file or project.</summary>
    public string ProgramFile { get; set; } = "";

    /// <summary>Whether the campaign becomes the template of a trigger.</summary>
    public bool IsForTrigger { get; set; }

    /// <summary>The campaign whose past stands: as the user has named it for the check, and then its id.</summary>
    public string? Continues { get; set; }

    /// <summary>What the program needs besides if an agent runs it; else null.</summary>
    public HostedLaunch? Hosted { get; set; }

    /// <summary>The command's own options that follow the file, where a parameter may have been meant.</summary>
    public IReadOnlyList<string> CommandOptions { get; set; } = [];

    /// <summary>The command line for the record, without its secrets; empty if <c>swarm</c> did not start it.</summary>
    public string CommandLine { get; set; } = "";

    /// <summary>The source files for the record, without their secrets.</summary>
    public IReadOnlyDictionary<string, string> Sources { get; set; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The full paths of the source files, the profiles and the files of parameters.</summary>
    public IReadOnlyList<string> Files { get; set; } = [];

    /// <summary>The full path of the folder that gets the results; null for none.</summary>
    public string? Results { get; set; }

    /// <summary>Whether the campaign goes to the user's private agent on this machine.</summary>
    public bool IsLocal { get; set; }

    /// <summary>Whether the command draws the progress of uploads.</summary>
    public bool ShowsProgress { get; set; }

    /// <summary>The options for pipelines.</summary>
    public PipelineOptions Pipeline { get; set; } = new();
}
