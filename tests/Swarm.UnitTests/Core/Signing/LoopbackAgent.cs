using Swarm.Agent.Peers;
using Swarm.Agent.Security.Signing;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Settings;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Model;

namespace Swarm.UnitTests.Core.Signing;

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
        EntryGate = new LogEntryVerifier(Book);
        Gate = new PeerMessageFilter(Book, Inputs.Enqueue, (from, why, _) => Complaints.Add($"{from}: {why}"));
        Signer = new VoteSigner(Key, Book, Gate.Count);
        Inputs.Enqueue(new AgentInput.CaughtUp());
    }

    internal AgentId Id { get; }

    internal AgentKey Key { get; } = AgentKey.New();

    internal CachingVerifier Book { get; } = new();

    internal AgentCore Core { get; }

    internal LogEntryVerifier EntryGate { get; }

    internal PeerMessageFilter Gate { get; }

    internal VoteSigner Signer { get; }

    internal Queue<AgentInput> Inputs { get; } = new();

    internal Outbox Outbox { get; } = new();

    internal List<string> Complaints { get; } = [];

    /// <summary>Verifies and queues the next entry, as the agent's log reader does.</summary>
    internal void Read(AgentInput.LogEntryRead entry)
    {
        AgentInput.LogEntryRead good = EntryGate.Check(entry);
        Gate.SetKeys(EntryGate.Keys);
        Inputs.Enqueue(good);
    }

    public void Dispose() => Key.Dispose();
}
