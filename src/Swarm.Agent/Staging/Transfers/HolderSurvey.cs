using Swarm.Agent.Runtime;
using Swarm.Core.Views;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>Asks other members which blobs they hold. One that fails to answer is not asked again.</summary>
internal sealed class HolderSurvey(IEnumerable<Member> members, IBlobSource peers)
{
    /// <summary>The most digests in one request.</summary>
    internal const int MaxBatchSize = 1024;

    private const int MaxParallelism = 32;

    private readonly Dictionary<AgentId, Member> _answering = members.ToDictionary(member => member.Agent);
    private readonly Dictionary<Digest, SortedSet<AgentId>> _holders = [];
    private readonly HashSet<Digest> _asked = [];
    private readonly Lock _gate = new();

    /// <summary>Whether there is nobody to ask.</summary>
    internal bool IsEmpty => _answering.Count == 0;

    /// <summary>Whether a member has answered every request.</summary>
    internal bool Answers(AgentId agent) => _answering.ContainsKey(agent);

    /// <summary>Whether a holder of a blob was found.</summary>
    internal bool IsHeld(Digest digest) => _holders.ContainsKey(digest);

    /// <summary>The holders of a blob that were found.</summary>
    internal IEnumerable<AgentId> HoldersOf(Digest digest) => _holders.GetValueOrDefault(digest) ?? [];

    /// <summary>Asks the likely holders for some blobs, and then all others for those that are still missing.</summary>
    /// <param name="digests">The blobs.</param>
    /// <param name="likely">The agents to ask first.</param>
    /// <param name="isHere">Whether this agent has a blob, so that it is not missing.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    internal async Task FindAsync(
        IEnumerable<Digest> digests,
        IReadOnlySet<AgentId> likely,
        Func<Digest, bool> isHere,
        CancellationToken cancellationToken)
    {
        Digest[] open = [.. digests.Where(_asked.Add)];
        await AskAsync(likely.Contains, open, cancellationToken);
        await AskAsync(
            agent => !likely.Contains(agent), [.. open.Where(one => !IsHeld(one) && !isHere(one))], cancellationToken);
    }

    private Task AskAsync(Func<AgentId, bool> isAsked, Digest[] digests, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            _answering.Values.Where(member => digests.Length > 0 && isAsked(member.Agent)).ToArray(),
            new ParallelOptions { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = cancellationToken },
            (member, token) => AskAsync(member, digests, token));

    private async ValueTask AskAsync(Member member, Digest[] digests, CancellationToken cancellationToken)
    {
        try
        {
            foreach (Digest[] batch in digests.Chunk(MaxBatchSize))
            {
                IReadOnlyList<bool> held =
                    await peers.HoldsAsync(member.Agent, member.Endpoint, batch, cancellationToken);
                lock (_gate)
                {
                    foreach ((Digest digest, _) in batch.Zip(held).Where(answer => answer.Second))
                    {
                        _holders.TryAdd(digest, []);
                        _holders[digest].Add(member.Agent);
                    }
                }
            }
        }
        catch (SwarmException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            lock (_gate)
            {
                _answering.Remove(member.Agent);
            }
        }
    }
}
