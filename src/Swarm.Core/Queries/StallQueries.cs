using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Queries;

/// <summary>Finds the work that waits for a host, a server or disk space, or that no present agent can run.</summary>
public sealed class StallQueries
{
    private const int MaxPerCampaign = 10;
    private const int MaxNamed = 3;
    private const string NoAgent = "no current member can run it";

    // A try that outlasts the timeouts of connections is making progress.
    private const long LongTryMicros = 180_000_000;
    private const long QueueingMicros = 10_000_000;

    private readonly ReplicatedState _state;
    private readonly CoreQueries _core;

    internal StallQueries(ReplicatedState state, CoreQueries core) => (_state, _core) = (state, core);

    /// <summary>The stalls of all campaigns, with the names of their owners.</summary>
    public IEnumerable<(string Owner, Stall Stall)> All(Instant now) =>
        from campaign in _state.Ledger.Campaigns
        where !campaign.IsFinal
        from stall in Find(campaign, _core.EstimateBrokerMicros(now))
        select (campaign.Owner.Name, stall);

    /// <summary>The stalls of a campaign. If it has none but runs nothing, why its first activity is queued.</summary>
    public IReadOnlyList<Stall> Of(CampaignId id, Instant now)
    {
        if (_state.Ledger.Find(id) is not { IsFinal: false } campaign)
        {
            return [];
        }

        long micros = _core.EstimateBrokerMicros(now);
        Stall[] stalls = Find(campaign, micros);
        return stalls.Length > 0 || campaign.Count(ActivityState.Running) > 0 ? stalls :
        [
            .. Enumerable.Range(0, campaign.Activities.Length)
                .Where(i => campaign.Activities[i] is { State: ActivityState.Queued or ActivityState.StagingIn } one
                    && micros - one.ReadyMicros >= QueueingMicros && campaign.Count(ActivityState.Assigned) == 0)
                .Take(1).Select(i => Create(campaign, i, "", string.Join("; ", _core.Explain(id, i, now)), "")),
        ];
    }

    private static Stall Create(CampaignRecord campaign, int index, string cause, string reason, string remedy) =>
        new(cause, new ActivityId(campaign.Graph.Id, index), campaign.Graph.Activities[index].Name, reason, remedy);

    private static string RemedyFor(string subject) => subject == Outage.FullDisk.Subject
        ? "free some space; the work then goes on by itself" : $"bring {subject} back; the work then goes on by itself";

    private static string RemedyFor(AgentId absent) =>
        $"start {absent} or repair its network; if it is gone for good, run 'swarm agent evict {absent}'";

    private Stall[] Find(CampaignRecord campaign, long micros)
    {
        OrderedDictionary<string, (int First, int Count)> found = new(StringComparer.Ordinal);
        Dictionary<(string, Placement, Resources), bool> runnable = [];
        ((string, Placement, Resources) Needs, bool CanRun) last = default;
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            ActivityState state = campaign.Activities[i].State;
            string? cause = state.IsFinal() ? null : CauseOf(campaign, i, micros);
            if (state == ActivityState.Queued)
            {
                ActivitySpec spec = campaign.Spec(i);
                (string, Placement, Resources) needs = (spec.Plugin, spec.Placement, spec.Resources);
                if (needs != last.Needs)
                {
                    last = (needs, runnable.TryGetValue(needs, out bool can) ? can : CanRun(campaign, spec));
                    runnable[needs] = last.CanRun;
                }

                cause = last.CanRun ? cause : NoAgent;
            }

            if (cause is not null)
            {
                found[cause] = found.TryGetValue(cause, out var same) ? (same.First, same.Count + 1) : (i, 1);
            }
        }

