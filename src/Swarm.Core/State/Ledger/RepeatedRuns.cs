namespace Swarm.Core.State.Ledger;

/// <summary>
/// Keeps a command that is run a second time from repeating the steps that start at most once. Campaigns that resume
/// each other share their starts (<see cref="SingleStarts"/>), and each campaign of a trigger has other files.
/// </summary>
internal static class RepeatedRuns
{
    /// <summary>Why steps may not enter the log, with the two ways to go on; null if they may.</summary>
    /// <param name="ledger">The campaigns.</param>
    /// <param name="graph">Their campaign.</param>
    /// <param name="owner">The name of its owner.</param>
    /// <param name="steps">The steps.</param>
    internal static string? GetRefusalReason(
        CampaignLedger ledger, CampaignGraph graph, string owner, IEnumerable<ActivitySpec> steps)
    {
        // A program that begins can add any step later, and must be stopped before it has touched the instrument.
        bool isNew = ledger.Find(graph.Id) is null;
        bool mayAddAny = graph.Settings.IsOpen && isNew;
        string[] names = [.. SingleStartsIn(steps)];
        if ((names.Length == 0 && !mayAddAny) || IsFired(graph))
        {
            return null;
        }

        foreach (CampaignRecord other in ledger.Campaigns)
        {
            if (other.IsFinal || other.Owner.Name != owner || IsFired(other.Graph))
            {
                continue;
            }

            bool isResumed = OriginOf(ledger, other.Graph, owner) == OriginOf(ledger, graph, owner);
            if (isResumed && isNew && FindRunning(other) is { } running)
            {
                return $"Campaign {other.Graph.Id} is still running '{Printable.Of(running, 60)}', which starts at "
                    + "most once. Resume it when that step has ended, which 'swarm campaign show' tells.";
            }

            if (isResumed || other.Graph.Name != graph.Name)
            {
                continue;
            }

            IEnumerable<string> shared = mayAddAny ? SingleStartsIn(other.Graph.Activities) : SingleStartsIn(
                names.Select(name => other.Graph.TryFind(name, out int index) ? other.Graph.Activities[index] : null)
                    .OfType<ActivitySpec>());
            if (shared.FirstOrDefault() is { } step)
            {
                return Describe(other, step);
            }
        }

        return null;
    }

    private static IEnumerable<string> SingleStartsIn(IEnumerable<ActivitySpec> steps) =>
        steps.Where(step => step.Expansion is null ? step.StartsOnce : step.WithBodies().Any(one => one.StartsOnce))
            .Select(step => step.Name);

    // A resume could neither reuse such a step nor wait for it, and --rerun would start it beside itself.
    private static string? FindRunning(CampaignRecord campaign) => campaign.Starts.Used
        .Where(index => campaign.Activities[index].State.IsOpen())
        .Select(index => campaign.Graph.Activities[index].Name).FirstOrDefault();

    private static bool IsFired(CampaignGraph graph) => graph.Settings.Metadata.ContainsKey(TriggerInputs.NameKey);

    // The first campaign of a chain of resumes.
    private static CampaignId OriginOf(CampaignLedger ledger, CampaignGraph graph, string owner)
    {
        (CampaignId id, CampaignId from) = (graph.Id, graph.Settings.ResumeFrom ?? default);
        ulong accepted = ledger.Find(id)?.Accepted ?? ulong.MaxValue;
        while (from != default && ledger.Archive.HeaderOf(from) is { } earlier && earlier.Owner == owner
            && earlier.Accepted < accepted)
        {
            (id, from, accepted) = (earlier.Id, earlier.ResumeFrom, earlier.Accepted);
        }

        return id;
    }

    private static string Describe(CampaignRecord other, string step)
    {
        CampaignId id = other.Graph.Id;
        string onward = other is { IsOpen: true, Graph.Program: < 0 }
            ? $"To continue it, add --id {id} to the command." : $"To follow it, run 'swarm campaign watch {id}'.";
        return $"Campaign {id} has the same name and is unfinished, and this run would repeat its steps that start at "
            + $"most once, such as '{Printable.Of(step, 60)}'.\n  {onward}\n  To start all such steps anew, first run "
            + $"'swarm campaign cancel {id}'.";
    }
}
