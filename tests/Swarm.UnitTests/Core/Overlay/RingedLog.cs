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
internal static class RingedLog
{
    private const int Letters = 26;

    /// <summary>Founds a swarm whose members are named a to z, a-1 to z-1 and so on.</summary>
    internal static MemberKey[] Gather(this FoldedLog log, int count)
    {
        MemberKey first = log.Found("a");
        MemberKey[] members = [first, .. Enumerable.Range(1, count - 1).Select(i => log.Join(NameOf(i)))];
        log.Install([first], members);
        return members;
    }

    private static string NameOf(int i) =>
        $"{(char)('a' + (i % Letters))}{(i < Letters ? "" : $"-{i / Letters}")}";

    /// <summary>The rings of the current view.</summary>
    internal static RingMap Rings(this FoldedLog log) => log.Fold.Rings.In(log.Fold.View);

    /// <summary>The committee that votes on rings.</summary>
    internal static Committee RingCommittee(this FoldedLog log) =>
        RingState.CommitteeOf(log.Fold.Views.Swarm, log.Fold.View);

    /// <summary>A first ring proposal for the current view.</summary>
    internal static RingProposal ProposeRings(this FoldedLog log, ulong seed = 1)
    {
        int nodes = log.Fold.View.Members.Count;
        LatencyMatrix latencies = Matrices.Sites(nodes, 1);
        RingSet rings = RingMixBuilder.Draw(latencies, RingSet.DefaultCount(nodes), 1, new Rng(seed));
        return RingProposal.Of(log.Fold.View.Epoch, rings, latencies, 1);
    }

    /// <summary>Installs rings with the given votes, or with those of the whole committee.</summary>
    internal static void Install(this FoldedLog log, RingProposal rings, params MemberKey[] voters) => log.Read(
        "a",
        new LogEntry.RingsInstalled(
            rings, log.Votes(rings, voters.Length > 0 ? voters : [.. log.RingCommittee().Members])));

    /// <summary>Votes for rings.</summary>
    internal static RingVote[] Votes(this FoldedLog log, RingProposal rings, MemberKey[] voters)
    {
        Digest swarm = log.Fold.Views.Swarm;
        return
        [
            .. voters.Select(voter => new RingVote(log.Fold.View.Epoch, rings.DigestIn(swarm), voter, default))
                .Select(vote => vote with
                {
                    Signature = StandInSignatures.Sign(vote.Voter.Agent, Statement.Of(vote, swarm)),
                }),
        ];
    }
}
