using Google.Protobuf;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers.Contracts;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>
/// The rules by which log entries change the <see cref="ReplicaSet"/>. They are pure, so all agents agree on the
/// replicas. The core skips these entries.
/// </summary>
internal static class ReplicaSets
{
    private const int MaxFormer = 64;
    private const int MaxRetired = 16;
    private const int MaxOfferBytes = 32 << 10;
    private const int MaxProblemLength = 600;
    private const int PinLength = 64;

    /// <summary>The change in progress once every new replica has made its offer; otherwise null.</summary>
    internal static ReplicaChange? Agreed(this ReplicaSet set) =>
        set.Change is { Problem: "" } change && change.Offers.Count == change.Agents.Count ? change : null;

    /// <summary>The servers that should run: those of an agreed change, and the replicas of the other agents.</summary>
    internal static IReadOnlyList<Replica> Servers(this ReplicaSet set)
    {
        IEnumerable<Replica> offers = set.Agreed()?.Offers ?? [];
        return
        [
            .. set.Replicas.Select(replica => offers.FirstOrDefault(offer => offer.Agent == replica.Agent) ?? replica)
                .Concat(offers).DistinctBy(replica => replica.Agent),
        ];
    }

    /// <summary>The agents that are believed about the log: its servers, a recovered one's host, a standby.</summary>
    internal static IEnumerable<Replica> Hosts(this ReplicaSet set) =>
        set.Servers().Concat([set.RecoveredHost(), set.Plan?.Standby]).OfType<Replica>();

    /// <summary>The servers that a recovery retires: those of the cluster, or a single broker with a standby.</summary>
    internal static IEnumerable<Replica> Recoverable(this ReplicaSet set) =>
        set.Servers().Append(set.Plan?.Host).OfType<Replica>();

    /// <summary>Whether this agent is to choose the first replicas now.</summary>
    internal static bool IsPlannedBy(this ReplicaSet set, string agent) =>
        set.Planner == agent && set.Replicas.Count == 0 && set.Change is not { Problem: "" };

    internal static bool HasReplica(this ReplicaSet set, string agent) =>
        set.Replicas.Any(replica => replica.Agent == agent);

    /// <summary>Whether an agent has a replica that the latest change leaves as it is.</summary>
    internal static bool Keeps(this ReplicaSet set, string agent) => set.Replicas.Any(replica => replica.Agent == agent
        && set.Change?.Offers.Any(offer => (offer.Agent, offer.SinceMicros) == (agent, replica.SinceMicros)) != false);

    /// <summary>The name by which the cluster knows a replica's server.</summary>
    internal static string ServerName(this Replica replica) =>
        replica.IsRebuilt ? ServerNames.OfRebuilt(replica.Agent, replica.SinceMicros) : replica.Agent;

    internal static string Host(this Replica replica) => HostPort.HostOf(replica.Endpoint);

    internal static string Url(this Replica replica) => $"tls://{replica.Host()}:{replica.ClientPort}";

    /// <summary>Why a request for these replicas is invalid in this state; null if it is valid.</summary>
    internal static string? GetRefusalReason(this ReplicaSet set, IReadOnlyList<string> agents) =>
        agents.Distinct().Count() != agents.Count ? "an agent is named twice"
        : agents.Count is not (3 or 5) ? $"a log has three or five replicas, not {agents.Count}"
        : set.Replicas.Count == 0 && set.Agreed() is not null
            ? "the log is being replicated already; 'swarm pool status' shows the progress"
        : set.Replicas.Count > 0
            && (agents.Count != set.Replicas.Count || agents.Count(set.HasReplica) < agents.Count - 1)
            ? $"the log is on {string.Join(", ", set.Replicas.Select(replica => replica.Agent))} already; change one "
                + "replica at a time with 'swarm pool replace OLD NEW'"
        : null;

