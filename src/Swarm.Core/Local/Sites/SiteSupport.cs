using Swarm.Core.Primitives;
using Swarm.Core.State.Sites;

namespace Swarm.Core.Local.Sites;

/// <summary>
/// The settings that an activity loses at a linked site if either site has a protocol before 17. An activity with one
/// of them goes there only if it cannot run here. Replay does not depend on this.
/// </summary>
public static class SiteSupport
{
    private const string WalltimeOption = "walltime";

    private static readonly string[] s_elementOptions = ["each", "count", "elements"];

    /// <summary>What an activity would lose at a linked site; null if nothing.</summary>
    public static string? GetLoss(ActivitySpec activity) => activity switch
    {
        { Checkpoint: not null } => "a retry does not continue from its checkpoint",
        { RetryPolicy: { MemoryPercent: > 100 } or { TimePercent: > 100 } } => "a retry does not raise its limits",
        { Retries: > 0 } when s_elementOptions.Any(activity.Options.ContainsKey) =>
            "a retry runs all its elements again",
        { IsRepeatable: true } => "its result is not reused",
        { IsIntermediate: true } => "its intermediate outputs are not deleted",
        _ => null,
    };

    /// <summary>Whether an activity is meant to finish over several attempts, which no such site can do.</summary>
    public static bool SpansAttempts(ActivitySpec activity) =>
        activity is { Checkpoint: not null, Retries: > 0 }
        && (activity.TimeLimit is not null || activity.Options.ContainsKey(WalltimeOption));

    /// <summary>Why a site is too old to honour an activity's settings; null if it is not.</summary>
    internal static string? GetRefusalReason(SiteLink link, ActivitySpec activity) =>
        activity.WaitLimit is not null && link is { HeardMicros: > 0, Offer.Protocol: < ProtocolVersion.Waits }
            ? $"a limit on waiting needs protocol {ProtocolVersion.Waits} there; upgrade that site, or remove the limit"
            : null;
}
