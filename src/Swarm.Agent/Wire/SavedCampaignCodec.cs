using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes saved campaigns (proto/swarm/v1/checkpoint.proto).</summary>
internal static class SavedCampaignCodec
{
    internal static V1.SavedCampaign Write(SavedCampaign campaign)
    {
        V1.SavedCampaign wire = Write(campaign.Image);
        wire.Changes = UnsafeByteOperations.UnsafeWrap(ChangeSnapshot.Save(campaign.Changes));
        return wire;
    }

    /// <summary>Decodes a campaign. Its owner has yet to be verified.</summary>
    /// <exception cref="FormatException">The message is invalid.</exception>
    internal static SavedCampaign Read(V1.SavedCampaign wire)
    {
        CampaignImage image = ReadImage(wire);
        return new SavedCampaign(image, ChangeSnapshot.Load(image.Id, wire.Changes.Memory));
    }

    /// <summary>Encodes a campaign for a recording, which also holds this agent's verdict on its owner.</summary>
    internal static V1.SavedCampaign WriteRecorded(CampaignImage image)
    {
        V1.SavedCampaign wire = Write(image);
        wire.Doubt = image.Submission.Owner.VerificationError ?? "";
        return wire;
    }

    /// <inheritdoc cref="Read"/>
    internal static CampaignImage ReadImage(V1.SavedCampaign wire)
    {
        LogEntry.CampaignSubmitted submitted =
            LogEntryCodec.Unwrap(WireCheck.Required(wire.Submission, "a submission")) as LogEntry.CampaignSubmitted
            ?? throw new FormatException("a saved campaign has no submission");
        submitted = submitted with
        {
            Graph = wire.Graph.IsEmpty ? submitted.Graph : CampaignCodec.Decode(wire.Graph.Memory),
            HasOtherGraph = !wire.Graph.IsEmpty,
            Body = ModelCodec.Decode(wire.Body),
            Owner = submitted.Owner with { VerificationError = wire.Doubt.Length > 0 ? wire.Doubt : null },
        };
        return new CampaignImage(submitted, wire.AcceptedMicros, wire.State.Memory);
    }

    private static V1.SavedCampaign Write(CampaignImage image) => new()
    {
        Submission = LogEntryCodec.Wrap(image.Submission),
        Graph = image.Submission.HasOtherGraph
            ? UnsafeByteOperations.UnsafeWrap(CampaignCodec.Encode(image.Submission.Graph)) : ByteString.Empty,
        Body = ModelCodec.Encode(image.Submission.Body),
        AcceptedMicros = image.AcceptedMicros,
        State = UnsafeByteOperations.UnsafeWrap(image.State),
    };
}
