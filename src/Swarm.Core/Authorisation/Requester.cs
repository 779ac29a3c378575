namespace Swarm.Core.Authorisation;

/// <summary>The user who requested a log entry, and the signed time of the request by the user's clock.</summary>
/// <param name="User">The user, with a verification error if the signature is not valid according to the log.</param>
/// <param name="AtMicros">Microseconds since 1970; 0 if signatures are not required.</param>
public sealed record Requester(CampaignOwner User, long AtMicros)
{
    /// <summary>Any user of a swarm whose log names no CA. The agent's entry needs no user signature.</summary>
    public static Requester Local { get; } = new(CampaignOwner.Local, 0);

    /// <summary>Whether the request is newer than the previous one, which prevents replays.</summary>
    internal bool IsAfter(long lastMicros) => AtMicros == 0 || AtMicros > lastMicros;
}
