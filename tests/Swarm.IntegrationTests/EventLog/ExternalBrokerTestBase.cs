using NATS.Client.Core;
using NATS.Client.JetStream;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Security;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>
/// Base class for tests of the log at an external nats-server, which the test may also change directly.
/// </summary>
public abstract class ExternalBrokerTestBase : IAsyncLifetime
{
    protected const string LogStream = "SWARM_LOG_main";
    protected const string BlobStream = "OBJ_SWARM_BLOBS_main";

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(60));
    private readonly Stack<IAsyncDisposable> _opened = [];

    protected static AgentId Alice => AgentId.Parse("alice");

    protected CancellationToken Ct => _limit.Token;

    private protected RecordedLog Logged { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        while (_opened.TryPop(out IAsyncDisposable? one))
        {
            await one.DisposeAsync();
        }

        _limit.Dispose();
    }

    /// <summary>Disposes something when the test ends.</summary>
    protected T Keep<T>(T one)
        where T : IAsyncDisposable
    {
        _opened.Push(one);
        return one;
    }

    protected async Task<NatsServer> ServerAsync(string config = "", Action<string>? prepare = null) =>
        Keep(await NatsServer.StartAsync(config, prepare));

    protected NatsJSContext JetStreamOf(NatsServer server) =>
        new(Keep(BrokerClients.Create(BrokerClients.AccessTo(server.Url), "operator")));

    /// <summary>Answers every request on a subject in place of JetStream.</summary>
    protected async Task<Task> RespondAsync(NatsServer server, string subject, Func<NatsMsg<string>, string?> answer)
    {
        INatsConnection client = JetStreamOf(server).Connection;
        INatsSub<string> requests = await client.SubscribeCoreAsync<string>(subject, cancellationToken: Ct);
        await client.PingAsync(Ct);
        return ServeAsync();

        async Task ServeAsync()
        {
            await foreach (NatsMsg<string> request in requests.Msgs.ReadAllAsync())
            {
                if (answer(request) is { } reply)
                {
                    await request.ReplyAsync(reply);
                }
            }
        }
    }

    private protected async Task<JetStreamEventLog> PoolAsync(
        string url, PoolOptions? options = null, TimeProvider? time = null, AgentId? agent = null, bool founding = true)
    {
        LogLocation place = new(BrokerClients.AccessTo(url), "main", agent ?? Alice);
        JetStreamEventLog pool =
            Keep(new JetStreamEventLog(options ?? new PoolOptions(), place, Logged, time ?? TimeProvider.System));
        await pool.StartAsync(founding, Ct);
        return pool;
    }

    /// <summary>Reads what the log holds now.</summary>
    private protected async Task<List<AgentInput.LogEntryRead>> ReadAllAsync(JetStreamEventLog pool) =>
        await pool.ReadAsync(0, Ct).TakeWhile(input => input is not AgentInput.CaughtUp)
            .Cast<AgentInput.LogEntryRead>().ToListAsync(Ct);

    private protected async Task AppendAsync(JetStreamEventLog pool, params ulong[] numbers)
    {
        foreach (ulong number in numbers)
        {
            Assert.IsType<AppendOutcome.Stored>(await pool.AppendAsync(TestEntries.Numbered(number), Ct));
        }
    }
}
