using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.EventLog;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;
using Digest = Swarm.Model.Digest;

namespace Swarm.IntegrationTests.Agents;

/// <summary>After a retry is acknowledged, the client no longer sees the campaign's previous end.</summary>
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

        DelayedEventLog pool = new(alpha.Get<JetStreamEventLog>());

        RetryCampaignReply reply =
            await alpha.Create<CampaignRequestHandler>(alpha.Create<SubmissionHandler>(pool)).RetryAsync(
            request, CampaignOwner.Local, CancellationToken.None);

        Assert.Equal(1, reply.Reopened);
        Assert.True(await alpha.QueryAsync(core => core.Queries.Find(graph.Id)!.LastChange) > end);
        await pool.Appended;
    }

    /// <summary>A log whose entries become readable some time after they are acknowledged.</summary>
    private sealed class DelayedEventLog(IEventLog pool) : IEventLog
    {
        private static readonly TimeSpan s_delay = TimeSpan.FromMilliseconds(500);

        /// <summary>Completes when the last entry can be read.</summary>
        internal Task Appended { get; private set; } = Task.CompletedTask;

        public bool IsConnected => pool.IsConnected;

        public IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken) =>
            pool.ReadAsync(after, cancellationToken);

        public ValueTask<AppendOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken)
        {
            Appended = AppendLateAsync(entry, cancellationToken);
            return ValueTask.FromResult<AppendOutcome>(new AppendOutcome.Stored(1));
        }

        public ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken) =>
            pool.SubmitAsync(campaign, cancellationToken);

        public ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken) =>
            pool.PutAsync(digest, content, cancellationToken);

        public ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken) =>
            pool.OpenAsync(digest, cancellationToken);

        private async Task AppendLateAsync(LogEntry entry, CancellationToken cancellationToken)
        {
            using PeriodicTimer late = new(s_delay);
            await late.WaitForNextTickAsync(cancellationToken);
            await pool.AppendAsync(entry, cancellationToken);
        }
    }
}
