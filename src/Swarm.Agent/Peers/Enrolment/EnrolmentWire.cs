using Google.Protobuf;
using Swarm.Agent.Security.Ca;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>Converts enrolment requests and results to and from protobuf messages.</summary>
internal static class EnrolmentWire
{
    internal static EnrolRequest Write(EnrolmentRequest request) => new()
    {
        Agent = request.Name,
        Request = ByteString.CopyFrom(request.Request),
        DelegationRequest = ByteString.CopyFrom(request.IssuerGrantRequest ?? []),
    };

    internal static EnrolmentRequest Read(EnrolRequest wire) => new(
        wire.Agent,
        wire.Request.ToByteArray(),
        wire.DelegationRequest.IsEmpty ? null : wire.DelegationRequest.ToByteArray());

    internal static EnrolReply Write(EnrolmentResult enrolled) => new()
    {
        Certificates = enrolled.Certificates,
        Delegation = enrolled.IssuerGrant ?? "",
        Trust = new TrustList { Text = enrolled.Trust },
        Parcel = ByteString.CopyFrom(enrolled.Parcel ?? []),
    };

    internal static EnrolmentResult Read(EnrolReply wire) => new(
        wire.Certificates, wire.Delegation.Length == 0 ? null : wire.Delegation, wire.Trust?.Text ?? "")
    {
        Parcel = wire.Parcel.IsEmpty ? null : wire.Parcel.ToByteArray(),
    };
}
