using Swarm.Analysis.Findings;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Prints each kind of failure once, with the activities that failed in that way.</summary>
/// <param name="campaign">The campaign's id.</param>
/// <param name="agentFlag">What a suggested command needs to reach the same agent.</param>
internal sealed class FailureGroups(string campaign, string agentFlag)
{
    private const int MaxGroups = 10;
    private const int MaxNamed = 5;

    /// <summary>Adds a section for each group; the group of the first failure comes first.</summary>
    internal void AddTo(Report report, IReadOnlyList<ActivitySummary> failed, CampaignReport whole)
    {
        bool IsFirst(ActivitySummary one) => one.Name == whole.RootCauseActivity;

        if (!failed.Any(one => IsFirst(one) && one.Message.Length > 0))
        {
            report.Lines("", "root cause", CampaignReports.LinesOf(whole.RootCause), Tone.Bad);
        }

        ActivitySummary[][] groups =
            [.. FailureCauses.Group([.. failed.Where(one => one.Message.Length > 0).OrderByDescending(IsFirst)])];
        foreach (ActivitySummary[] group in groups.Take(MaxGroups))
        {
            report.Lines("", TitleOf(group), LinesOf(group), Tone.Bad);
        }

        int others = groups.Skip(MaxGroups).Sum(group => group.Length);
        report.Lines(
            "",
            $"{others} more failed in other ways",
            others == 0 ? [] : [$"swarm activity list {campaign} --state failed{agentFlag}"]);
    }

    private static string TitleOf(ActivitySummary[] group)
    {
        string[] names = [.. group.Take(MaxNamed).Select(one => $"'{Printable.Of(one.Name, 60)}'")];
        string more = group.Length > MaxNamed ? $" and {group.Length - MaxNamed} more" : "";
        return group.Length == 1
            ? $"{names[0]} failed{(group[0].Agent.Length > 0 ? $" on {Printable.Of(group[0].Agent)}" : "")}"
            : $"{group.Length} activities failed with the same error: {string.Join(", ", names)}{more}. The first one:";
    }

    private string[] LinesOf(ActivitySummary[] group)
    {
        // A node is suspected only after its first few failures.
        ActivitySummary activity = group[0];
        string hint = activity.Facts.SuspectGroup is null
            && Array.Find(group, one => one.Facts.SuspectGroup is not null)?.Facts is { Node: { } node } later
                ? $"\n{MessageLayout.NodeHint(later.SuspectGroup!, node)}" : "";
        IEnumerable<string> message = MessageLayout.Indent(CampaignReports.LinesOf(activity.Message + hint));
        string selector = ShellWords.Quote($"{campaign}/{Printable.Of(activity.Name, 200)}");
        bool isPlain = !activity.CannotBeRecreated && activity.Name != ProgramActivity.Name;
        string[] debug = isPlain ? [$"reproduce: swarm activity debug {selector}{agentFlag}"] : [];
        return activity.Agent.Length == 0 ? [.. message]
            : [.. message, $"all output: swarm activity logs {selector}{agentFlag}", .. debug];
    }
}
