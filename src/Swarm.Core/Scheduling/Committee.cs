using Swarm.Core.Consensus;
using Swarm.Core.Membership;

namespace Swarm.Core.Scheduling;

/// <summary>
/// The members that decide one bucket, chosen by rendezvous hashing so that adding or removing a member changes few
/// committees (Thaler, Ravishankar, IEEE/ACM Transactions on Networking 6(1), 1998).
/// </summary>
public sealed class Committee
{
    private readonly MemberKey[] _members;

    private Committee(MemberKey[] members) => _members = members;

    /// <summary>A committee without members, before there is a view.</summary>
    internal static Committee None { get; } = new([]);

    /// <summary>The members in order of rank.</summary>
    public IReadOnlyList<MemberKey> Members => _members;

    /// <summary>The quorum sizes of this committee.</summary>
    public Quorum Quorum => new(_members.Length);

    /// <summary>The committee of a bucket in a view, with at most the given number of members.</summary>
    public static Committee Of(Digest swarm, MemberView view, int bucket, int seats)
    {
        ulong place = Rng.Mix(swarm.Prefix + (ulong)bucket);
        List<(ulong Height, MemberKey Member)> highest = [];
        foreach (Member member in view.Seated)
        {
            // Members are sorted by name, which breaks ties.
            ulong height = Rng.Mix(Spread.Hash(member.Agent.Text) ^ place);
            int rank = highest.Count;
            while (rank > 0 && highest[rank - 1].Height < height)
            {
                rank--;
            }

            if (rank < seats)
            {
                highest.Insert(rank, (height, member.Key));
                highest.RemoveRange(Math.Min(seats, highest.Count), Math.Max(0, highest.Count - seats));
            }
        }

        return new Committee([.. highest.Select(one => one.Member)]);
    }

    /// <summary>The proposer of a ballot.</summary>
    public MemberKey Proposer(int ballot) => _members[ballot % _members.Length];

    /// <summary>A member's rank, or -1.</summary>
    public int RankOf(MemberKey member) => Array.IndexOf(_members, member);
}
