using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Overlay.Builders;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Helpers that add ring agreement to a test log.</summary>
internal static class LogBuilderRingExtensions
{
    private const int Letters = 26;

    /// <summary>Founds a swarm whose members are named a to z, a-1 to z-1 and so on.</summary>
    internal static MemberKey[] Gather(this LogBuilder log, int count)
    {
        MemberKey first = log.Found("a");
        MemberKey[] members = [first, .. Enumerable.Range(1, count - 1).Select(i => log.Join(NameOf(i)))];
        log.Install([first], members);
        return members;
    }

    private static string NameOf(int i) =>
        $"{(char)('a' + (i % Letters))}{(i < Letters ? "" : $"-{i / Letters}")}";

    /// <summary>The rings of the current view.</summary>
    internal static RingMap Rings(this LogBuilder log) => log.State.Rings.In(log.State.View);

    /// <summary>The committee that votes on rings.</summary>
    internal static Committee RingCommittee(this LogBuilder log) =>
        RingState.CommitteeOf(log.State.Views.Swarm, log.State.View);

    /// <summary>A first ring proposal for the current view.</summary>
    internal static RingProposal ProposeRings(this LogBuilder log, ulong seed = 1)
    {
        int nodes = log.State.View.Members.Count;
        LatencyMatrix latencies = Matrices.Sites(nodes, 1);
        RingSet rings = RingMixBuilder.Draw(latencies, RingSet.DefaultCount(nodes), 1, new Rng(seed));
        return RingProposal.Of(log.State.View.Epoch, rings, latencies, 1);
    }

    /// <summary>Installs rings with the given votes, or with those of the whole committee.</summary>
    internal static void Install(this LogBuilder log, RingProposal rings, params MemberKey[] voters) => log.Read(
        "a",
        new LogEntry.RingsInstalled(
            rings, log.Votes(rings, voters.Length > 0 ? voters : [.. log.RingCommittee().Members])));

    /// <summary>Votes for rings.</summary>
    internal static RingVote[] Votes(this LogBuilder log, RingProposal rings, MemberKey[] voters)
    {
        Digest swarm = log.State.Views.Swarm;
        return
        [
            .. voters.Select(voter => new RingVote(log.State.View.Epoch, rings.DigestIn(swarm), voter, default))
                .Select(vote => vote with
                {
                    Signature = FakeSignatures.Sign(vote.Voter.Agent, Statement.Of(vote, swarm)),
                }),
        ];
    }
}
