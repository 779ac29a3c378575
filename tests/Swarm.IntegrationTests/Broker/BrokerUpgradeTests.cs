using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.EventLog;
using Xunit;

namespace Swarm.IntegrationTests.Broker;

/// <summary>A broker started with a single-account configuration.</summary>
public sealed class BrokerUpgradeTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);
    private static readonly CancellationToken None = CancellationToken.None;

    [RequiresTool("nats-server", "setsid")]
    public async Task A_single_account_broker_is_replaced_and_keeps_its_log()
    {
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        await broker.StopAsync(evenIfUsed: true, None);
        BrokerFiles files = new(state.Path);
        string config = await File.ReadAllTextAsync(files.Config);
        string owner = Regex.Match(config, "{ user: \"[^\"]+\"").Value;
        int accounts = config.IndexOf("accounts {", StringComparison.Ordinal);
        files.WriteConfig(config[..accounts] + $"authorization {{ users: [ {owner} }} ] }}");
        BrokerExecutable program = await BrokerExecutable.FindAsync(new BrokerOptions(), None);
        using ServerProcess server = ServerProcess.Start(program.Path, files);
        using BrokerProbe probe = new(files, TimeProvider.System);
        await Until.HoldsAsync(() => probe.IsReadyAsync(server.Pid, None), s_timeout, "the earlier broker is ready");
        Assert.Equal(1UL, await AppendAsync(access, 1));

        BrokerProcess next = await state.BrokerAsync();
        access = await next.StartAsync(None);

        Assert.NotEqual(server.Pid, next.Pid);
        Assert.Equal(2UL, await AppendAsync(access, 2));
    }

    private static async Task<ulong> AppendAsync(BrokerAccess access, ulong number)
    {
        await using JetStreamEventLog pool = new(
            new PoolOptions(),
            new LogLocation(access, StateFolder.Log, StateFolder.Owner),
            NullLoggerFactory.Instance,
            TimeProvider.System);
        await pool.StartAsync(founding: true, None);
        return Assert.IsType<AppendOutcome.Stored>(await pool.AppendAsync(TestEntries.Numbered(number), None)).Sequence;
    }
}
