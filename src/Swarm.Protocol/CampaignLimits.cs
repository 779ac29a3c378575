using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>The size limits of a campaign, shared by clients and agents.</summary>
public static class CampaignLimits
{
    /// <summary>The maximum size of a serialized campaign: 256 MiB.</summary>
    public const int MaxEncodedBytes = 256 * 1024 * 1024;

    /// <summary>
    /// The maximum size of a campaign inside a request: 3 MiB. A larger one is uploaded with Put and referenced by
    /// digest.
    /// </summary>
    public const int MaxInlineBytes = 3 * 1024 * 1024;

    /// <summary>The maximum number of activities in a campaign.</summary>
    public const int MaxActivities = CampaignGraph.MaxActivities;

    /// <summary>Rejects a serialized campaign that is too large.</summary>
    /// <exception cref="SwarmException">It exceeds the limit (<see cref="ErrorCode.CampaignTooLarge"/>).</exception>
    public static void RequireEncodedSize(long sizeBytes)
    {
        if (sizeBytes > MaxEncodedBytes)
        {
            throw TooLarge($"has {sizeBytes} bytes; {MaxEncodedBytes} ({MaxEncodedBytes >> 20} MiB) are allowed");
        }
    }

    /// <summary>Rejects a campaign with too many activities.</summary>
    /// <exception cref="SwarmException">It exceeds the limit (<see cref="ErrorCode.CampaignTooLarge"/>).</exception>
    public static void RequireActivities(long count)
    {
        if (count > MaxActivities)
        {
            throw TooLarge($"has {count} activities or more; {MaxActivities} are allowed");
        }
    }

    private static SwarmException TooLarge(string what) =>
        new(ErrorCode.CampaignTooLarge, $"The campaign {what}. Split it into several campaigns.");
}
