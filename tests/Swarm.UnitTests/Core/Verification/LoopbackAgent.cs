using Swarm.Agent.Peers;
using Swarm.Agent.Security.Signing;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Settings;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Model;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>An agent's production verifiers and core, without the loop or adapters.</summary>
internal sealed class LoopbackAgent : IDisposable
{
    internal LoopbackAgent(AgentId id, SwarmRules rules, int maxBatch, bool founds)
    {
        Id = id;
        Capabilities offer = new(["noop"], [], [], new Resources(2000, 1L << 30, 0), 1000);
        CoreSettings settings = new()
        {
            Capabilities = offer,
            PublicKey = Key.PublicKey,
            Rules = rules,
            MaxBatch = maxBatch,
            Endpoint = $"{id}:1",
            MayFound = founds,
        };
        Core = new AgentCore(settings, id, BitConverter.ToUInt64(Digest.Of([(byte)id.Text[^1]]).ToArray()));
        EntryVerifier = new LogEntryVerifier(Verifier);
        Filter = new PeerMessageFilter(Verifier, Inputs.Enqueue, (from, why, _) => Rejections.Add($"{from}: {why}"));
        Signer = new VoteSigner(Key, Verifier, Filter.Count);
        Inputs.Enqueue(new AgentInput.CaughtUp());
    }

    internal AgentId Id { get; }

    internal AgentKey Key { get; } = AgentKey.New();

    internal CachingVerifier Verifier { get; } = new();

    internal AgentCore Core { get; }

    internal LogEntryVerifier EntryVerifier { get; }

    internal PeerMessageFilter Filter { get; }

    internal VoteSigner Signer { get; }

    internal Queue<AgentInput> Inputs { get; } = new();

    internal Outbox Outbox { get; } = new();

    internal List<string> Rejections { get; } = [];

    /// <summary>Verifies and queues the next entry, as the agent's log reader does.</summary>
    internal void Read(AgentInput.LogEntryRead entry)
    {
        AgentInput.LogEntryRead good = EntryVerifier.Check(entry);
        Filter.SetKeys(EntryVerifier.Keys);
        Inputs.Enqueue(good);
    }

    public void Dispose() => Key.Dispose();
}
