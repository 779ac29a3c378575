using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>
/// The agreed membership of one epoch. Every vote counts in exactly one view, and the log orders the views, so the two
/// sides of a partition can never both have a quorum.
/// </summary>
/// <param name="Epoch">The view's number, starting at 1 for the founder's.</param>
/// <param name="Members">The members, sorted by name.</param>
/// <param name="Barred">The members that are banned from committees, sorted by name.</param>
/// <param name="BucketBits">The number of leading bits of an activity's hash that select its bucket.</param>
public sealed record MemberView(
    long Epoch, IReadOnlyList<Member> Members, IReadOnlyList<AgentId> Barred, int BucketBits)
{
    /// <summary>The largest <see cref="BucketBits"/>.</summary>
    internal const int MaxBucketBits = 6;

    /// <summary>The empty view, before the log has been read.</summary>
    public static MemberView None { get; } = new(0, [], [], 0);

    /// <summary>The number of buckets.</summary>
    public int Buckets => 1 << BucketBits;

    /// <summary>
    /// Creates a view with sorted members and a bucket count that suits its size. Banned agents that are not members
    /// are ignored.
    /// </summary>
    public static MemberView Of(long epoch, IEnumerable<Member> members, IEnumerable<AgentId> banned)
    {
        Member[] sorted = [.. members.OrderBy(member => member.Agent)];
        // Fewer members per bucket would allow more parallel rounds, but no proposer would see enough of the work and
        // the swarm to place it well.
        const int MembersPerBucket = 16;
        int bits = 0;
        while (bits < MaxBucketBits && 1 << (bits + 1) <= sorted.Length / MembersPerBucket)
        {
            bits++;
        }

        AgentId[] bannedMembers = [.. banned.Where(agent => sorted.Any(member => member.Agent == agent)).Order()];
        return new MemberView(epoch, sorted, bannedMembers, bits);
    }

    /// <summary>The member of this name, or null.</summary>
    public Member? Find(AgentId agent) => IndexOf(agent) is >= 0 and var place ? Members[place] : null;

    /// <summary>
    /// The members that a placement selects. An exact name match excludes all others, so that no member can impersonate
    /// another with an alias.
    /// </summary>
    internal IReadOnlyList<Member> MembersAt(Placement place) =>
        place.Site is null && AgentId.TryParse(place.Agent, out AgentId named) && Find(named) is { } own ? [own]
            : [.. Members.Where(member => member.Capabilities.MatchesPlacement(member.Agent, place))];

    /// <summary>The index of the member with this name, or -1.</summary>
    public int IndexOf(AgentId agent)
    {
        int low = 0;
        int high = Members.Count - 1;
        while (low <= high)
        {
            int middle = (low + high) / 2;
            int order = Members[middle].Agent.CompareTo(agent);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return -1;
    }

    /// <summary>The members eligible for committees: those that are not banned, or all if all are banned.</summary>
    public IEnumerable<Member> CommitteeCandidates =>
        Barred.Count == 0 || Barred.Count == Members.Count ? Members
            : Members.Where(member => !Barred.Contains(member.Agent));

    /// <summary>Whether this exact incarnation is a member.</summary>
    public bool Has(MemberKey key) => Find(key.Agent)?.Key == key;

    /// <summary>The digest that is voted on when this view is proposed.</summary>
    public Digest DigestIn(Digest swarm)
    {
        CanonicalBytes bytes = new("swarm view");
        bytes.Add(swarm).Add(Epoch).Add(BucketBits).Add(Members.Count);
        foreach (Member member in Members)
        {
            bytes.Add(member.Key).Add(member.PublicKey).Add(member.Endpoint).Add(member.Capabilities);
        }

        bytes.Add(Barred.Count);
        foreach (AgentId agent in Barred)
        {
            bytes.Add(agent.Text);
        }

        return bytes.Digest();
    }
}
