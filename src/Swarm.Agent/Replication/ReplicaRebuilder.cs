using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Identity;
using Swarm.Core.Messages;
using Swarm.Protocol.V1;
using Member = Swarm.Core.Views.Member;
using MemberKey = Swarm.Core.Primitives.MemberKey;

namespace Swarm.Agent.Replication;

/// <summary>
/// Runs at each replica, and asks every new process of the others whether it still has its store. If one has not, and
/// is trusted, this requests a new server for it.
/// </summary>
internal sealed class ReplicaRebuilder(
    PeerIdentity identity,
    ReplicaDirectory directory,
    LogHosting hosting,
    GrpcPeerTransport peers,
    ICoreReader reader,
    LogWriter writer,
    TimeProvider time,
    ILogger<ReplicaRebuilder> logger)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_writeTimeout = TimeSpan.FromSeconds(20);

    // A failed attempt is repeated for the next process, or when an operator's request has cleared the failure.
    private readonly Dictionary<string, (MemberKey Process, bool WasLost)> _asked = [];

    /// <summary>Runs until canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = directory.Changed;
            if (!directory.Current.HasReplica(identity.Self.Text))
            {
                await changed.WaitAsync(cancellationToken);
                continue;
            }

            Member[] members = await reader.QueryAsync(
                (core, _) => !core.IsWorking ? [] : core.Queries.View.Members
                    .Where(one => one.Agent != identity.Self && directory.Current.HasReplica(one.Agent.Text)).ToArray(),
                cancellationToken);
            foreach (Member member in members.Where(IsDue))
            {
                await AskAsync(member, cancellationToken);
            }

            await Task.Delay(s_interval, time, cancellationToken);
        }
    }

    private bool IsDue(Member member) => hosting.Replica is not null && directory.Current.Change is not { Problem: "" }
        && (!_asked.TryGetValue(member.Agent.Text, out (MemberKey Process, bool WasLost) last)
            || last.Process != member.Key || (last.WasLost && directory.Current.Change is null));

    private async Task AskAsync(Member member, CancellationToken cancellationToken)
    {
        string name = member.Agent.Text;
        try
        {
            CandidacyReply reply = await peers.CandidacyAsync(member.Agent, member.Endpoint, cancellationToken);
            Replica? lost = directory.Current.Replicas
                .FirstOrDefault(one => (one.Agent, one.SinceMicros) == (name, reply.LostMicros));
            bool isRebuilt = lost is not null && IsTrusted(member, reply);
            _asked[name] = (member.Key, isRebuilt);
            if (isRebuilt)
            {
                Log.ReplicationStep(logger, $"{name} has lost its copy of the log, and gets a new one");
                ReplicaReport report = new() { RequestMicros = reply.LostMicros, Rebuild = name };
                await writer.WriteAsync(
                    new LogEntry.ReplicaReported(report.ToByteArray()), s_writeTimeout, cancellationToken);
            }
            else if (lost is not null)
            {
                Log.ReplicationStepFailed(
                    logger,
                    $"{name} has lost its copy of the log, and is not trusted: stop it, and run 'swarm invite {name} "
                    + "--trusted'");
            }
        }
        catch (Exception e) when (e is SwarmException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The next turn asks again, unless the member has left the view by then.
        }
    }

    // With a CA the name alone does not do, because an ordinary invitation or token gives it too.
    private bool IsTrusted(Member member, CandidacyReply reply) =>
        identity.Credentials.Trust is var trust && (trust.Bundle.IsThrowaway
            || GrantProof.Verify(reply.GrantProof, member.Agent.Text, member.PublicKey.Fingerprint, trust) is not null);
}
