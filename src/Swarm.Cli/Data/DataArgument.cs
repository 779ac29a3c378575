using System.CommandLine;

namespace Swarm.Cli.Data;

/// <summary>The argument that names data.</summary>
internal static class DataArgument
{
    internal static Argument<string> Create() => new("REF")
    {
        Description = "A SHA-256 digest, AGENT://path, CAMPAIGN/ACTIVITY or CAMPAIGN/ACTIVITY/path",
    };

    /// <summary>The option that widens a campaign's results to all of its outputs.</summary>
    internal static Option<bool> All() => new("--all")
    {
        Description = "For a whole campaign, include outputs that other activities read",
    };

    /// <summary>The campaign, if the reference names a whole one; otherwise null.</summary>
    internal static string? CampaignOf(string reference) =>
        reference.TrimEnd('/') is { Length: > 0 } name && !name.Contains('/')
            && !reference.Contains("://", StringComparison.Ordinal)
        && !Model.Digest.TryParse(name, out _) ? name : null;
}