    /// <summary>The state after an authenticated entry; the same object if the entry has no effect.</summary>
    internal static ReplicaSet Apply(this ReplicaSet set, AgentInput.LogEntryRead entry)
    {
        ReplicaSet? next = entry.BrokerMicros <= set.AsOfMicros ? null : entry.Event switch
        {
            LogEntry.ReplicasRequested requested => Apply(set, requested, entry.BrokerMicros),
            LogEntry.ReplicaReported reported => Parse(reported) switch
            {
                null => null,
                { Plan: { } plan } => Apply(set, plan, entry.Author.Text, entry.BrokerMicros),
                { HasRebuild: true } report => Rebuild(set, report, entry.Author.Text, entry.BrokerMicros),
                var report => Apply(set, report, entry.Author.Text),
            },
            _ => null,
        };
        next?.AsOfMicros = entry.BrokerMicros;
        return next ?? set;
    }

    /// <summary>The newer of two states, with the newest address of each server; the first if nothing is new.</summary>
    internal static ReplicaSet Merge(this ReplicaSet set, ReplicaSet other)
    {
        bool isNewer = (other.RecoveredMicros, other.AsOfMicros).CompareTo((set.RecoveredMicros, set.AsOfMicros)) > 0;
        return isNewer ? other.WithAddresses(set.Servers()) : set.WithAddresses(other.Servers());
    }

    /// <summary>The state with the addresses and grant requests that are newer; the same object if none is.</summary>
    internal static ReplicaSet WithAddresses(this ReplicaSet set, IReadOnlyList<Replica> servers)
    {
        ReplicaSet next = set.Clone();
        foreach (Replica known in next.Replicas.Concat(next.Change?.Offers ?? []))
        {
            if (servers.FirstOrDefault(one => (one.Agent, one.SinceMicros) == (known.Agent, known.SinceMicros))
                is { } moved && moved.Moves > known.Moves)
            {
                (known.Endpoint, known.ClientPort, known.RoutePort, known.Moves) =
                    (moved.Endpoint, moved.ClientPort, moved.RoutePort, moved.Moves);
                (known.DelegationRequest, known.DelegationProof) = (moved.DelegationRequest, moved.DelegationProof);
            }
        }

        return next.Equals(set) ? set : next;
    }

    /// <summary>The state in which one replica's copy is the single broker, and all replicas are retired.</summary>
    internal static ReplicaSet RecoveredBy(this ReplicaSet set, Replica survivor, long nowMicros)
    {
        long micros = Math.Max(nowMicros, set.AsOfMicros + 1);
        return new ReplicaSet
        {
            AsOfMicros = micros,
            OrderMicros = set.OrderMicros,
            Former = { set.Former.Union(set.Replicas.Select(replica => replica.Agent)).TakeLast(MaxFormer) },
            Planner = set.Planner.Length > 0 ? survivor.Agent : "",
            RecoveredMicros = micros,
            Survivor = WithoutRequest(survivor),
            Retired =
            {
                set.Recoverable().Concat(set.Retired).DistinctBy(server => server.Agent)
                    .Where(server => server.Agent != survivor.Agent).Take(MaxRetired).Select(WithoutRequest),
            },
        };
    }

    /// <summary>The agent that runs the single broker after a recovery; otherwise null.</summary>
    internal static Replica? RecoveredHost(this ReplicaSet set) => set.Replicas.Count == 0 ? set.Survivor : null;

