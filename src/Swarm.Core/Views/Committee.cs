using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>
/// The members that decide one bucket, chosen by rendezvous hashing so that adding or removing a member changes few
/// committees (Thaler, Ravishankar, IEEE/ACM Transactions on Networking 6(1), 1998).
/// </summary>
public sealed class Committee
{
    /// <summary>How many consecutive slots have the same first proposer; more than any pipeline depth.</summary>
    public const int TermSlots = 32;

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
        List<(ulong Score, MemberKey Member)> highest = [];
        foreach (Member member in view.CommitteeCandidates)
        {
            // Members are sorted by name, which breaks ties.
            ulong score = Rng.Mix(RendezvousHash.Hash(member.Agent.Text) ^ place);
            int rank = highest.Count;
            while (rank > 0 && highest[rank - 1].Score < score)
            {
                rank--;
            }

            if (rank < seats)
            {
                highest.Insert(rank, (score, member.Key));
                highest.RemoveRange(Math.Min(seats, highest.Count), Math.Max(0, highest.Count - seats));
            }
        }

        return new Committee([.. highest.Select(one => one.Member)]);
    }

    /// <summary>
    /// The same members, ranked for the term of a slot. The epoch counts too, because slot numbers restart in each view
    /// and frequent views would otherwise keep one member first.
    /// </summary>
    public Committee InTermOf(long epoch, long slotNumber)
    {
        ulong term = (ulong)epoch + ((ulong)slotNumber / TermSlots);
        int first = _members.Length == 0 ? 0 : (int)(term % (ulong)_members.Length);
        return first == 0 ? this : new Committee([.. _members.AsSpan(first), .. _members.AsSpan(0, first)]);
    }

    /// <summary>The proposer of a ballot.</summary>
    public MemberKey Proposer(int ballot) => _members[ballot % _members.Length];

    /// <summary>A member's rank, or -1.</summary>
    public int RankOf(MemberKey member) => Array.IndexOf(_members, member);
}
