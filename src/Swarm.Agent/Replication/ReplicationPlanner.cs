using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Core.Messages;
using Swarm.Protocol.V1;
using Member = Swarm.Core.Views.Member;

namespace Swarm.Agent.Replication;

/// <summary>
/// Carries out the standing order to replicate, on the host of the single broker: asks the members whether they are
/// trusted and suitable, and appends each new plan.
/// </summary>
internal sealed class ReplicationPlanner(
    PeerIdentity identity,
    ReplicaDirectory directory,
    LogHosting hosting,
    ReplicaOffers offers,
    GrpcPeerTransport peers,
    ICoreReader reader,
    LogWriter writer,
    TimeProvider time,
    ILogger<ReplicationPlanner> logger)
{
    private const int CallsAtOnce = 16;

    private static readonly TimeSpan s_minInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_maxInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_writeTimeout = TimeSpan.FromSeconds(20);

    private readonly ReplicaChooser _chooser = new(time);

    /// <summary>Runs until canceled. After a change of the members it asks at growing intervals.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        (Member[] known, long askedAt, TimeSpan pause) = ([], time.GetTimestamp(), default);
        while (true)
        {
            Task changed = directory.Changed;
            if (!directory.Current.IsPlannedBy(identity.Self.Text) || hosting.Standalone is not { } broker)
            {
                await changed.WaitAsync(cancellationToken);
                continue;
            }

            Member[] members = await reader.QueryAsync(
                (core, _) => core.IsWorking
                    ? core.Queries.View.Members.OrderBy(one => one.Key.Incarnation.Sequence).ToArray() : [],
                cancellationToken);
            pause = members.Select(one => one.Key).SequenceEqual(known.Select(one => one.Key)) ? pause : default;
            if (members.Length > 0 && time.GetElapsedTime(askedAt) >= pause && broker.Access is { } access)
            {
                await PlanAsync(members, new Uri(access.Url).Port, cancellationToken);
                (known, askedAt) = (members, time.GetTimestamp());
                pause = TimeSpan.FromTicks(Math.Clamp(2 * pause.Ticks, s_minInterval.Ticks, s_maxInterval.Ticks));
            }

            await Task.Delay(s_minInterval, time, cancellationToken);
        }
    }

    private async Task PlanAsync(Member[] members, int port, CancellationToken cancellationToken)
    {
        ReplicaCandidate own = CandidateOf(
            members.First(one => one.Agent == identity.Self),
            LocalCertificate.PinOf(identity.Credentials),
            port,
            await offers.DescribeCandidacyAsync(cancellationToken));
        List<ReplicaCandidate?> trusted = [];
        foreach (Member[] some in members.Where(one => one.Agent != identity.Self).Chunk(CallsAtOnce))
        {
            trusted.AddRange(await Task.WhenAll(some.Select(one => AskAsync(one, port, cancellationToken))));
        }

        ReplicaSet set = directory.Current;
        Replica? standby =
            set.Plan?.Standby is { } old && !identity.Credentials.Trust.Bundle.HasRevoked(old.Agent) ? old : null;
        ReplicaPlan plan = _chooser.Choose(
            own,
            trusted.OfType<ReplicaCandidate>().Where(one => ReplicaSets.IsWellFormed(one.Host)),
            standby,
            hasFailed: set.Change is not null);
        if (plan.Chosen.Count > 0)
        {
            Log.ReplicasChosen(logger, plan.Chosen);
        }

        if (!plan.Equals(set.Plan) && ReplicaSets.IsWellFormed(own.Host))
        {
            await writer.WriteAsync(
                new LogEntry.ReplicaReported(new ReplicaReport { Plan = plan }.ToByteArray()),
                s_writeTimeout,
                cancellationToken);
        }
    }

    // Null unless the member answers and is trusted.
    private async Task<ReplicaCandidate?> AskAsync(Member member, int port, CancellationToken cancellationToken)
    {
        try
        {
            CandidacyReply reply = await peers.CandidacyAsync(member.Agent, member.Endpoint, cancellationToken);
            string? pin = GrantProof.Verify(
                reply.GrantProof, member.Agent.Text, member.PublicKey.Fingerprint, identity.Credentials.Trust);
            return pin is null ? null : CandidateOf(member, pin, port, reply);
        }
        catch (Exception e) when (e is SwarmException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    private static ReplicaCandidate CandidateOf(Member member, string pin, int port, CandidacyReply reply) => new(
        new Replica
        {
            Agent = member.Agent.Text,
            Endpoint = member.Endpoint,
            ClientPort = port,
            RoutePort = port,
            KeyPin = pin,
        },
        member.Key.Incarnation.Sequence,
        reply);
}
