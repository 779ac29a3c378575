using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Triggers;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
using Swarm.Protocol;
using static Swarm.Protocol.HealthFindings;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Health;

/// <summary>Checks members, copies, work, triggers and linked sites, as their own commands show them.</summary>
internal static class StateChecks
{
    private const int MaxCauses = 20;
    private const int MaxLength = 600;

    internal static V1.HealthFinding? Of(
        V1.AgentEntry agent, bool isConnected, bool asksToJoin = false, bool wasRevoked = false) =>
        (agent.Agent, agent.State) switch
        {
            (var name, "lost") when asksToJoin && isConnected => Problem(
                Member,
                name,
                $"{name} has asked to join through the log, but does not answer at {agent.Endpoint} or on any path",
                $"run 'swarm status' on its host; if it is gone for good, run 'swarm agent evict {name}'"),
            (var name, "suspected" or "lost") when wasRevoked && isConnected => Problem(
                Member,
                name,
                $"{name} does not answer at {agent.Endpoint}, and a certificate of it was revoked",
                $"run 'swarm agent evict {name}' to move its work now; if it has enrolled again, start it instead"),
            (var name, "suspected" or "lost") => Problem(
                Member,
                name,
                $"{name} does not answer at {agent.Endpoint}",
                isConnected
                    ? $"start it or repair its network; if it was reinstalled, invite it again under its name; if it "
                        + $"is gone for good, run 'swarm agent evict {name}'"
                    : $"this host may be the one that is cut off: check its network, and then whether {name} runs"),
            (var name, "barred") => Problem(
                Member,
                name,
                $"{name} is barred: it {agent.Why}",
                $"examine its host, then run 'swarm agent pardon {name}' or 'swarm agent evict {name}'"),
            _ => null,
        };

    /// <summary>The problem of an agent that does not work under the rules of its swarm's log.</summary>
    internal static V1.HealthFinding OfOutdated(CoreQueries queries, AgentId self) => HealthFindings.Problem(
        HealthFindings.Member,
        self.Text,
        $"{self} waits for the upgrade of the log, whose protocol {queries.Protocol} is older than 0.5.0",
        "stop or upgrade the agents of that release");

    /// <summary>The advice for a swarm in which all results have one copy.</summary>
    internal static V1.HealthFinding? OfCopies(CoreQueries queries)
    {
        const string What = "results have one copy, and are lost with the disk of their host";
        string add = LostResultFinder.EverSeen(queries).FirstOrDefault(one => one.Capabilities.EndsMicros == 0
                && queries.View.Find(one.Agent) is null && queries.GetEvictionReason(one.Agent) is null) is { } absent
            ? $"start {absent.Agent} again" : "add a second host with 'swarm invite NEW'";
        bool isAlone = queries.View.Members.Count < 2;
        string? remedy = (queries.Copies, isAlone) switch
        {
            (1, false) => $"run 'swarm data copies {ActivitySpec.UsualCopies}'",
            (1, true) => $"run 'swarm data copies {ActivitySpec.UsualCopies}', and {add}",
            (ActivitySpec.UsualCopies, true) =>
                $"{add}; 'swarm data copies' is {queries.Copies}, so it then gets a copy of each if it has room",
            _ => null,
        };
        return remedy is null ? null : Problem(Protocol.HealthFindings.Copies, "", What, remedy).AsNote();
    }

    internal static V1.HealthFinding? Of(V1.SiteEntry site) => site.State switch
    {
        "invited" => null,
        "connected" => site.Note.Length == 0 ? null
            : Problem(Site, site.Name, $"site '{site.Name}' is linked", site.Note).AsNote(),
        "unlinked" => Problem(Site, site.Name, $"site '{site.Name}' is unlinked", site.Note),
        _ => Problem(
            Site,
            site.Name,
            $"site '{site.Name}' is unreachable{(site.Note.Length > 0 ? $" ({site.Note})" : "")}",
            $"check its agents and the addresses in 'swarm site list', or run 'swarm site unlink {site.Name}'"),
    };

    /// <summary>Checks that a trigger can fire, and will for some time.</summary>
    /// <param name="trigger">The trigger.</param>
    /// <param name="obstacle">Why it cannot fire whatever its limits, or null.</param>
    /// <param name="now">The time.</param>
    internal static V1.HealthFinding? Of(TriggerRecord trigger, string? obstacle, DateTimeOffset now)
    {
        string name = trigger.Terms.Name;
        DateTimeOffset end = TimeOf(trigger.Terms.ExpiresMicros);
        return obstacle is not null && !trigger.IsPaused && now < end ? Problem(
                Trigger,
                name,
                $"trigger '{name}' cannot fire: {obstacle}",
                $"correct that, or run 'swarm trigger remove {name}'")
            : IsNear(TimeOf(trigger.AddedMicros), end, now) ? Problem(
                Trigger,
                name,
                $"trigger '{name}' of {trigger.Owner.Name} {DescribeExpiry(end, now)}",
                $"run 'swarm trigger update {name} FILE --expires TIME' or 'swarm trigger remove {name}'")
                .AsNote(trigger.IsPaused)
            : null;
    }

    /// <summary>A circle of triggers, which is only a note while it is not known to turn.</summary>
    internal static V1.HealthFinding Of(TriggerCircles.Circle circle) =>
        Problem(Trigger, circle.Trigger.Terms.Name, circle.What, circle.Remedy).AsNote(!circle.IsTurning);

    /// <summary>One finding for each owner and cause of stalled work.</summary>
    internal static IEnumerable<V1.HealthFinding> OfStalls(IEnumerable<(string Owner, Stall Stall)> stalls) =>
        from owner in stalls.GroupBy(one => one.Owner, one => one.Stall)
        from same in owner.GroupBy(stall => stall.Cause).Take(MaxCauses)
        let first = same.Aggregate(Stall.Merge)
        let more = first.Count > 1 ? $" and {first.Count - 1} more" : ""
        let activity = first.Name.Length > 0 ? $"'{Printable.Of(first.Name, 60)}' of " : ""
        let finding = Problem(
            Work,
            owner.Key,
            $"{activity}{Printable.Of(first.CampaignName, 60)} ({first.First.Campaign})"
            + $"{more}: {Printable.Of(first.Reason, MaxLength)}",
            Printable.Of(first.Remedy, MaxLength))
        select new V1.HealthFinding(finding) { CampaignId = first.First.Campaign.Text };

    /// <summary>A note for each service that is running.</summary>
    internal static V1.HealthFinding[] Of(ServiceQueries services) =>
    [
        .. from one in services.Running
           let remedy = $"it ends with its campaign: 'swarm campaign show {one.Activity.Campaign}'"
           select new V1.HealthFinding(Problem(Service, $"{one.Activity}", one.Text, remedy).AsNote())
           {
               CampaignId = one.Activity.Campaign.Text,
           },
    ];

    /// <summary>A note for each instrument that a campaign has.</summary>
    internal static V1.HealthFinding[] Of(InstrumentQueries instruments) =>
    [
        .. from one in instruments.Taken
           let remedy = $"to take it back, run 'swarm campaign cancel {one.Holder}'"
           select Problem(Instrument, one.Name, one.Text, remedy).AsNote(),
    ];

    private static DateTimeOffset TimeOf(long micros) =>
        DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(micros / 1_000_000, 0, uint.MaxValue));
}
