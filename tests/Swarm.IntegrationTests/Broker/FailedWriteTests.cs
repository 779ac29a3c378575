using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.EventLog;
using Xunit;

namespace Swarm.IntegrationTests.Broker;

/// <summary>A broker whose disk has refused a write.</summary>
public sealed class FailedWriteTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);
    private static readonly CancellationToken None = CancellationToken.None;

    [RequiresTool("nats-server", "setsid", "prlimit")]
    public async Task The_log_goes_on_after_a_write_has_failed()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        await using JetStreamEventLog pool = new(
            new PoolOptions(),
            new LogLocation(await broker.StartAsync(None), StateFolder.Log, StateFolder.Owner),
            NullLoggerFactory.Instance,
            TimeProvider.System);
        await pool.StartAsync(founding: true, None);
        Assert.IsType<AppendOutcome.Stored>(await pool.AppendAsync(TestEntries.Numbered(1), None));
        int failing = broker.Pid!.Value;

        // The limit on the size of files stands in for a full disk, and ends with the process.
        using Process limit = Process.Start("prlimit", [$"--pid={failing}", "--fsize=1"]);
        await limit.WaitForExitAsync();

        await Until.HoldsAsync(
            async () => await pool.AppendAsync(TestEntries.Numbered(2), None) is AppendOutcome.Stored,
            s_timeout,
            "the log takes an entry");
        Assert.NotEqual(failing, broker.Pid);
    }
}
