using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Protocol;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>Log entries and campaigns for tests.</summary>
internal static class TestEntries
{
    /// <summary>A well-formed key that is never used for signing.</summary>
    public static PublicKey Key { get; } = new([4, .. new byte[64]]);

    /// <summary>An entry that carries a number.</summary>
    public static LogEntry Numbered(ulong number) => new LogEntry.Leaving(new Incarnation(number));

    /// <summary>The number that an entry carries.</summary>
    public static ulong NumberOf(AgentInput input) =>
        ((LogEntry.Leaving)((AgentInput.LogEntryRead)input).Event).Incarnation.Sequence;

    /// <summary>A campaign of some activities; long names make it large.</summary>
    public static CampaignDocument Campaign(string id, int activities)
    {
        ActivitySpec[] specs = [.. Enumerable.Range(0, activities).Select(i => new ActivitySpec
        {
            Name = $"activity-{i}",
            Plugin = "noop",
            Arguments = [new string('x', 200)],
        })];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), "test", specs, []);
        ReadOnlyMemory<byte> bytes = CampaignCodec.Encode(graph);
        return new CampaignDocument(bytes, Digest.Of(bytes.Span), graph)
        {
            Owner = new CampaignOwner("ann", ["lab"]) { Proof = new OwnerProof([new byte[] { 1 }], new byte[64]) },
        };
    }
}
