namespace Swarm.Agent.Security.Ca;

/// <summary>The rules of an issuer outside a running agent. It knows only what it has issued itself.</summary>
internal sealed class OfflineIssuance : IIssuanceRules
{
    internal static OfflineIssuance Rules { get; } = new();

    public Digest? RegisteredKeyOf(string agent) => null;

    public bool SharesIssuanceWith(string issuer) => false;
}
