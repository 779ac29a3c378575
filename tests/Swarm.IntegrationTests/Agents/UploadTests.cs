using Grpc.Core;
using Swarm.Agent.Storage.Content;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Xunit;
using ActivityState = Swarm.Model.ActivityState;
using CarriedFile = Swarm.Model.CarriedFile;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.IntegrationTests.Agents;

/// <summary>An upload that is too large for the broker is stored on two agents before it is acknowledged.</summary>
[Trait("Run", "CI")]
public sealed class UploadTests
{
    private const int LargeBytes = (64 << 20) + 1;

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_large_file_is_stored_on_two_agents_and_survives_the_loss_of_the_first()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta", "gamma");
        (byte[] content, Digest digest) = Large(1);

        PutReply put = await swarm["alpha"].PutAsync(content);

        Assert.Equal(("", (ulong)LargeBytes, digest), (put.Warning, put.SizeBytes, ModelCodec.Decode(put.Digest)));
        Assert.True(swarm["alpha"].Holds(digest));
        LiveAgent second = Assert.Single(swarm.Agents, agent => agent.Name.Text != "alpha" && agent.Holds(digest));
        LiveAgent third = swarm.Agents.Single(agent => agent.Name.Text != "alpha" && agent != second);

        await swarm.CrashAsync("alpha");
        await swarm.WaitForViewAsync();
        CampaignGraph graph = Reading(digest, third.Name);
        SubmitReply accepted = await third.SubmitAsync(graph);

        Assert.Empty(accepted.Warnings);
        Assert.Equal(ActivityState.Completed, (await third.WaitForEndAsync(graph.Id)).State);
        Assert.Equal($"{LargeBytes}\n", third.Read($"campaigns/{graph.Id}/count/n"));
        Assert.True(third.Holds(digest) && second.Holds(digest));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_campaign_uploaded_to_a_failed_agent_can_be_submitted_to_another()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        CampaignGraph graph = Orders.Graph([], Orders.Sh("a", "true") with { Placement = new("beta") });
        PutReply put = await swarm["alpha"].PutAsync(CampaignCodec.Encode(graph).ToArray());
        await swarm.CrashAsync("alpha");
        await swarm.WaitForViewAsync();

        SubmitReply accepted = await swarm["beta"].SubmitAsync(new SubmitRequest { CampaignDigest = put.Digest });

        Assert.Equal(graph.Id.Text, accepted.CampaignId);
        Assert.Equal(ActivityState.Completed, (await swarm["beta"].WaitForEndAsync(graph.Id)).State);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_repeated_upload_reuses_the_existing_replica()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta", "gamma");
        (byte[] content, Digest digest) = Large(2);
        await swarm["alpha"].PutAsync(content);

        PutReply again = await swarm["alpha"].PutAsync(content);
        SubmitReply accepted = await swarm["alpha"].SubmitAsync(Reading(digest, swarm["alpha"].Name));

        Assert.Equal("", again.Warning);
        Assert.Empty(accepted.Warnings);
        Assert.Equal(2, swarm.Agents.Count(agent => agent.Holds(digest)));
        Assert.All(swarm.Agents.Where(agent => agent.Holds(digest)), agent => Assert.Equal([digest], Marks(agent)));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_single_agent_warns_that_it_has_the_only_copy()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        (byte[] content, Digest digest) = Large(3);

        PutReply put = await swarm["alpha"].PutAsync(content);
        SubmitReply accepted = await swarm["alpha"].SubmitAsync(Reading(digest, swarm["alpha"].Name));

        Assert.Contains("is stored on alpha only", put.Warning, StringComparison.Ordinal);
        string warning = Assert.Single(accepted.Warnings);
        Assert.Contains("'big.bin': a file of 64 MiB is stored on alpha only", warning, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_warning_says_why_replication_failed()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        await swarm.AddAsync("beta", fabric => fabric with { ContentMaxBytes = 1 << 20 });

        PutReply put = await swarm["alpha"].PutAsync(Large(4).Content);

        Assert.Contains("is stored on alpha only (beta has no copy: ", put.Warning, StringComparison.Ordinal);
        Assert.Contains("fabric.contentMaxBytes", put.Warning, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_whose_large_file_was_never_uploaded_is_refused()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");

        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            () => swarm["beta"].SubmitAsync(Reading(Digest.Of("nobody has it"u8), swarm["beta"].Name)));

        Assert.Equal(
            ErrorCode.InputMissing, WireProtocol.CodeOf(refused.Trailers.GetValue(WireProtocol.CodeTrailer)));
        Assert.Contains("dispatch the campaign again", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_disk_refuses_an_upload_with_its_remedy()
    {
        Skips.For(RequiresToolAttribute.GetSkipReason("nats-server"));
        string place = Directory.CreateTempSubdirectory("swarm-tiny-").FullName;
        using TinyDisk disk = TinyDisk.Mount(place, megabytes: 16);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        await swarm.AddAsync("beta", fabric => fabric with { Root = disk.Path });

        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            () => swarm["beta"].PutAsync(Large(5).Content));

        Assert.Equal(ErrorCode.DiskFull, WireProtocol.CodeOf(refused.Trailers.GetValue(WireProtocol.CodeTrailer)));
        Assert.Contains("fabric.root", refused.Status.Detail, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Path.Combine(disk.Path, ".swarm", "partial")));
    }

    private static IEnumerable<Digest> Marks(LiveAgent agent) =>
        new UploadMarks(agent.Store.Folders, TimeProvider.System).Read().Keys;

    private static CampaignGraph Reading(Digest digest, AgentId where) => Orders.Graph(
        [new CarriedFile("big.bin", LargeBytes, digest, false)],
        Orders.Sh("count", "wc -c < big.bin > n", "n").Reads("big.bin") with { Placement = new(where.Text) });

    private static (byte[] Content, Digest Digest) Large(int seed)
    {
        byte[] content = new byte[LargeBytes];
        new Random(seed).NextBytes(content);
        return (content, Digest.Of(content));
    }
}
