using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Runs;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Sites;

/// <summary>
/// At a gateway, chooses the ready activities that go to its sites. At any member, takes back the work of a site that
/// stays unreachable.
/// </summary>
/// <param name="settings">This agent's settings.</param>
/// <param name="state">The replicated state.</param>
/// <param name="costs">The estimates.</param>
/// <param name="authorizer">Tells which members would run an activity.</param>
/// <param name="appends">The appends in flight.</param>
/// <param name="wantSize">Asks for the size of a path at an agent, and tells whether the answer is on its way.</param>
internal sealed class DelegationPlanner(
    CoreSettings settings,
    ReplicatedState state,
    SiteCosts costs,
    WorkAuthorizer authorizer,
    AppendTracker appends,
    Func<DataRef.At, Instant, bool> wantSize)
{
    private const long IntervalMicros = 50_000;
    private const long LeaseCheckMicros = 1_000_000;
    private const int MaxScanned = 1 << 17;
    private const int MaxEstimates = 1 << 16;
    private const int MaxAttempts = 512;

    // A pause after each pass keeps a long queue from occupying the event loop.
    private const long MicrosPerScanned = 20;

    // What is assumed for the queue of a batch system, and for that of a site without a free core.
    private const long QueueMicros = 60_000_000;

    // After a restart, a connection gets its chance before work is taken back.
    private const long StartMicros = 10_000_000;

    private Instant _next;
    private Instant _nextLeaseCheck;
    private Instant? _started;

    internal void Work(MemberKey self, Instant now, Outbox outbox)
    {
        _started ??= now;
        if (state.Sites.IsEmpty || now < _next)
        {
            return;
        }

        _next = now.Plus(IntervalMicros);
        long brokerMicros = state.Clock.EstimateMicros(now);
        long turnMicros = state.View.IndexOf(self.Agent) * settings.AppendRankMicros;
        bool checksLeases = now >= _nextLeaseCheck;
        _nextLeaseCheck = checksLeases ? now.Plus(LeaseCheckMicros) : _nextLeaseCheck;
        foreach (SiteLink link in state.Sites.Links.Where(link => checksLeases || link.State != LinkState.Reclaimed))
        {
            if (state.Sites.IsReclaimDue(link, brokerMicros - turnMicros) && now.Since(_started.Value) >= StartMicros)
            {
                appends.TryAppend(KeyOf(link), new LogEntry.SiteReported(link.Site, SiteEvent.Reclaimed), now, outbox);
            }
        }

        if (state.Ledger.Ready.Count > 0 && state.Sites.Links.Any(link => link.IsServedBy(self))
            && !state.Sites.Links.Any(link => appends.IsInFlight(KeyOf(link), now)))
        {
            foreach (Target target in Plan(now, brokerMicros))
            {
                if (target.Attempts.Count > 0 && target.Link.IsServedBy(self))
                {
                    LogEntry entry = new LogEntry.Delegated(target.Link.Site, target.Attempts);
                    appends.TryAppend(KeyOf(target.Link), entry, now, outbox);
                }
            }
        }
    }

    private static AppendKey KeyOf(SiteLink link) => new(AppendPurpose.Delegation, About: link.Holder.Agent);

    // Every gateway plans for all sites, so that two do not both expect to get the same activity.
    private Target[] Plan(Instant now, long brokerMicros)
    {
        Target[] targets =
        [
            .. state.Sites.Links.Where(link => link.State == LinkState.Connected).Select(link => new Target(link)
            {
                FreeMilliCores = costs.FreeMilliCores(link),
                QuotaMilliCores = link.Offer.QuotaMilliCores - state.Ledger.HeldMilliCores(link.Holder.Agent),
            }),
        ];
        Dictionary<AgentId, LaneSchedule> lanes = [];
        Dictionary<(CampaignRecord, int, Placement, Resources), Member[]?> takers = [];
        ReadyScan scan = state.Ledger.Ready.ScanAll();
        (int scanned, long estimates) = (0, 0);
        foreach (ReadyActivity ready in scan.Activities.Take(MaxScanned).TakeWhile(_ => targets.Any(HasRoom)))
        {
            scanned++;
            (CampaignRecord campaign, int index) = (state.Ledger.Find(ready.Campaign)!, ready.Index);
            ActivitySpec spec = campaign.Spec(index);
            var kind = (campaign, campaign.Graph.Kind(index), spec.Placement, spec.Resources);
            if (!takers.TryGetValue(kind, out Member[]? members))
            {
                takers[kind] = members = TakersOf(campaign, spec);
            }

            // Work that can run here needs a free core elsewhere, and only the first of it is compared.
            if ((members is not null && (estimates > MaxEstimates || !targets.Any(one => one.FreeMilliCores > 0)))
                || campaign.Owner.VerificationError is not null
                || campaign.Activities[index].RemainingBackoffMicros(brokerMicros) > 0
                || costs.AwaitedBy(campaign, index) is not null)
            {
                continue;
            }

            estimates += 16 + (members?.Length ?? 0);
            (LaneSchedule? lane, long run, long here) = Earliest(members, lanes, campaign, index, brokerMicros);
            bool isPending = members is not null && spec.Inputs.Aggregate(
                false,
                (any, input) => (input.Ref is DataRef.At { Place.Site: null } at && wantSize(at, now)) || any);
            if (!isPending && Choose(targets, campaign, index, members is not null, here) is { } target)
            {
                target.Attempts.Add((ready.Activity, campaign.Activities[index].Attempt));
                target.FreeMilliCores -= spec.Resources.MilliCores;
                target.QuotaMilliCores -= spec.Resources.MilliCores;
            }
            else
            {
                lane?.Take(spec.Resources.MilliCores, run);
            }

            scan.Charge(campaign, index);
        }

        _next = _next.Plus((scanned + estimates) * MicrosPerScanned);
        return targets;
    }

    private static bool HasRoom(Target target) => target.QuotaMilliCores > 0 && target.Attempts.Count < MaxAttempts;

    // The members that would run an activity; null if nothing here would.
    private Member[]? TakersOf(CampaignRecord campaign, ActivitySpec spec)
    {
        Member[] members =
            [.. state.View.Members.Where(one => authorizer.GetRefusalReason(one, campaign.Owner, spec) is null)];
        return members.Length > 0 ? members : null;
    }

    private (LaneSchedule? Lane, long RunMicros, long FinishMicros) Earliest(
        Member[]? members, Dictionary<AgentId, LaneSchedule> lanes, CampaignRecord campaign, int index, long micros)
    {
        long fetch = members is null ? 0 : costs.FetchMicros(campaign, index);
        (LaneSchedule? Lane, long RunMicros, long FinishMicros) best = (null, 0, members is []
            ? QueueMicros + fetch + state.History.ExpectedMicros(campaign.Graph, index, 1000) : long.MaxValue);
        foreach (Member member in members ?? [])
        {
            if (!lanes.TryGetValue(member.Agent, out LaneSchedule? lane))
            {
                lanes[member.Agent] = lane = state.Performance.LanesOf(member, micros);
            }

            long run = fetch + state.History.ExpectedMicros(campaign.Graph, index, state.Performance.SpeedOf(member));
            long finish = lane.WaitMicros(campaign.Spec(index).Resources.MilliCores) + run;
            best = finish < best.FinishMicros ? (lane, run, finish) : best;
        }

        return best;
    }

    // What cannot run here also goes to a busy site, and waits in its queue.
    private Target? Choose(Target[] targets, CampaignRecord campaign, int index, bool isOptional, long hereMicros)
    {
        int needs = campaign.Spec(index).Resources.MilliCores;
        (Target? Target, long Micros) best = (null, hereMicros);
        foreach (Target target in targets.Where(one => HasRoom(one) && one.QuotaMilliCores >= needs))
        {
            bool isFree = target.FreeMilliCores >= needs;
            long penalty = (isFree ? 0 : QueueMicros)
                + (campaign.HasFailedAt(index, target.Link.Holder.Agent) ? 2 * QueueMicros : 0);
            if ((isFree || !isOptional)
                && costs.FinishMicros(target.Link, campaign, index, isOptional) + penalty is { } micros
                && micros < best.Micros)
            {
                best = (target, micros);
            }
        }

        return best.Target;
    }

    /// <summary>A connected site, and what one pass gives it.</summary>
    private sealed class Target(SiteLink link)
    {
        internal SiteLink Link => link;

        internal long FreeMilliCores { get; set; }

        internal long QuotaMilliCores { get; set; }

        internal List<(ActivityId Activity, Attempt Attempt)> Attempts { get; } = [];
    }
}
