namespace Swarm.Agent.Security.Trust;

/// <summary>
/// What the CA trusted until it finished a key rotation. It vouches only for what was signed before that moment.
/// </summary>
/// <param name="List">
/// The last list of the rotation, with both roots and both signatures. A log that is restored from before the rotation
/// can therefore adopt it, and then the lists of the new key.
/// </param>
/// <param name="At">When the old key was retired.</param>
internal sealed record RetiredTrust(SignedTrust List, DateTimeOffset At)
{
    /// <summary>How many rotations a trust list remembers.</summary>
    internal const int MaxCount = 16;

    /// <summary>How many revocations each keeps, so that the trust list still fits into a log entry.</summary>
    internal const int MaxRevocations = 100;
}
