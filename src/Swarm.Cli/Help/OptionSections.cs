using System.CommandLine;

namespace Swarm.Cli.Help;

/// <summary>
/// Sorts a command's options under headings. The everyday ones come first, and a test allows eight of them. An option
/// goes under another heading if the table here lists it, or if its description begins like "For a C# campaign: ".
/// </summary>
internal static class OptionSections
{
    /// <summary>The heading of the everyday options.</summary>
    internal const string Everyday = "Options";

    private const string Rare = "Less common options";

    private static readonly (string Commands, string Heading, string Options)[] s_headings =
    [
        ("init, join, agent start", Rare, "--state --accept-data-loss --secret-file --join --record"),
        ("agent doctor, pool recover", "Settings of the agent, as for 'swarm agent start'",
            "--secret-file --state --port --record --join --accept-data-loss --set"),
        ("campaign run", Rare, "--id --cancel-on-exit --no-reuse"),
        ("worker add, worker set", Rare, "--nodes --min --exclude --by --launcher"),
        ("worker add, worker set", "What the workers may receive", "--owner --secrets --kept-data"),
        ("worker start", Rare, "--reconnect --scratch --cache-mib --copy"),
        ("trigger add", "Data sets of several files", "--folders --marker --stem --incomplete-after"),
        ("trigger add", "Batches and timing", "--batch --batch-wait --settle"),
        ("trigger add", "Limits", "--concurrency --rate --expires --fixed-paths"),
        ("ca token", Rare, "--uses --good-for --folder --by --at"),
    ];

    /// <summary>The command's own visible options, without the global ones.</summary>
    internal static IEnumerable<HelpSection> Of(Command command)
    {
        string path = HelpWithExamples.PathOf(command);
        return command.Options.Where(option => !option.Hidden)
            .Select(option => Place(path, option))
            .GroupBy(placed => placed.Heading, placed => placed.Row)
            .OrderBy(group => RankOf(group.Key))
            .Select(group => new HelpSection(group.Key, [.. group]));
    }

    private static (string Heading, HelpRow Row) Place(string path, Option option)
    {
        HelpRow row = HelpRow.Of(option, []);
        if (row.Description.StartsWith("For a ", StringComparison.Ordinal)
            && row.Description.Split(": ", 2) is [{ } kind, [var first, .. var rest]])
        {
            return (kind, row with { Description = $"{char.ToUpperInvariant(first)}{rest}" });
        }

        IEnumerable<string> listed =
            from entry in s_headings
            where entry.Commands.Split(", ").Any(command => path == $"swarm {command}")
                && entry.Options.Split(' ').Contains(option.Name)
            select entry.Heading;
        return (listed.FirstOrDefault(Everyday), row);
    }

    // The options for imported workflows come last, since most users never import one.
    private static int RankOf(string heading) => heading switch
    {
        Everyday => 0,
        "For a Pegasus workflow" or "For a WfFormat instance" => 3,
        Rare => 2,
        _ => 1,
    };
}
