using System.Text.RegularExpressions;
using Swarm.Agent.EventLog;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>
/// Operators copied these grants from the manual of c129b90. Never change them to make this test pass.
/// </summary>
public sealed class ReleasedGrantsTests : ExternalBrokerTestBase
{
    private const int ServerError = 3004;

    private const string OfAgent = """
        publish: [
          "_R_.swarm.main.log.hpc.*", "$O.SWARM_BLOBS_main.>",
          "$JS.API.STREAM.INFO.SWARM_LOG_main", "$JS.API.STREAM.INFO.OBJ_SWARM_BLOBS_main",
          "$JS.API.STREAM.MSG.GET.SWARM_LOG_main", "$JS.API.STREAM.MSG.GET.OBJ_SWARM_BLOBS_main",
          "$JS.API.CONSUMER.CREATE.SWARM_LOG_main.>", "$JS.API.CONSUMER.CREATE.OBJ_SWARM_BLOBS_main.>",
          "$JS.API.CONSUMER.MSG.NEXT.SWARM_LOG_main.*", "$JS.API.CONSUMER.MSG.NEXT.OBJ_SWARM_BLOBS_main.*",
          "$JS.API.CONSUMER.DELETE.SWARM_LOG_main.*", "$JS.API.CONSUMER.DELETE.OBJ_SWARM_BLOBS_main.*" ],
        subscribe: ["_INBOX.hpc.>"]
        """;

    private const string OfFounder = """
        publish: ["_R_.swarm.main.log.alice.*", "$O.SWARM_BLOBS_main.>", "$JS.API.>"], subscribe: ["_INBOX.alice.>"]
        """;

    private const string Exports = """
        { service: "$JS.API.INFO" }, { service: "_R_.swarm.main.log.>" }, { service: "$O.SWARM_BLOBS_main.>" }
        { service: "$JS.API.CONSUMER.MSG.NEXT.SWARM_LOG_main.*", response_type: stream }
        { service: "$JS.API.CONSUMER.MSG.NEXT.OBJ_SWARM_BLOBS_main.*", response_type: stream }
        { service: "$JS.API.STREAM.INFO.SWARM_LOG_main" }, { service: "$JS.API.STREAM.INFO.OBJ_SWARM_BLOBS_main" }
        { service: "$JS.API.STREAM.MSG.GET.SWARM_LOG_main" }, { service: "$JS.API.STREAM.MSG.GET.OBJ_SWARM_BLOBS_main" }
        { service: "$JS.API.CONSUMER.CREATE.SWARM_LOG_main.>" }
        { service: "$JS.API.CONSUMER.CREATE.OBJ_SWARM_BLOBS_main.>" }
        { service: "$JS.API.CONSUMER.DELETE.SWARM_LOG_main.*" }
        { service: "$JS.API.CONSUMER.DELETE.OBJ_SWARM_BLOBS_main.*" }
        """;

    [RequiresTool("nats-server")]
    public async Task Everything_an_agent_does_at_the_broker_works_with_the_released_grants()
    {
        IEnumerable<string> imports = Regex.Matches(Exports, "\"[^\"]+\"")
            .Select(subject => $$"""{ service: { account: LOG, subject: {{subject.Value}} } }""");
        NatsServer server = await ServerAsync($$"""
            accounts {
              LOG {
                jetstream: enabled
                users: [ { user: alice, password: p, permissions: { {{OfFounder}} } } ]
                exports: [ {{Exports}} ]
              }
              AGENTS {
                users: [ { user: hpc, password: p, permissions: { {{OfAgent}} } } ]
                imports: [ {{string.Join(", ", imports)}} ]
              }
            }
            """);
        JetStreamEventLog founder = await PoolAsync($"nats://alice:p@127.0.0.1:{server.Port}");
        JetStreamEventLog hpc = await PoolAsync($"nats://hpc:p@127.0.0.1:{server.Port}", agent: AgentId.Parse("hpc"));

        foreach (JetStreamEventLog pool in (JetStreamEventLog[])[founder, hpc])
        {
            byte[] blob = new byte[3 << 20];
            Random.Shared.NextBytes(blob);
            await AppendAsync(pool, 1);
            Assert.IsType<AppendOutcome.Stored>(
                await pool.SubmitAsync(TestEntries.Campaign(pool == hpc ? "two" : "one", 4_000), Ct));
            await pool.PutAsync(Digest.Of(blob), new MemoryStream(blob), Ct);
            await using Stream? read = await (pool == hpc ? founder : hpc).OpenAsync(Digest.Of(blob), Ct);
            Assert.Equal(blob.Length, read?.Length);
        }

        await using IAsyncEnumerator<AgentInput> log = hpc.ReadAsync(0, Ct).GetAsyncEnumerator(Ct);
        List<string> authors = [];
        while (await log.MoveNextAsync() && log.Current is AgentInput.LogEntryRead entry)
        {
            authors.Add(entry.Author.Text);
        }

        await server.KillAsync();
        await server.RestartAsync();
        await AppendAsync(await PoolAsync($"nats://alice:p@127.0.0.1:{server.Port}"), 9);

        Assert.Equal(["alice", "alice", "hpc", "hpc"], authors);
        Assert.True(await log.MoveNextAsync());
        Assert.Equal(9UL, TestEntries.NumberOf(log.Current));
        Assert.NotNull(await hpc.ClockAheadAsync(Ct));
        Assert.Empty(Logged.Of(ServerError));
    }
}
