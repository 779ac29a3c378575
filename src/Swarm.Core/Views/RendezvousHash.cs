using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>Machine-independent hashes that distribute activities over buckets and members over committees.</summary>
internal static class RendezvousHash
{
    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    /// <summary>FNV-1a over the characters, followed by a mixer so that similar names hash far apart.</summary>
    internal static ulong Hash(string text)
    {
        ulong hash = FnvOffset;
        foreach (char c in text)
        {
            hash = (hash ^ c) * FnvPrime;
        }

        return Rng.Mix(hash);
    }

    /// <summary>The hash of an activity. Its leading bits select the bucket.</summary>
    internal static ulong Hash(ActivityId activity) => Hash(Hash(activity.Campaign.Text), activity.Index);

    /// <summary>The hash of an activity, given the hash of its campaign's id.</summary>
    internal static ulong Hash(ulong campaign, int index) =>
        Rng.Mix(campaign + (ulong)index * 0x9E3779B97F4A7C15);

    /// <summary>The bucket of an activity in a view.</summary>
    internal static int Bucket(ActivityId activity, MemberView view) =>
        view.BucketBits == 0 ? 0 : (int)(Hash(activity) >> (64 - view.BucketBits));
}
