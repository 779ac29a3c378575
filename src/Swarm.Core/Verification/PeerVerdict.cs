namespace Swarm.Core.Verification;

/// <summary>The result of verifying a peer message.</summary>
public enum PeerVerdict
{
    /// <summary>Its signatures are valid, or it needs none.</summary>
    Pass = 0,

    /// <summary>It belongs to an epoch that has not been read yet, and is buffered.</summary>
    Early = 1,

    /// <summary>It belongs to a past epoch or incarnation, and is dropped.</summary>
    Late = 2,

    /// <summary>A signature is invalid or missing. The message is dropped and counted against the peer.</summary>
    Forged = 3,
}
