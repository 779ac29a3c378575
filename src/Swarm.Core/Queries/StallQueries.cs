using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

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
    /// <param name="now">The current time.</param>
    /// <param name="draining">The agents that are known to drain, which the log does not record.</param>
    public IEnumerable<(string Owner, Stall Stall)> All(Instant now, IReadOnlyList<AgentId> draining) =>
        from campaign in _state.Ledger.Campaigns
        where !campaign.IsFinal
        from stall in Find(campaign, _core.EstimateBrokerMicros(now), draining)
        select (campaign.Owner.Name, stall);

    /// <summary>The stalls of a campaign. If it has none but runs nothing, why its first activity is queued.</summary>
    public IReadOnlyList<Stall> Of(CampaignId id, Instant now, IReadOnlyList<AgentId> draining)
    {
        if (_state.Ledger.Find(id) is not { IsFinal: false } campaign)
        {
            return [];
        }

        long micros = _core.EstimateBrokerMicros(now);
        Stall[] stalls = Find(campaign, micros, draining);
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

    private Stall[] Find(CampaignRecord campaign, long micros, IReadOnlyList<AgentId> draining)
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
                    last = (needs, runnable.TryGetValue(needs, out bool can) ? can : CanRun(campaign, spec, draining));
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
            .. found.Take(MaxPerCampaign).Select(
                one => Describe(campaign, one.Value.First, one.Key, micros, draining) with { Count = one.Value.Count }),
        ];
    }

    // The remedy is for a member that is able, but starts nothing until somebody acts. Allocations come by themselves.
    private (string Reason, string? Remedy)? RefusalOf(
        Member member, CampaignOwner owner, ActivitySpec spec, IReadOnlyList<AgentId> draining)
    {
        if (_core.GetRefusalReason(member, owner, spec) is { } reason)
        {
            return (reason, null);
        }

        if (draining.Contains(member.Agent))
        {
            return ("it is draining", $"run 'swarm agent drain {member.Agent} --resume'");
        }

        return member.Capabilities is { Pilots: null, Workers: { IsExclusive: true, Total.MilliCores: 0 } workers }
            && WorkerShape.IsProgram(spec)
            && !workers.Shapes.Any(shape => shape.LifetimeMicros > 0 && shape.CanRun(owner, spec))
                ? ("no worker is connected", $"add a worker to {member.Agent} with 'swarm worker start'") : null;
    }

    private bool CanRun(CampaignRecord campaign, ActivitySpec spec, IReadOnlyList<AgentId> draining) =>
        _state.View.Members.Any(member => RefusalOf(member, campaign.Owner, spec, draining) is null)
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

    private Stall Describe(
        CampaignRecord campaign, int index, string cause, long micros, IReadOnlyList<AgentId> draining)
    {
        if (cause == NoAgent && campaign.Activities[index].State == ActivityState.Queued)
        {
            return DescribeUnplaced(campaign, index, draining);
        }

        if (AwaitedHolder(campaign, index, micros) is { } wait)
        {
            return Create(campaign, index, cause, NoteOf(campaign, index, micros), RemedyFor(wait.Holder));
        }

        ActivityId id = new(campaign.Graph.Id, index);
        AgentId holder = campaign.Activities[index].Holder.Agent;
        string note = campaign.NoteOf(index).Split("; publishing ")[0];
        bool isLease = note.Contains(LeaseNote.Prefix, StringComparison.Ordinal);
        if (isLease && _state.View.Find(holder) is not null && !_state.Ledger.IsSilent(holder))
        {
            string worker = LeaseNote.Reported(note).Split(' ', ',') is ["worker", var name, ..] ? name : "NAME";
            return Create(
                campaign, index, cause, $"at a worker of {holder}: {note}",
                $"repair the worker's network; if it is gone for good, run 'swarm worker revoke {worker}' at {holder}");
        }

        string reason = campaign.NoteOf(index).Length == 0 ? _state.Ledger.Outages.Find(id)!.Note
            : campaign.Activities[index].State.IsOpen() ? $"at {holder}: {note}" : note;
        string remedy = !isLease ? RemedyFor(cause)
            : holder.IsSite && LeaseNote.Reported(note) == note ? "ask that site's operator to bring the host back"
            : holder.IsSite ? "repair the link, or run 'swarm site unlink' if that site is gone for good"
            : _state.Ledger.IsRestarting(campaign.Activities[index].Holder)
                ? $"{holder} is being restarted; if it is not back in a minute, see its log" : RemedyFor(holder);
        return Create(campaign, index, cause, reason, remedy);
    }

    private Stall DescribeUnplaced(CampaignRecord campaign, int index, IReadOnlyList<AgentId> draining)
    {
        ActivitySpec spec = campaign.Spec(index);
        (string Reason, string? Remedy)[] refusals =
        [
            .. from member in _state.View.Members
               let refusal = RefusalOf(member, campaign.Owner, spec, draining)
               orderby refusal?.Remedy is null
               select ($"{member.Agent}: {refusal?.Reason}", refusal?.Remedy),
        ];
        IEnumerable<string> absent = _core.Departures.Select(gone => gone.Member)
            .Where(one => one.Capabilities.EndsMicros == 0 && one.Capabilities.CanRun(one.Agent, campaign.Owner, spec))
            .Take(MaxNamed).Select(one => one.Agent.Text).DefaultIfEmpty("an agent that can");
        string remedy = refusals.FirstOrDefault().Remedy ?? $"start {string.Join(" or ", absent)}";
        string reasons = string.Join("; ", refusals.Take(MaxNamed).Select(one => one.Reason));
        return Create(campaign, index, remedy, $"{NoAgent} ({reasons})", $"{remedy}, or cancel the work");
    }
}
