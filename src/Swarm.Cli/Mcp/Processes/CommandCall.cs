namespace Swarm.Cli.Mcp.Processes;

/// <summary>A command line of <c>swarm</c> in which no value can be taken for an option.</summary>
internal sealed record CommandCall(string Noun, string Verb, params string[] Values)
{
    /// <summary>The options, each one word: <c>--name</c> or <c>--name=value</c>.</summary>
    internal IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The campaign file; null for none.</summary>
    internal string? File { get; init; }

    /// <summary>The full path of the working folder; null for the server's.</summary>
    internal string? Folder { get; init; }

    /// <summary>When the command is stopped.</summary>
    internal TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The words after <c>swarm</c>.</summary>
    internal string[] Words(IEnumerable<string> agentFlags)
    {
        // The options for pipelines need the file before "--". A full path cannot look like an option.
        string[] file = File is null ? [] : [Path.GetFullPath(File, Folder ?? Environment.CurrentDirectory)];
        string[] values = Values.Length == 0 ? [] : ["--", .. Values];
        return [Noun, Verb, .. agentFlags, .. Options, .. file, .. values];
    }
}
