using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Simulation.ModelChecking;

/// <summary>A committee of four with one slot to decide and one batch per member.</summary>
internal sealed class CommitteeFixture
{
    /// <summary>The number of members; one may be Byzantine.</summary>
    internal const int Members = 4;

    internal CommitteeFixture(AgreementMode mode = AgreementMode.AllToAll)
    {
        Settings = new CoreSettings
        {
            Capabilities = new Capabilities(["noop"], [], [], new Resources(1000, 1L << 30, 0), 1000),
            PublicKey = FakeSignatures.KeyOf(AgentId.Parse("agent-0")),
            Endpoint = "e:1",
        };
        State = new ReplicatedState(Settings);
        FoundAndJoin(SwarmRules.Default with { Mode = mode });
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"),
            "c",
            [.. Enumerable.Range(0, Members).Select(i => new ActivitySpec { Name = $"a{i}", Plugin = "noop" })],
            []);
        Apply(new LogEntry.CampaignSubmitted(graph, default));
        Slot = State.NextSlot(0);
        Committee = State.CommitteeOf(0);
        Batches =
        [
            .. Enumerable.Range(0, Members).Select(i => new Batch(
                [new BatchItem(new ActivityId(graph.Id, i), Attempt.First, Committee.Members[0])])),
        ];
        Digests = [.. Batches.Select(batch => batch.DigestIn(State.Views.Swarm, Slot))];
    }

    internal CoreSettings Settings { get; }

    internal ReplicatedState State { get; }

    internal Slot Slot { get; }

    internal Committee Committee { get; }

    /// <summary>The batch that the member of each rank would propose.</summary>
    internal IReadOnlyList<Batch> Batches { get; }

    internal IReadOnlyList<Digest> Digests { get; }

    /// <summary>The member of a rank.</summary>
    internal MemberKey At(int rank) => Committee.Members[rank];

    /// <summary>The rank of an agent.</summary>
    internal int RankOf(AgentId agent) => Committee.Members.ToList().FindIndex(member => member.Agent == agent);

    private void FoundAndJoin(SwarmRules rules)
    {
        Capabilities offered = Settings.Capabilities;
        PublicKey key = Settings.PublicKey;

        // Without rotation, ranks are the committee's own and any member may propose any batch, which covers more.
        Apply(new LogEntry.Founded(Digest.Of([1]), rules, key, "e:1", offered)
        {
            Protocol = ProtocolVersion.CampaignControls,
        });
        for (byte i = 1; i < Members; i++)
        {
            Apply(new LogEntry.Joining(Digest.Of([1, i]), key, "e:1", offered), i);
        }

        MemberView view = MemberView.Of(2, State.Views.Roster.Candidates, []);
        ViewVote vote = new(2, view.DigestIn(State.Views.Swarm), State.View.Members[0].Key, MessageTable.Signature);
        Apply(new LogEntry.ViewInstalled(view, [vote], 0));
        Invariant.That(State.View.Members.Count == Members, "four are in");
    }

    private void Apply(LogEntry entry, int author = 0)
    {
        ApplyResult result = new();
        AgentId agent = AgentId.Parse($"agent-{author}");
        State.Apply(
            new AgentInput.LogEntryRead(State.AppliedSequence + 1, agent, (long)State.AppliedSequence, entry), result);
        Invariant.That(result.IgnoreReason is null, $"the setup entry is applied: {result.IgnoreReason}");
    }
}
