using Google.Protobuf;
using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.UnitTests.Core;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>User metadata on campaigns, activities and files.</summary>
public sealed class MetadataTests
{
    [Fact]
    public async Task Metadata_survives_encoding_and_files_get_the_paths_of_the_manifest()
    {
        CampaignGraph graph = CampaignCodec.Decode((await FreezeAsync(Annotate)).Bytes);

        Assert.Equal("beam", graph.Settings.Metadata["project"]);
        Assert.Equal(("hpc://ref.fa", "38"),
            graph.Settings.InputMetadata.Select(one => (one.Path, one.Values["build"])).Single());
        Assert.Equal("liver", graph.Activities[0].Metadata["tissue"]);
        Assert.Equal(["a.bam", "plots/x.png"], graph.Activities[0].OutputMetadata.Select(file => file.Path));
    }

    [Fact]
    public async Task Metadata_only_adds_fields_and_the_order_of_calls_does_not_matter()
    {
        FrozenCampaign plain = await FreezeAsync((_, _) => { });
        V1.Campaign annotated = V1.Campaign.Parser.ParseFrom((await FreezeAsync(Annotate)).Bytes.Span);
        annotated.Metadata.Clear();
        annotated.InputMetadata.Clear();
        annotated.Activities[0].Metadata.Clear();
        annotated.Activities[0].OutputMetadata.Clear();

        Assert.Equal(plain.Bytes.ToArray(), annotated.ToByteArray());
        Assert.Equal(
            (await FreezeAsync((campaign, _) => campaign.Metadata("a", "1").Metadata("b", "2"))).Bytes.ToArray(),
            (await FreezeAsync((campaign, _) => campaign.Metadata("b", "2").Metadata("a", "1"))).Bytes.ToArray());
    }

    [Fact]
    public async Task Metadata_is_no_part_of_the_fingerprint()
    {
        LogBuilder log = new();
        log.Found("a");
        Fingerprint Of(FrozenCampaign frozen) =>
            new(log.Submit(CampaignOwner.Local, null, [.. frozen.Graph.Activities]), 0, ProtocolVersion.Latest);

        Assert.True(Of(await FreezeAsync(Annotate)).Matches(Of(await FreezeAsync((_, _) => { }))));
    }

    [Fact]
    public async Task All_mistakes_are_reported_together()
    {
        CampaignInvalidException invalid = await Assert.ThrowsAsync<CampaignInvalidException>(() => FreezeAsync(
            (campaign, activity) =>
            {
                campaign.Metadata("two words", "x").InputMetadata("https://example.org/a?sig=secret", "k", "v");
                activity.Metadata("note", "a\nb").OutputMetadata("b.bam", "k", "v")
                    .OutputMetadata("a.bam", "k", new string('v', 1025));
                Enumerable.Range(0, 32).ToList().ForEach(i => activity.Metadata($"k{i}", ""));
            }));

        Assert.Equal(6, invalid.Problems.Count);
        Assert.All(
            [
                "invalid key 'two words'", "'https://example.org/a?***', which is not a bundled or outside input",
                "invalid value for 'note'", "'b.bam', which is not one of its outputs", "'a.bam' has an invalid value",
                "has 33 keys; 32 are allowed",
            ],
            expected => Assert.Contains(expected, invalid.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Limits_apply_at_submission_and_not_to_a_campaign_in_the_log()
    {
        V1.Campaign wire = new()
        {
            Id = "c",
            Name = "c",
            Metadata = { [""] = "x" },
            Activities = { new V1.Activity { Name = "a", Plugin = "noop" } }
        };

        CampaignGraph graph = CampaignCodec.Decode(wire.ToByteArray());

        Assert.Throws<CampaignInvalidException>(() => MetadataLimits.Require(graph));
    }

    private static void Annotate(Campaign campaign, Activity activity)
    {
        campaign.Metadata("project", "beam").InputMetadata("hpc://ref.fa", "build", "38");
        activity.Metadata("tissue", "liver").OutputMetadata("plots/x.png", "k", "v")
            .OutputMetadata("./out/a.bam", "k", "v");
    }

    private static Task<FrozenCampaign> FreezeAsync(Action<Campaign, Activity> annotate)
    {
        Campaign campaign = new("study", "fixed");
        annotate(campaign, campaign.Noop("align").Reads("hpc://ref.fa").Writes("out/a.bam", "plots"));
        return campaign.FreezeAsync(CancellationToken.None);
    }
}
