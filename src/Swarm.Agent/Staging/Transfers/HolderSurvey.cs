using Swarm.Agent.Runtime;
using Swarm.Core.Views;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>Asks members which blobs they hold. One that fails to answer is not asked again.</summary>
/// <param name="self">This agent.</param>
/// <param name="holdsHere">Whether this agent holds a blob.</param>
/// <param name="others">The members to ask.</param>
/// <param name="peers">Their stores.</param>
internal sealed class HolderSurvey(
    AgentId self, Func<Digest, bool> holdsHere, IEnumerable<Member> others, IBlobSource peers)
{
    /// <summary>The most digests in one request.</summary>
    internal const int MaxBatchSize = 1024;

    private const int MaxParallelism = 32;

    private readonly Dictionary<AgentId, Member> _answering = others.ToDictionary(member => member.Agent);
    private readonly Dictionary<Digest, AgentId> _holders = [];
    private readonly HashSet<Digest> _asked = [];
    private readonly Lock _gate = new();

    /// <summary>Whether an agent has answered every request.</summary>
    internal bool Answers(AgentId agent) => agent == self || _answering.ContainsKey(agent);

    /// <summary>Whether a holder of a blob was found.</summary>
    internal bool IsHeld(Digest digest) => _holders.ContainsKey(digest);

    /// <summary>Looks for one holder of each blob: here, then at the likely agents, then at all others.</summary>
    internal async Task FindAsync(
        IEnumerable<Digest> digests, IReadOnlySet<AgentId> likely, CancellationToken cancellationToken)
    {
        Digest[] open = [.. digests.Where(_asked.Add)];
        foreach (Digest digest in open.Where(holdsHere))
        {
            _holders[digest] = self;
        }

        ParallelOptions bound = new() { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = cancellationToken };
        foreach (bool isLikely in (bool[])[true, false])
        {
            Digest[] wanted = [.. open.Where(digest => !IsHeld(digest))];
            Member[] asked =
                [.. _answering.Values.Where(member => wanted.Length > 0 && likely.Contains(member.Agent) == isLikely)];
            await Parallel.ForEachAsync(asked, bound, (member, token) => AskAsync(member, wanted, token));
        }
    }

    private async ValueTask AskAsync(Member member, Digest[] digests, CancellationToken cancellationToken)
    {
        try
        {
            foreach (Digest[] batch in digests.Chunk(MaxBatchSize))
            {
                IReadOnlyList<bool> held = await peers.HoldsAsync(member.Agent, member.Endpoint, batch, cancellationToken);
                lock (_gate)
                {
                    foreach ((Digest digest, _) in batch.Zip(held).Where(answer => answer.Second))
                    {
                        _holders.TryAdd(digest, member.Agent);
                    }
                }
            }
        }
        catch (SwarmException)
        {
            lock (_gate)
            {
                _answering.Remove(member.Agent);
            }
        }
    }
}
