using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Model;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>A snapshot and the campaigns that it archived, with the bytes that an agent stores.</summary>
internal sealed record EncodedSnapshot(V1.RecordedStep Image, V1.ArchivePack Archived)
{
    internal StateImage StateImage => ((AgentInput.SnapshotLoaded)InputCodec.Read(Image)).Image;

    internal IEnumerable<V1.SavedCampaign> ArchivedCampaigns =>
        Archived.Campaigns.Select(V1.SavedCampaign.Parser.ParseFrom);

    /// <summary>The name and digest of each part, so that a failure says which one differs.</summary>
    internal IEnumerable<string> Parts =>
    [
        Part("state", Image.Loaded.State),
        .. Image.Loaded.Catalog.Select(page => Part("catalog", page)),
        .. Image.Loaded.Campaigns.Select(campaign => Part("campaign", campaign.ToByteString())),
        .. Archived.Campaigns.Select(campaign => Part("archived", campaign)),
    ];

    internal static EncodedSnapshot Of(
        StateImage image,
        IEnumerable<CampaignImage> archived,
        Func<CampaignId, IReadOnlyList<CampaignChange>> changesOf)
    {
        V1.RecordedStep step = InputCodec.Write(new AgentInput.SnapshotLoaded(image with { Campaigns = [] }));
        step.Loaded.Campaigns.AddRange(image.Campaigns.Select(Encode));
        return new(step, new V1.ArchivePack { Campaigns = { archived.Select(one => Encode(one).ToByteString()) } });

        V1.SavedCampaign Encode(CampaignImage one) => SavedCampaignCodec.Write(new(one, changesOf(one.Id)));
    }

    private string Part(string name, ByteString bytes) =>
        $"{name} at {Image.Loaded.Sequence}: {Digest.Of(bytes.Span).Short}";
}