        return
        [
            .. found.Take(MaxPerCampaign)
                .Select(one => Describe(campaign, one.Value.First, one.Key, micros) with { Count = one.Value.Count }),
        ];
    }

    private bool CanRun(CampaignRecord campaign, ActivitySpec spec) =>
        _state.View.Members.Any(member => _core.GetRefusalReason(member, campaign.Owner, spec) is null)
        || _core.Sites.Links.Any(
            link => _core.Sites.GetRefusalReason(link, campaign.Graph, campaign.Owner, spec) is null);

    private string NoteOf(CampaignRecord campaign, int index, long micros) =>
        AwaitedHolder(campaign, index, micros) is { } wait
            ? new Outage(OutageKind.Agent, wait.Holder.Text, true).Note(wait.UntilMicros, "it holds an earlier output")
            : campaign.NoteOf(index);

    private HolderWait? AwaitedHolder(CampaignRecord campaign, int index, long micros) =>
        campaign.Activities[index] is { State: ActivityState.Queued, DelayMillis: > 0 }
        && _state.Ledger.WaitOf(campaign, index) is { } wait && wait.UntilMicros > micros ? wait : null;

    private string? CauseOf(CampaignRecord campaign, int index, long micros)
    {
        string note = NoteOf(campaign, index, micros);
        if (note.Length > 0)
        {
            return note.Contains(LeaseNote.Prefix, StringComparison.Ordinal)
                ? campaign.Activities[index].Holder.Agent.Text : Outage.SubjectIn(note);
        }

        return _state.Ledger.Outages.Find(new ActivityId(campaign.Graph.Id, index)) is { } wait
            && wait.Outage.Kind != OutageKind.Permanent && campaign.Activities[index].State != ActivityState.Running
            && (wait.IsHeld || micros - campaign.Activities[index].ReadyMicros < LongTryMicros)
                ? wait.Outage.Subject : null;
    }

    private Stall Describe(CampaignRecord campaign, int index, string cause, long micros)
    {
        if (cause == NoAgent && campaign.Activities[index].State == ActivityState.Queued)
        {
            return DescribeUnplaced(campaign, index);
        }

        if (AwaitedHolder(campaign, index, micros) is { } wait)
        {
            return Create(campaign, index, cause, NoteOf(campaign, index, micros), RemedyFor(wait.Holder));
        }

        ActivityId id = new(campaign.Graph.Id, index);
        AgentId holder = campaign.Activities[index].Holder.Agent;
        string note = campaign.NoteOf(index).Split("; publishing ")[0];
        string reason = campaign.NoteOf(index).Length == 0 ? _state.Ledger.Outages.Find(id)!.Note
            : campaign.Activities[index].State.IsOpen() ? $"at {holder}: {note}" : note;
        string remedy = !note.Contains(LeaseNote.Prefix, StringComparison.Ordinal) ? RemedyFor(cause)
            : holder.IsSite ? "repair the link, or run 'swarm site unlink' if that site is gone for good"
            : _state.View.Find(holder) is null || _state.Ledger.IsSilent(holder) ? RemedyFor(holder)
            : $"see 'swarm worker list' at {holder}, and repair the worker's network";
        return Create(campaign, index, cause, reason, remedy);
    }

    private Stall DescribeUnplaced(CampaignRecord campaign, int index)
    {
        ActivitySpec spec = campaign.Spec(index);
        IEnumerable<string> refusals = _state.View.Members.Take(MaxNamed)
            .Select(member => $"{member.Agent}: {_core.GetRefusalReason(member, campaign.Owner, spec)}");
        IEnumerable<string> absent = _core.Departures.Select(gone => gone.Member)
            .Where(one => one.Capabilities.EndsMicros == 0 && one.Capabilities.CanRun(one.Agent, campaign.Owner, spec))
            .Take(MaxNamed).Select(one => one.Agent.Text).DefaultIfEmpty("an agent that can");
        return Create(
            campaign, index, NoAgent, $"{NoAgent} ({string.Join("; ", refusals)})",
            $"start {string.Join(" or ", absent)}, or cancel the work");
    }
}
