using System.Collections.Concurrent;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Protocol;
using static Swarm.Protocol.HealthFindings;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Health;

/// <summary>Asks other members for their own findings and paths. One that gives none is a finding itself.</summary>
internal sealed class HealthSurvey(PeerIdentity identity, GrpcPeerTransport peers, TimeProvider time)
{
    private const int CallsAtOnce = 16;
    private const int MaxFindings = 100;
    private const int MaxLength = 600;

    private static readonly TimeSpan s_callLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    internal async Task<(V1.SwarmHealthReply Reply, AgentId[] Draining)> RunAsync(
        IEnumerable<V1.AgentEntry> members, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        ConcurrentQueue<V1.HealthFinding[]> answers = [];
        ConcurrentQueue<V1.WorkerGroupStatus> workers = [];
        ConcurrentQueue<AgentId> draining = [];
        ConcurrentQueue<IEnumerable<V1.LostSubmission>> lost = [];
        ConcurrentDictionary<string, V1.NetworkPaths> paths = [];
        ConcurrentDictionary<string, TimeSpan> clocks = new() { [identity.Self.Text] = TimeSpan.Zero };
        await Parallel.ForEachAsync(
            members,
            new ParallelOptions { MaxDegreeOfParallelism = CallsAtOnce, CancellationToken = cancellationToken },
            async (member, token) => answers.Enqueue(time.GetElapsedTime(began) < s_limit
                ? await AskAsync(member, workers, draining, lost, paths, clocks, token)
                : [Unchecked(member.Agent, "others took too long")]));
        V1.SwarmHealthReply all = new()
        {
            Findings = { answers.SelectMany(found => found), ClockCheck.Of(clocks) },
            Workers = { workers },
            Lost = { lost.SelectMany(found => found) },
            Network = PathReports.Merge([.. paths.Values]),
        };
        return (all, [.. draining]);
    }

    private static V1.HealthFinding Unchecked(string name, string why) =>
        Problem(Member, name, $"{name} was not checked: {why}", $"run 'swarm agent status {name}' on its host");

    private async Task<V1.HealthFinding[]> AskAsync(
        V1.AgentEntry member,
        ConcurrentQueue<V1.WorkerGroupStatus> workers,
        ConcurrentQueue<AgentId> draining,
        ConcurrentQueue<IEnumerable<V1.LostSubmission>> lost,
        ConcurrentDictionary<string, V1.NetworkPaths> paths,
        ConcurrentDictionary<string, TimeSpan> clocks,
        CancellationToken cancellationToken)
    {
        string name = member.Agent;
        using CancellationTokenSource late = new(s_callLimit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            DateTimeOffset sent = time.GetUtcNow();
            V1.SwarmHealthReply reply = await peers.HealthAsync(AgentId.Parse(name), member.Endpoint, either.Token);
            if (ClockOffset.Of(reply.NowMicros, sent, time.GetUtcNow()) is { } ahead)
            {
                clocks[name] = ahead;
            }

            foreach (V1.WorkerGroupStatus group in reply.Workers.Take(MaxFindings)
                .Where(one => double.IsFinite(one.UsedCoreHours + one.IdleCoreHours + one.LostCoreHours)))
            {
                (group.Agent, group.Group) = (name, Printable.Of(group.Group));
                workers.Enqueue(group);
            }

            lost.Enqueue(reply.Lost);
            paths[name] = PathReports.Validate(name, reply.Network);
            if (reply.IsDraining)
            {
                draining.Enqueue(AgentId.Parse(name));
            }

            // A member speaks only for itself and its triggers.
            return
            [
                .. reply.Findings.Where(one => one.Check != Protocol.HealthFindings.Log).Take(MaxFindings)
                    .Select(one => Problem(
                        Printable.Of(one.Check),
                        one.Check == Trigger ? Printable.Of(one.Subject) : name,
                        Printable.Of(one.What, MaxLength),
                        Printable.Of(one.Remedy, MaxLength)).AsNote(one.IsNote)),
            ];
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            return [Unchecked(name, late.IsCancellationRequested ? "it did not answer in time" : failure.Message)];
        }
    }
}
