using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Overlay;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>An independent model of which ring entries apply.</summary>
internal sealed class RingChecker(ISimSigner signer)
{
    private (long Epoch, long Generation) _last;

    internal string? Check(LogEntry.RingsInstalled installed, bool isApplied, MemberView view, Digest swarm)
    {
        bool should = ShouldApply(installed, view, swarm);
        if (should)
        {
            _last = (installed.Rings.Epoch, installed.Rings.Generation);
        }

        return should == isApplied ? null
            : $"rings {installed.Rings.Epoch}.{installed.Rings.Generation} "
                + $"{(isApplied ? "were applied" : "were ignored")}, "
                + "which is wrong";
    }

    private bool ShouldApply(LogEntry.RingsInstalled installed, MemberView view, Digest swarm)
    {
        RingProposal rings = installed.Rings;
        int nodes = view.Members.Count;
        int wanted = nodes < 8 ? 2 : nodes < 16 ? 3 : nodes < 32 ? 4 : nodes < 64 ? 5 : nodes < 128 ? 6
            : nodes < 256 ? 7 : 8;
        long next = _last.Epoch == view.Epoch ? _last.Generation + 1 : 1;
        bool isWhole = rings.Epoch == view.Epoch && rings.Generation == next && rings.Rings.Count == wanted
            && rings.Rings.All(ring => ring.Order().SequenceEqual(Enumerable.Range(0, nodes)))
            && rings.Latencies.Count == wanted
            && rings.Latencies.All(links => links.Count == nodes && links.All(link => link > 0 || nodes == 1));
        MemberKey[] committee = [.. RingState.CommitteeOf(swarm, view).Members];
        Digest digest = rings.DigestIn(swarm);
        int votes = installed.Evidence
            .Where(vote => vote.Epoch == view.Epoch && vote.Rings == digest && committee.Contains(vote.Voter))
            .Where(vote => signer.Verify(
                new SignatureClaim(signer.KeyOf(vote.Voter.Agent), Statement.Of(vote, swarm), vote.Signature)))
            .Select(vote => vote.Voter).Distinct().Count();
        return isWhole && committee.Length == Math.Min(7, view.CommitteeCandidates.Count())
            && votes >= AgreementChecker.QuorumOf(committee.Length);
    }
}
