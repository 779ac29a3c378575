using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An activity is skipped only for a parent that it needs. It is ordered to run without exactly those producers that
/// had not completed when it was assigned, and no campaign ends with a result that lacks one that has completed since.
/// A forced activity is never reused, nor from protocol 14 in a resumed campaign before it has completed.
/// </summary>
internal sealed class SurvivorChecker
{
    private readonly Dictionary<(ActivityId, Attempt), string[]> _assigned = [];
    private readonly Dictionary<ActivityId, string[]> _latest = [];
    private readonly HashSet<(CampaignId Campaign, string Name)> _unfinishedReruns = [];

    /// <summary>How many attempts were assigned without some of their inputs.</summary>
    internal int Gaps { get; private set; }

    /// <summary>How many activities were assigned again with an input that they had lacked.</summary>
    internal int Filled { get; private set; }

    /// <summary>Whether an activity can run without a parent, as the documentation says.</summary>
    internal static bool IsOptional(CampaignGraph graph, int index, int parent)
    {
        ActivitySpec spec = graph.Activities[index];
        ActivitySpec other = graph.Activities[parent];
        return spec.Inputs.Any(input => input.IsIfCompleted
            && (((DataRef.Output)input.Ref).Activity == other.Name
                || other.GeneratedBy == Expansion.GeneratorOf(spec.Name)));
    }

    /// <summary>Checks the changes of one entry.</summary>
    internal string? Check(List<AgentEvent> events, CoreQueries queries)
    {
        string? wrong = null;
        foreach (CampaignGraph graph in events.OfType<AgentEvent.CampaignAccepted>().Select(seen => seen.Graph))
        {
            _unfinishedReruns.UnionWith(graph.Activities.Where(one => one.IsForced && queries.Protocol >= 14)
                .Select(one => (graph.Id, one.Name)));
        }

        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            CampaignQueries campaign = queries.Find(change.Campaign)!;
            wrong ??= change.Activity < 0 ? CheckEnd(campaign, change) : Follow(campaign, change);
        }

        return wrong;
    }

    /// <summary>Checks the order of a run that starts.</summary>
    internal string? OnRun(RunOrder order)
    {
        ActivitySpec declared = order.Graph.Activities[order.Activity.Index];
        if (!declared.Inputs.Any(input => input.IsIfCompleted)
            || !_assigned.TryGetValue((order.Activity, order.Attempt), out string[]? missing))
        {
            return null;
        }

        bool isRight = order.Spec.Environment.GetValueOrDefault("SWARM_MISSING") == string.Join(' ', missing)
            && order.Spec.Inputs.Count == declared.Inputs.Count - missing.Length;
        return isRight ? null
            : $"attempt {order.Attempt} of {order.Activity} should run without exactly [{string.Join(", ", missing)}]";
    }

    private static bool IsCompleted(CampaignQueries campaign, string name) =>
        campaign.Graph.TryFind(name, out int index) && campaign.Activity(index).State == ActivityState.Completed;

    private string? CheckEnd(CampaignQueries campaign, CampaignChange change) => !change.State.IsFinal() ? null : (
        from one in _latest
        where one.Key.Campaign == change.Campaign && campaign.Activity(one.Key.Index).State == ActivityState.Completed
        from name in one.Value
        where IsCompleted(campaign, name)
        select $"{one.Key} keeps a result without '{name}', which has completed").FirstOrDefault();

    private string? Follow(CampaignQueries campaign, CampaignChange change)
    {
        ActivityId id = new(change.Campaign, change.Activity);
        CampaignGraph graph = campaign.Graph;
        if (change is { State: ActivityState.Skipped, Code: ErrorCode.Skipped }
            && graph.Parents(id.Index).ToArray().All(parent =>
                IsOptional(graph, id.Index, parent) || campaign.Activity(parent).State == ActivityState.Completed))
        {
            return $"{id} is skipped, although it can run without all that did not complete";
        }

        if (change.Figures is { IsReused: true } && graph.Activities[id.Index].IsForced)
        {
            return $"{id} is reused, although it is forced to run";
        }

        if (change.Figures is { IsReused: true } && graph.Settings.ResumeFrom is { } earlier
            && _unfinishedReruns.Contains((earlier, graph.Activities[id.Index].Name)))
        {
            return $"{id} is reused, although its forced run in {earlier} has not completed";
        }

        if (change.State == ActivityState.Completed)
        {
            _unfinishedReruns.Remove((id.Campaign, graph.Activities[id.Index].Name));
        }

        if (change.State == ActivityState.Assigned)
        {
            string[] missing =
            [
                .. graph.Activities[id.Index].Inputs.Where(input => input.IsIfCompleted)
                    .Select(input => ((DataRef.Output)input.Ref).Activity).Where(name => !IsCompleted(campaign, name)),
            ];
            Gaps += missing.Length > 0 ? 1 : 0;
            Filled += _latest.GetValueOrDefault(id, []).Except(missing).Any() ? 1 : 0;
            _latest[id] = _assigned[(id, change.Attempt)] = missing;
        }

        return null;
    }
}
