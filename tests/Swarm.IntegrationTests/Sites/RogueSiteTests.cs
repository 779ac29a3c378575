using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Sites;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.State.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Swarm.Testbed;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Sites;

/// <summary>A linked site that lies, floods, or asks for what it was not offered.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class RogueSiteTests : IAsyncLifetime
{
    private const string Secret = "the secret\n";

    private static readonly Digest s_secret = Digest.Of(Encoding.UTF8.GetBytes(Secret));

    private LiveSite _lab = null!;
    private LiveSite _rogue = null!;
    private RogueGateway _gateway = null!;

    private string Address => $"127.0.0.1:{_lab.Agent.Options.Port}";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await (_gateway?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_rogue?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_lab?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [RequiresTool("nats-server")]
    public async Task A_digest_that_it_claims_as_an_output_gets_it_nothing_and_the_activity_runs_again()
    {
        await ConnectAsync();
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo honest > out", "out") with { Placement = new(Tag: "late") },
            Orders.Sh("read", "cp out copy", "copy").Reads("activity://make") with { StaysAtSite = true });
        await OfferTagAsync();
        await _lab.Agent.SubmitAsync(graph);
        string id = await _gateway.WhenAsync(message => message.Wanted?.Ids.FirstOrDefault());
        _lab.Swarm.Configure = options => options with { Tags = ["late"] };
        await _lab.Swarm.AddAsync("late");

        V1.SiteRead read = new() { Delegation = id, Content = new() { Digest = ModelCodec.Encode(s_secret) } };
        Assert.Equal(ErrorCode.NotAllowed, (await _gateway.ReadAsync(read)).Code);
        read.Delegation = "";
        Assert.Equal(ErrorCode.NotAllowed, (await _gateway.ReadAsync(read)).Code);
        await _gateway.ClaimAsync(id, new OutputFile("out", Secret.Length, s_secret, false));
        await _lab.CompleteAsync(graph);

        Assert.Equal("honest\n", await _lab.GetAsync($"{graph.Id}/read/copy"));
    }

    [RequiresTool("nats-server")]
    public async Task Its_delegations_need_its_own_signature_and_the_content_of_their_inputs()
    {
        await ConnectAsync();
        CampaignGraph own = (await _lab.Agent.QueryAsync(core => core.Queries.Find(core.Queries.Campaigns[0])))!.Graph;
        OutputManifest secret = OutputManifest.Of([new OutputFile("data", Secret.Length, s_secret, false)]);
        ActivitySpec steal = Orders.Sh("steal", "cat data");
        ActivitySpec Input(CampaignId? source) => new()
        {
            Name = "in",
            Plugin = "provided",
            Outputs = [DataRef.Parse("data")],
            Provided = new(secret, source),
        };

        Assert.Contains(
            "wrong content", await RefusalAsync(1, "ann@rogue", [], Input(null), steal.Reads("activity://in")));
        Assert.Contains(
            "did not produce", await RefusalAsync(2, "ann@rogue", [], Input(own.Id), steal.Reads("activity://in")));
        Assert.Contains(
            "wrong content",
            await RefusalAsync(3, "ann@rogue", [new("data", Secret.Length, s_secret, false)], steal.Reads("data")));
        Assert.Contains("not a user of that site", await RefusalAsync(4, "owner", [], steal));
        Assert.Contains("not a user of that site", await RefusalAsync(5, "ann@other", [], steal));
        Assert.Contains("not a single", await RefusalAsync(6, "ann@rogue", [], steal with { IsRepeatable = true }));
        Assert.Contains("quota", await RefusalAsync(7, "ann@rogue", [], steal with { Resources = new(2000) }));
        Assert.Empty(await _lab.HostedAsync());
    }

    [RequiresTool("nats-server")]
    public async Task A_flood_ends_the_connection_and_does_not_reach_the_log()
    {
        await ConnectAsync();
        ulong before = await _lab.Agent.QueryAsync(core => core.Queries.AppliedSequence);

        int sent = await _gateway.FloodAsync("rogue", 1_000_000);
        await _gateway.Ended.WaitAsync(LiveSite.Timeout);

        await _lab.WhenAsync(_rogue, LinkState.Unreachable);
        Assert.InRange(
            await _lab.Agent.QueryAsync(core => core.Queries.AppliedSequence) - before, 1UL, (ulong)sent / 20);
        Assert.False(_lab.Agent.Get<SiteSessions>().Admits("rogue"));
        await _lab.RunAsync(Orders.Graph([], Orders.Sh("local", "true")));
    }

    [RequiresTool("nats-server")]
    public async Task Its_certificate_opens_neither_the_peer_service_nor_the_control_api()
    {
        await ConnectAsync();
        using AgentChannel channel = new(new Uri($"https://{Address}"), new AgentChannelOptions
        {
            Certificate = _rogue.Agent.Get<PeerIdentity>().Credentials.Context,
            ValidateServer = ServerCertificateValidator.PinFirst().Accepts,
        });

        RpcException peer = await Assert.ThrowsAsync<RpcException>(
            async () => await new V1.Peer.PeerClient(channel.Invoker).ImportAsync(new V1.SiteImportRequest()));
        RpcException control = await Assert.ThrowsAsync<RpcException>(
            async () => await new V1.Control.ControlClient(channel.Invoker).ListSitesAsync(new V1.ListSitesRequest()));

        Assert.Equal((StatusCode.Unauthenticated, StatusCode.PermissionDenied), (peer.StatusCode, control.StatusCode));
    }

    // Links a real site, silences it, and connects with its certificate.
    private async Task ConnectAsync()
    {
        _lab = await LiveSite.StartAsync("lab", ["scope"], LiveSite.Everyone("rogue"));
        _rogue = await LiveSite.StartAsync("rogue", ["node"]);
        await _lab.RunAsync(Orders.Graph([], Orders.Sh("hide", $"echo {Secret.Trim()} > data", "data")));
        await (await _rogue.LinkAsync(_lab, coresThere: 1)).CutAsync();
        await _lab.WhenAsync(_rogue, LinkState.Unreachable);
        await Until.HoldsAsync(
            () => _lab.Agent.Get<SiteSessions>().Admits("rogue"), LiveSite.Timeout, "it may connect");
        _gateway = new RogueGateway(Address, _rogue.Agent.Get<PeerIdentity>().Credentials.Context, "rogue", "lab");
        await _lab.WhenAsync(_rogue, LinkState.Connected);
    }

    private async Task OfferTagAsync()
    {
        V1.SiteOffer offer = SiteCodec.Write((await _lab.LinkToAsync(_rogue))!.Offer);
        offer.Agents[0].Capabilities.Tags.Add("late");
        offer.Agents[0].Capabilities.SpeedPermille = 1000;
        await _gateway.SendAsync(new V1.SiteMessage { Offer = offer });
        await Until.HoldsAsync(
            async () => (await _lab.LinkToAsync(_rogue))!.Offer.Agents[0].Capabilities.Tags.Count > 0,
            LiveSite.Timeout,
            "the new offer");
    }

    private async Task<string> RefusalAsync(
        int number, string owner, CarriedFile[] files, params ActivitySpec[] activities)
    {
        CampaignId id = CampaignId.Parse($"rogue-{number:x32}");
        ReadOnlyMemory<byte> campaign = CampaignCodec.Encode(CampaignGraph.Create(id, "rogue", activities, files));
        CampaignOwner signed = _rogue.Agent.Get<UserAuthenticator>().Delegations
            .Sign(Digest.Of(campaign.Span), new CampaignOwner(owner, []));
        byte[] bytes = new V1.SignedDelegation
        {
            Campaign = ByteString.CopyFrom(campaign.Span),
            Owner = OwnerCodec.Write(signed),
        }.ToByteArray();
        _gateway.Answer = read => read.Campaign ? bytes : "a forgery!\n"u8.ToArray();
        await _gateway.SendAsync(new V1.SiteMessage { Wanted = new() { Ids = { id.Text } } });
        return await _gateway.WhenAsync(
            message => message.Statuses.FirstOrDefault(status => status.Id == id.Text)?.Outcome?.Failed.Message);
    }
}
