using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;
using Digest = Swarm.Model.Digest;
using Placement = Swarm.Model.Placement;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A user's request is answered with what the log made of it.</summary>
public sealed class RetryTests
{
    [RequiresTool("nats-server")]
    public async Task A_retry_is_acknowledged_after_the_agent_has_applied_it()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph([], Orders.Sh("a", "exit 1"));
        long end = (await alpha.RunAsync(graph)).LastChange;
        RetryCampaignRequest request = new() { Campaign = graph.Id.Text };

        // The event loop is busy when the entry is acknowledged.
        using ManualResetEventSlim never = new();
        Task busy = Task.CompletedTask;
        SubmissionHandler submissions = Intercepted(alpha, async () =>
        {
            TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
            busy = alpha.QueryAsync(_ => begun.TrySetResult() && never.Wait(TimeSpan.FromMilliseconds(500)));
            await begun.Task;
        });
        RetryCampaignReply reply = await alpha.Create<CampaignRequestHandler>(submissions)
            .RetryAsync(request, CampaignOwner.Local, null, CancellationToken.None);

        Assert.Equal(1, reply.Reopened);
        Assert.NotEmpty(alpha.Get<CampaignWatch>().Slice(graph.Id, end, 1));
        await busy;
    }

    [RequiresTool("nats-server")]
    public async Task A_request_that_another_overtakes_gets_the_reason_or_is_found_done()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Orders.Graph([], Orders.Sh("a", "true") with { Placement = Placement.Parse("absent") });
        await alpha.SubmitAsync(graph, allowUnplaceable: true);
        SubmissionHandler After(LogEntry rival) =>
            Intercepted(alpha, () => alpha.Get<IEventLog>().AppendAsync(rival, CancellationToken.None).AsTask());

        CancelCampaignReply canceled =
            await alpha.Create<CampaignRequestHandler>(After(new LogEntry.CampaignCanceled(graph.Id, "first")))
                .CancelAsync(new() { Campaign = graph.Id.Text }, CampaignOwner.Local, CancellationToken.None);
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() =>
            alpha.Create<DeletionRequestHandler>(After(new LogEntry.CampaignRetried(graph.Id, [])))
                .DeleteAsync(new() { Campaign = graph.Id.Text }, CampaignOwner.Local, CancellationToken.None));

        Assert.False(canceled.Canceled);
        Assert.Equal($"campaign {graph.Id} is not deleted: it has not ended; cancel it first", refused.Message);
    }

    private static SubmissionHandler Intercepted(LiveAgent agent, Func<Task> beforeAppend) =>
        agent.Create<SubmissionHandler>(
            agent.Create<LogWriter>(new InterceptedLog(agent.Get<IEventLog>(), beforeAppend)));

    /// <summary>A log that lets something happen just before each request is appended.</summary>
    private sealed class InterceptedLog(IEventLog log, Func<Task> beforeAppend) : IEventLog
    {
        public bool IsConnected => log.IsConnected;

        public async ValueTask<AppendOutcome> AppendAsync(
            LogEntry entry, string messageId, CancellationToken cancellationToken)
        {
            await beforeAppend();
            return await log.AppendAsync(entry, messageId, cancellationToken);
        }

        public ValueTask<AppendOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken) =>
            log.AppendAsync(entry, cancellationToken);

        public IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken) =>
            log.ReadAsync(after, cancellationToken);

        public ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken) =>
            log.SubmitAsync(campaign, cancellationToken);

        public ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken) =>
            log.PutAsync(digest, content, cancellationToken);

        public ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken) =>
            log.OpenAsync(digest, cancellationToken);
    }
}
