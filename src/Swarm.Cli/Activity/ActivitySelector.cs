using System.CommandLine;

namespace Swarm.Cli.Activity;

/// <summary>
/// Selects an activity: <c>ACTIVITY</c> of the last campaign, <c>CAMPAIGN/ACTIVITY</c>, or both as two arguments.
/// </summary>
/// <param name="Campaign">An id, an id prefix, a name, or <c>last</c>.</param>
/// <param name="Activity">A name, or an index such as <c>@3</c>.</param>
internal sealed record ActivitySelector(string Campaign, string Activity)
{
    private const string Last = "last";

    /// <summary>Parses command-line arguments.</summary>
    /// <exception cref="FormatException">They do not name an activity.</exception>
    internal static ActivitySelector Parse(IReadOnlyList<string> words)
    {
        (string campaign, string activity) = words switch
        {
            [var both] when both.IndexOf('/') is > 0 and int slash => (both[..slash], both[(slash + 1)..]),
            [var only] => (Last, only),
            [var first, var second] => (first, second),
            _ => ("", ""),
        };
        return campaign.Length > 0 && activity.Length > 0
            ? new ActivitySelector(campaign, activity)
            : throw new FormatException(
                "Name an activity: ACTIVITY, CAMPAIGN/ACTIVITY or CAMPAIGN ACTIVITY; @3 selects by index.");
    }

    internal static Argument<string[]> CreateArgument() => new("ACTIVITY")
    {
        Description = "ACTIVITY of the last campaign, CAMPAIGN/ACTIVITY, or CAMPAIGN ACTIVITY; @3 selects by index",
        Arity = new ArgumentArity(1, 2),
    };
}
