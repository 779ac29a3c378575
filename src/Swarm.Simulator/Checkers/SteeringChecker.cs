using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An open campaign takes each append once, from its one writer and within the bounds. What its program has seen does
/// not change. It ends only after that program, with the steps and the outcome of an undisturbed run.
/// </summary>
internal sealed class SteeringChecker
{
    private readonly Dictionary<CampaignId, History> _campaigns = [];

    /// <summary>How many appends have added steps.</summary>
    internal int Rounds { get; private set; }

    /// <summary>How often another run of a program has taken its campaign over.</summary>
    internal int Takeovers { get; private set; }

    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        foreach (AgentEvent.CampaignAccepted accepted in events.OfType<AgentEvent.CampaignAccepted>())
        {
            if (accepted.Graph.Settings.IsOpen != queries.Protocol >= ProtocolVersion.OpenCampaigns)
            {
                return $"{accepted.Graph.Id} is not treated as protocol {queries.Protocol} requires";
            }

            _campaigns[accepted.Graph.Id] = new() { IsOpen = accepted.Graph.Settings.IsOpen };
        }

        string? wrong =
            entry.Event is LogEntry.CampaignAppended appended && !events.Any(one => one is AgentEvent.EntryIgnored)
                ? Follow(entry.Author, appended, queries.Find(appended.Append.Campaign)!) : null;
        if (entry.Event is LogEntry.CampaignCanceled canceled
            && _campaigns.GetValueOrDefault(canceled.Campaign) is { IsOpen: true } open)
        {
            (open.IsOpen, open.End) = (false, ActivityState.Canceled);
        }

        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(one => one.Change))
        {
            wrong ??= Follow(_campaigns[change.Campaign], queries.Find(change.Campaign)!, change, queries.Protocol);
        }

        return wrong;
    }

    private static string? Follow(History history, CampaignQueries campaign, CampaignChange change, int protocol)
    {
        CampaignGraph graph = campaign.Graph;
        if (change.Activity < 0)
        {
            return !change.State.IsFinal() ? null : history.IsOpen ? $"{graph.Id} ends while it is open"
                : CheckEnd(history, campaign, change.State);
        }

        if (change.Activity == graph.Program)
        {
            if (history.IsOpen && change is { State: ActivityState.Failed, Code: ErrorCode.Signal })
            {
                return $"the killed program of {graph.Id} does not continue";
            }

            history.Holder = change.State.IsOpen() ? (change.Agent!.Value, change.Attempt) : null;
            bool staysOpen = change.State == ActivityState.Failed && protocol >= ProtocolVersion.SafeStops;
            if (history.IsOpen && change.State.IsFinal() && !staysOpen)
            {
                (history.IsOpen, history.End) = (false, change.State == ActivityState.Completed ? null : change.State);
            }
        }

        if (change.State == ActivityState.Failed && graph.Settings.IsOpen
            && change.Facts.IsRetried != campaign.Activity(change.Activity).Attempt > change.Attempt)
        {
            return $"the program of {graph.Id} cannot tell whether activity {change.Activity} has ended";
        }

        if (change.State == ActivityState.Completed && graph.Settings.IsOpen
            && campaign.ValueOf(change.Activity, change.Attempt) is { } value)
        {
            history.Values.TryAdd(change.Activity, (change.Attempt, value));
        }

        return history.Values.TryGetValue(change.Activity, out (Attempt Attempt, byte[] Value) first)
            && campaign.ValueOf(change.Activity, first.Attempt)?.SequenceEqual(first.Value) != true
                ? $"the first value of {graph.Id}/{change.Activity} is gone"
            : history.IsOpen && graph.Activities[change.Activity].Hook is { IsClosing: true, Target: null }
                && change.State != ActivityState.Created ? $"the end hook of {graph.Id} starts while it is open"
            : null;
    }

    private static string? CheckEnd(History history, CampaignQueries campaign, ActivityState state)
    {
        CampaignGraph graph = campaign.Graph;
        ActivityState[] unseen =
        [
            .. Enumerable.Range(0, graph.Activities.Count)
                .Where(index => graph.Activities[index].Hook is null && !history.Excused.Contains(index))
                .Select(index => campaign.Activity(index).State),
        ];
        ActivityState expected = history.End ?? (unseen.Contains(ActivityState.Failed) ? ActivityState.Failed
            : unseen.Contains(ActivityState.Canceled) ? ActivityState.Canceled : ActivityState.Completed);
        CampaignGraph whole = CampaignGraph.Create(graph.Id, graph.Name, graph.Activities, graph.Files, graph.Settings);
        return state != expected ? $"{graph.Id} ends {state} instead of {expected}"
            : graph.Settings.IsOpen && history.End is null && history.Rounds != SimSteering.Rounds
                ? $"{graph.Id} ends after {history.Rounds} rounds"
            : Enumerable.Range(0, graph.Activities.Count).Any(index => whole.Rank(index) != graph.Rank(index))
                ? $"{graph.Id} has other ranks than a snapshot would give it"
            : null;
    }

    private static void Excuse(History history, CampaignQueries campaign, int index)
    {
        ActivityState state = campaign.Activity(index).State;
        if (state.IsFinal() && state != ActivityState.Completed && history.Excused.Add(index))
        {
            Array.ForEach(
                state == ActivityState.Skipped ? campaign.Graph.Parents(index).ToArray() : [],
                parent => Excuse(history, campaign, parent));
        }
    }

    private string? Follow(AgentId author, LogEntry.CampaignAppended entry, CampaignQueries campaign)
    {
        (CampaignAppend append, CampaignGraph graph) = (entry.Append, campaign.Graph);
        History history = _campaigns[graph.Id];
        string? wrong = !history.IsOpen ? "after it was closed"
            : append.Number != ++history.Appends ? "out of its turn"
            : graph.Program >= 0 && history.Holder != (author, entry.Attempt ?? default) ? "from another host"
            : append.Activities.Any(one => one.Name.StartsWith("forged", StringComparison.Ordinal))
                ? "that exceeds its rights"
            : append.Activities is [var measure, ..] && measure.Name != $"measure{++history.Rounds}" ? "twice"
            : graph.Activities.Any(one => one.Append > 0 && one.IsUnsigned != graph.Program >= 0)
                ? "and hides who has written it"
            : null;
        Rounds += append.Activities.Count > 0 ? 1 : 0;
        Takeovers += history.Writer != 0 && history.Writer != append.Writer ? 1 : 0;
        history.Writer = append.Writer;
        foreach (string name in append.Handled.Concat(append.Canceled))
        {
            if (graph.TryFind(name, out int index)
                && (append.Handled.Contains(name) || campaign.Activity(index).State == ActivityState.Canceled))
            {
                Excuse(history, campaign, index);
            }
        }

        history.IsOpen = append.State is ProgramState.Running or ProgramState.Absent;
        history.End = append.State == ProgramState.Failed ? ActivityState.Failed : null;
        return wrong is null ? null : $"{graph.Id} takes append {append.Number} {wrong}";
    }

    private sealed class History
    {
        internal bool IsOpen { get; set; }

        internal int Appends { get; set; }

        internal int Rounds { get; set; }

        internal long Writer { get; set; }

        internal (AgentId, Attempt)? Holder { get; set; }

        internal ActivityState? End { get; set; }

        internal HashSet<int> Excused { get; } = [];

        internal Dictionary<int, (Attempt Attempt, byte[] Value)> Values { get; } = [];
    }
}
