using Grpc.Core;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Workers.Node;
using Swarm.Model;
using Swarm.Protocol.WorkerLink;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>What a worker's token admits it to, and what it cannot do.</summary>
[Trait("Run", "CI")]
public sealed class WorkerAccessTests
{
    [RequiresTool("nats-server")]
    public async Task An_agent_that_lacks_workers_is_not_called_busy_and_a_running_attempt_names_its_worker()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        CampaignId id = await lender.SubmitAsync(Sh("a", "sleep 600"));

        string reasons = string.Concat(await lender.Agent.ExplainAsync(id, "a"));

        Assert.Contains("none is connected", reasons);
        Assert.DoesNotContain("busy", reasons);
        await lender.AddAsync();
        await Broker.Until.HoldsAsync(
            async () => string.Concat(await lender.Agent.ExplainAsync(id, "a")).Contains("as attempt 1: worker "),
            TimeSpan.FromMinutes(1),
            "the worker's name");
    }

    [RequiresTool("nats-server")]
    public async Task A_worker_gets_no_other_owners_work_and_no_activity_gets_two_nodes()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        lender.Start(new WorkerSettings(await lender.NewTokenAsync("ann")) { Cores = 8 });
        await lender.UntilListedAsync(list => list.Workers.Count == 1);
        CampaignId id = await lender.SubmitAsync(Sh("a", "echo $SWARM_WORKER > x", "x"));
        Assert.Contains("it waits for a worker of a", string.Concat(await lender.Agent.ExplainAsync(id, "a")));

        await lender.AddAsync();
        await lender.AddAsync();

        string ran = (await lender.ResultAsync(id, "a/x"))!.Trim();
        await lender.UntilListedAsync(list => list.Workers.Count == 3);
        await lender.UntilListedAsync(list => list.Workers.Single(one => one.Name == ran).Shape.Owner == "");
        RpcException wide = await Assert.ThrowsAsync<RpcException>(
            () => lender.SubmitAsync(Sh("wide", "true") with { Resources = new Resources(4000) }));
        Assert.Contains("on one node", wide.Message, StringComparison.Ordinal);
        RpcException kept = await Assert.ThrowsAsync<RpcException>(() => lender.Agent.SubmitAsync(CampaignGraph.Create(
            CampaignId.New(), "c", [Sh("a", "true").Reads("a://link")], [],
            CampaignSettings.Default with { KeptAtSite = [DataRef.Parse("a://raw")] })));
        Assert.Contains("keptData", kept.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_token_opens_only_its_own_agents_link_and_only_while_it_is_valid()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        (string good, string revoked) = (await lender.NewTokenAsync(), await lender.NewTokenAsync());
        await lender.Agent.Client.WorkerTokenAsync(new() { Revoke = Path.GetFileName(revoked) });
        WorkerToken token = WorkerToken.Read(good);
        string foreign = lender.WriteSecret("f", new WorkerAuthority(lender.PathOf("b")).NewToken(token.Address).Token);

        foreach ((string file, string says) in
            new[] { (revoked, "revoked"), (await lender.NewTokenAsync("", 1), "expired"), (foreign, "did not make") })
        {
            SwarmException refusal = await Assert.ThrowsAsync<SwarmException>(() => lender.Start(new(file)).Ended);
            Assert.Equal((ErrorCode.NotAllowed, true), (refusal.Code, refusal.Message.Contains(says)));
        }

        using var channel = new AgentDialer(token.Address, token, TcpDialer.Direct).Open();
        RpcException control = await Assert.ThrowsAsync<RpcException>(
            async () => await new Protocol.V1.Control.ControlClient(channel).ListCampaignsAsync(new()));
        Assert.Equal(StatusCode.PermissionDenied, control.StatusCode);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_worker_that_cannot_keep_its_runs_is_of_too_old_a_release()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        WorkerToken token = WorkerToken.Read(await lender.NewTokenAsync());
        using var channel = new AgentDialer(token.Address, token, TcpDialer.Direct).Open();
        using var session = new Link.LinkClient(channel).Connect();
        await session.RequestStream.WriteAsync(
            new() { Hello = new() { Version = 1, Name = "w", Resources = new() { MilliCores = 1000 } } });

        var refused = await Assert.ThrowsAsync<RpcException>(() => session.ResponseStream.MoveNext(default));

        Assert.Contains("another version of Swarm", refused.Status.Detail);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_worker_that_writes_outside_its_work_folder_or_falls_silent_only_loses_its_attempt()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync(
            (_, options) => options with { Workers = options.Workers with { Timeout = TimeSpan.FromSeconds(8) } });
        WorkerToken token = WorkerToken.Read(await lender.NewTokenAsync());
        using var channel = new AgentDialer(token.Address, token, TcpDialer.Direct).Open();
        Link.LinkClient link = new(channel);
        string[] paths = ["view/link/evil", "view/../../../../../evil", "evil", ""];
        using var session = link.Connect();
        await session.RequestStream.WriteAsync(new()
        {
            Hello = new() { Version = 1, KeepsRuns = true, Name = "w", Resources = new() { MilliCores = 4000 } },
        });
        await session.RequestStream.WriteAsync(new() { Ready = new() });
        CampaignId id = await lender.SubmitAsync(
            [.. paths.Select((_, i) => Sh($"a{i}", "echo right > x", "x") with { Lease = TimeSpan.FromSeconds(1) })]);

        // It sends heartbeats until it has served its tickets, however long that takes.
        Task served = ServeAsync();
        using PeriodicTimer beat = new(TimeSpan.FromMilliseconds(500), TimeProvider.System);
        while (await beat.WaitForNextTickAsync() && !served.IsCompleted)
        {
            await session.RequestStream.WriteAsync(new());
        }

        await served;
        await lender.UntilListedAsync(list => list.Workers.All(one => one.Note.Contains("unreachable")));
        await lender.AddAsync();
        Assert.Equal("right\n", await lender.ResultAsync(id, "a0/x"));
        Assert.Empty(Directory.GetFiles(lender.Agent.Options.State, "evil", SearchOption.AllDirectories));

        async Task ServeAsync() => await Task.WhenAll(await session.ResponseStream.ReadAllAsync()
            .Where(one => one.HasTicket).Take(paths.Length)
            .Select((message, i) => paths[i].Length > 0 ? SendAsync(message.Ticket, paths[i]) : Task.CompletedTask)
            .ToListAsync());

        async Task SendAsync(string ticket, string path)
        {
            using var call = link.Run();
            await call.RequestStream.WriteAsync(new() { Ticket = ticket });
            Entry[] entries =
            [
                new() { Path = "view/link", Kind = Entry.Types.Kind.Link, LinkTarget = lender.Agent.Options.State },
                new() { Path = path, Kind = Entry.Types.Kind.File },
            ];
            await foreach (Order order in call.ResponseStream.ReadAllAsync().Where(one => one.Id > 0))
            {
                await call.RequestStream.WriteAsync(order.KindCase switch
                {
                    Order.KindOneofCase.Entries => new() { Id = order.Id, Missing = new() },
                    Order.KindOneofCase.Start => new() { Id = order.Id, Exit = new() },
                    Order.KindOneofCase.Enclose => new() { Id = order.Id },
                    _ => new() { Files = new() { All = { entries.Select(entry => new Piece { Entry = entry }) } } },
                });
            }
        }
    }
}
