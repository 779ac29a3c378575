using Google.Protobuf;
using Swarm.Protocol;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm invite</c> and <c>swarm join</c>.</summary>
internal sealed class InvitationClient(FailoverConnection connection)
{
    /// <summary>The agent's name and address; null if it is no issuer.</summary>
    internal async Task<(string Name, string Endpoint)?> AskIssuerAsync(CancellationToken cancellationToken) =>
        await CallAsync(new(), cancellationToken).ConfigureAwait(false) is { Issuer.Length: > 0 } reply
            ? (reply.Issuer, reply.Endpoint) : null;

    internal Task KeepAsync(
        string kind, string name, Model.Digest hash, byte[] parcel, TimeSpan valid, CancellationToken cancellationToken)
    {
        KeepInvitationRequest request = new()
        {
            Kind = kind,
            Name = name,
            TokenHash = hash.ToString(),
            Parcel = ByteString.CopyFrom(parcel),
            ValidMicros = (long)valid.TotalMicroseconds,
        };
        return CallAsync(request, cancellationToken);
    }

    /// <summary>Signs a small campaign without files, which anybody can then submit once.</summary>
    internal byte[] Sign(ReadOnlySpan<byte> campaign) => new SubmitRequest
    {
        Campaign = ByteString.CopyFrom(campaign),
        Proof = connection.Prove(Model.Digest.Of(campaign)),
    }.ToByteArray();

    /// <summary>Submits such a campaign, and returns its id.</summary>
    internal async Task<string> SubmitAsync(ReadOnlyMemory<byte> signed, CancellationToken cancellationToken)
    {
        SubmitRequest request = WireParser.Parse(SubmitRequest.Parser, signed.ToArray());
        return (await connection.CallAsync((c, r, o) => c.SubmitAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).CampaignId;
    }

    private Task<KeepInvitationReply> CallAsync(KeepInvitationRequest request, CancellationToken cancellationToken) =>
        connection.CallAsync((c, r, o) => c.KeepInvitationAsync(r, o), request, cancellationToken);
}
