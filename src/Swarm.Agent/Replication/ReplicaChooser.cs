using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>Chooses the standby and the first replicas among the trusted members, in the order given.</summary>
internal sealed class ReplicaChooser(TimeProvider time)
{
    private const int MaxCandidates = 16;
    private const int MaxProblemLength = 480;

    // An attempt may pause the log. Other agents, or restarted ones, are tried at once.
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromHours(1);

    private readonly Dictionary<(ulong, ulong), long> _triedAt = [];

    /// <summary>The next plan.</summary>
    /// <param name="own">The planner.</param>
    /// <param name="trusted">The other members that have proven an issuer grant.</param>
    /// <param name="standby">The standby so far. It stays while it is away, unless another can take over.</param>
    /// <param name="hasFailed">Whether the latest attempt failed.</param>
    internal ReplicaPlan Choose(
        ReplicaCandidate own, IEnumerable<ReplicaCandidate> trusted, Replica? standby, bool hasFailed)
    {
        ReplicaCandidate[] others = [.. trusted.OrderBy(one => one.Reply.Problem.Length > 0).Take(MaxCandidates)];
        ReplicaCandidate[][] trios =
            [.. others.SelectMany((one, i) => others.Skip(i + 1).Select(next => new[] { own, one, next }))];
        ReplicaCandidate[][] suitable = [.. trios.Where(trio => GetProblem(trio) is null)];
        ReplicaPlan plan = new()
        {
            Host = own.Host,
            Standby = others.MinBy(one => (one.Reply.Problem.Length > 0, one.Name != standby?.Agent))?.Host ?? standby,
            Trusted = { others.Select(one => one.Name) },
            Problem = suitable.Length > 0 ? "" : Printable.Of(GetProblem([own, .. others]) ?? "", MaxProblemLength),
        };
        foreach ((ulong, ulong) pair in _triedAt.Keys.Where(
            pair => !hasFailed || time.GetElapsedTime(_triedAt[pair]) >= s_retryAfter).ToArray())
        {
            _triedAt.Remove(pair);
        }

        ReplicaCandidate[]? chosen = Array.Find(
            suitable, trio => _triedAt.TryAdd((trio[1].Incarnation, trio[2].Incarnation), time.GetTimestamp()));
        plan.Chosen.AddRange(chosen?.Select(one => one.Name) ?? []);
        return plan;
    }

    // Links that are still opening look like a firewall, and they only matter once there are three hosts.
    private static string? GetProblem(ReplicaCandidate[] agents) =>
        agents.Where(one => one.Reply.Problem.Length > 0).Select(one => $"{one.Name}: {one.Reply.Problem}")
            .Concat(
                from one in agents
                from other in agents
                where agents.Length > 2 && one.Reply.Indirect.Contains(other.Name)
                select $"{one.Name} and {other.Name} cannot dial each other: open their ports, or add a host")
            .FirstOrDefault();
}
