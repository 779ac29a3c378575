using System.Text;
using Swarm.Agent.Control.History;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Reading task output through an agent that does not run the task.</summary>
public sealed class LogsTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task Following_a_queued_activity_streams_from_the_agent_that_is_assigned_it()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph([], Orders.Sh("say", "echo hello") with { Placement = new("beta") });
        await alpha.SubmitAsync(graph, allowUnplaceable: true);
        CampaignOwner owner = await alpha.QueryAsync(core => core.Queries.Find(graph.Id)!.Owner);
        using CancellationTokenSource limit = new(s_timeout);
        LogsRequest request = new() { Campaign = graph.Id.Text, Activity = "say", Follow = true };

        Task<string> following = TextOf(alpha.Get<ActivityRequestHandler>().LogsAsync(request, owner, limit.Token));

        // The loop answers in order, so the follow request has been handled when this query returns.
        await alpha.QueryAsync(_ => true);
        await swarm.AddAsync("beta");

        Assert.Equal("hello\n", await following);
    }

    [RequiresTool("nats-server")]
    public async Task The_final_lines_of_another_agents_log_come_with_their_offset()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph([], Orders.Sh("say", "echo one; echo two") with { Placement = new("beta") });
        await alpha.SubmitAsync(graph, allowUnplaceable: true);
        CampaignOwner owner = await alpha.QueryAsync(core => core.Queries.Find(graph.Id)!.Owner);
        using CancellationTokenSource limit = new(s_timeout);
        ActivityRequestHandler handler = alpha.Get<ActivityRequestHandler>();
        LogsRequest request = new() { Campaign = graph.Id.Text, Activity = "say", Follow = true };
        await TextOf(handler.LogsAsync(request, owner, limit.Token));

        LogChunk last = await handler.LogsAsync(new(request) { TailLines = 1 }, owner, limit.Token).SingleAsync();

        Assert.Equal(("two\n", 4UL), (last.Content.ToStringUtf8(), last.Offset));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_log_that_its_agent_has_lost_with_its_disk_is_read_from_a_copy()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        LiveAgent alpha = await swarm.AddAsync("alpha", fabric => fabric with { KeepCopies = false });
        string root = (await swarm.AddAsync("beta")).Options.Fabric.Root;
        await swarm.AddAsync("third");
        CampaignGraph graph =
            Orders.Graph([], Orders.Sh("say", "echo hello") with { Placement = new("beta"), Copies = 2 });
        await alpha.RunAsync(graph);

        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        Directory.Delete(root, recursive: true);
        LiveAgent beta = await swarm.AddAsync("beta");

        LogsRequest request = new() { Campaign = graph.Id.Text, Activity = "say" };
        foreach (LiveAgent agent in (LiveAgent[])[alpha, beta])
        {
            ActivityRequestHandler handler = agent.Get<ActivityRequestHandler>();
            Assert.Equal("hello\n", await TextOf(handler.LogsAsync(request, CampaignOwner.Local, default)));
        }
    }

    private static async Task<string> TextOf(IAsyncEnumerable<LogChunk> chunks)
    {
        StringBuilder text = new();
        await foreach (LogChunk chunk in chunks)
        {
            text.Append(chunk.Content.ToStringUtf8());
        }

        return text.ToString();
    }
}