    /// <summary>The content of a report; null if it is malformed.</summary>
    internal static ReplicaReport? Parse(LogEntry.ReplicaReported entry)
    {
        try
        {
            return entry.Report.Length > MaxOfferBytes ? null : ReplicaReport.Parser.ParseFrom(entry.Report.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>Whether a replica's fields are safe to put into a server's configuration and into paths.</summary>
    internal static bool IsWellFormed(Replica replica) =>
        AgentId.TryParse(replica.Agent, out _) && PeerAddress.IsValid(replica.Endpoint)
        && replica.Endpoint.All(c => char.IsAsciiLetterOrDigit(c) || ".:-_[]".Contains(c))
        && replica is { ClientPort: > 0 and <= ushort.MaxValue, RoutePort: > 0 and <= ushort.MaxValue }
        && replica.KeyPin.Length == PinLength && replica.KeyPin.All(char.IsAsciiHexDigitLower);

    // Every handshake carries a recovery, which needs no request for an issuer grant.
    private static Replica WithoutRequest(Replica replica) =>
        new(replica) { DelegationRequest = ByteString.Empty, DelegationProof = null };

    private static ReplicaSet? Apply(ReplicaSet set, LogEntry.ReplicasRequested requested, long micros)
    {
        string[] agents = [.. requested.Agents.Select(agent => agent.Text)];
        bool isStandingOrder = agents.Length == 1 && set.Replicas.Count == 0;
        if (requested.Requester is not { User.VerificationError: null } requester
            || !(requester == Requester.Local || requester.User.IsInGroup(Core.Authorisation.CampaignOwner.Operators))
            || (requester.AtMicros != 0 && requester.AtMicros <= set.OrderMicros)
            || (!isStandingOrder && set.GetRefusalReason(agents) is not null))
        {
            return null;
        }

        ReplicaSet next = set.Clone();
        next.OrderMicros = requester.AtMicros;
        if (isStandingOrder)
        {
            next.Planner = agents[0];
            return next;
        }

        next.Change = agents.All(set.HasReplica) ? null : new ReplicaChange
        {
            RequestMicros = micros,
            Agents = { agents },
            Offers = { set.Replicas.Where(replica => agents.Contains(replica.Agent)) },
        };
        return next;
    }

    // The planner is believed about who is trusted, as it is about everything in the log that it hosts.
    private static ReplicaSet? Apply(ReplicaSet set, ReplicaPlan plan, string author, long micros)
    {
        if (!set.IsPlannedBy(author) || plan.Host?.Agent != author || !IsWellFormed(plan.Host)
            || (plan.Standby is not null && !IsWellFormed(plan.Standby))
            || !plan.Chosen.Concat(plan.Trusted).All(name => AgentId.TryParse(name, out _))
            || (plan.Chosen.Count > 0 && set.GetRefusalReason(plan.Chosen) is not null))
        {
            return null;
        }

        ReplicaSet next = new(set) { Plan = plan.Clone() };
        next.Plan.Chosen.Clear();
        if (plan.Chosen.Count > 0)
        {
            next.Change = new ReplicaChange { RequestMicros = micros, Agents = { plan.Chosen } };
        }

        return next;
    }

    // Another replica is believed that the agent is trusted, as it is about everything in the log that it hosts.
    private static ReplicaSet? Rebuild(ReplicaSet set, ReplicaReport report, string author, long micros)
    {
        if (author == report.Rebuild || !set.HasReplica(author) || set.Change is { Problem: "" }
            || !set.Replicas.Any(one => (one.Agent, one.SinceMicros) == (report.Rebuild, report.RequestMicros)))
        {
            return null;
        }

        ReplicaSet next = set.Clone();
        next.Change = new ReplicaChange
        {
            RequestMicros = micros,
            Agents = { set.Replicas.Select(replica => replica.Agent) },
            Offers = { set.Replicas.Where(replica => replica.Agent != report.Rebuild) },
        };
        return next;
    }

    private static ReplicaSet? Apply(ReplicaSet set, ReplicaReport report, string author)
    {
        if (set.Change is not { Problem: "" } change || change.RequestMicros != report.RequestMicros
            || !change.Agents.Contains(author))
        {
            return null;
        }

        ReplicaSet next = set.Clone();
        switch (report.KindCase)
        {
            case ReplicaReport.KindOneofCase.Offer when report.Offer.Agent == author && IsWellFormed(report.Offer)
                && report.Offer.SinceMicros == change.RequestMicros && report.Offer.IsRebuilt == set.HasReplica(author)
                && change.Offers.All(offer => offer.Agent != author):
                next.Change.Offers.Add(report.Offer);
                return next;
            case ReplicaReport.KindOneofCase.Problem:
                next.Change.Problem = $"{author}: {Printable.Of(report.Problem, MaxProblemLength)}";
                return next;
            case ReplicaReport.KindOneofCase.Completed when set.Agreed() is not null:
                next.Former.Clear();
                next.Former.AddRange(set.Former.Concat(set.Replicas.Select(replica => replica.Agent))
                    .Except(change.Agents).TakeLast(MaxFormer));
                next.Replicas.Clear();
                next.Replicas.AddRange(change.Offers.OrderBy(offer => offer.Agent, StringComparer.Ordinal));
                (next.Change, next.Plan) = (null, null);
                return next;
            default:
                return null;
        }
    }
}
