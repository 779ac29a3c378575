using System.CommandLine;

namespace Swarm.Cli.Campaign;

/// <summary>The argument that names a campaign.</summary>
internal static class CampaignArgument
{
    private const string Last = "last";
    private const string Description = "Campaign id, id prefix, name, or 'last'";

    /// <summary>A required campaign argument.</summary>
    internal static Argument<string> Required() => new("CAMPAIGN") { Description = Description };

    /// <summary>An optional campaign argument that defaults to the last campaign.</summary>
    internal static Argument<string> OrLast() => new("CAMPAIGN")
    {
        Description = Description,
        DefaultValueFactory = _ => Last,
    };
}
