using System.Diagnostics;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.Tests;

/// <summary>
/// Five agents run a campaign on a random connected network, and one of them only dials out. In each round the links
/// change, and at that moment every agent ends a program whose output another one needs.
/// </summary>
/// <param name="swarm">A swarm without agents.</param>
/// <param name="hosts">The hosts of <see cref="Names"/>.</param>
/// <param name="random">Draws the networks.</param>
/// <param name="log">Receives each network.</param>
/// <param name="measure">Receives times in seconds.</param>
internal sealed class LinkChurn(
    TestSwarm swarm, NamespaceHosts hosts, Random random, Action<string> log, Action<string, double> measure)
{
    private const int Rounds = 4;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    private readonly RoutedHosts _agents = new(swarm, hosts);
    private readonly RandomNetwork _network = new(Names, random);
    private readonly string _dialer = Names[random.Next(1, Names.Length)];

    /// <summary>The hosts; the first has the broker.</summary>
    internal static string[] Names { get; } = ["a", "b", "c", "d", "e"];

    /// <summary>Asserts that no member is removed and nothing runs twice. Returns the completed campaign.</summary>
    internal async Task<string> RunAsync()
    {
        await StartAsync();
        long epoch = await _agents.GetEpochAsync();
        string id = await swarm.DispatchAsync(
            Names[0], ["churn", .. Enumerable.Range(0, Rounds + 1).SelectMany(ShapeOf)]);
        await WaitForRoundAsync(0);
        for (int round = 0; round < Rounds; round++)
        {
            _network.Change();
            Apply();
            swarm.Open($"gate{round}");
            double[] seconds = await Task.WhenAll(
                TimeAsync(_agents.WaitForPathsAsync(Works, s_limit, $"all paths use {_network}")),
                TimeAsync(WaitForRoundAsync(round + 1)));
            measure("rerouted_after_s", seconds[0]);
            measure("work_resumed_after_s", seconds[1]);
            Assert.True(epoch == await _agents.GetEpochAsync(), $"the view changed on {_network}");
        }

        _network.Heal();
        Apply();
        swarm.Open($"gate{Rounds}");
        measure("direct_after_s", await TimeAsync(WaitForDirectPathsAsync()));
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, Names[0])).State);
        Assert.Equal(epoch, await _agents.GetEpochAsync());
        Assert.Equal(2 * (Rounds + 1) * Names.Length, swarm.Executions().Count);
        Assert.All(swarm.Executions(), line => Assert.Equal(1, ExecutionRecord.Read(line).Attempt));
        return id;
    }

    private static async Task<double> TimeAsync(Task waiting)
    {
        long began = Stopwatch.GetTimestamp();
        await waiting;
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    private async Task StartAsync()
    {
        log($"{_dialer} only dials out");
        await _agents.AddFirewallAsync(_dialer);
        foreach (string name in Names)
        {
            await _agents.StartAsync(name, listens: true, "--set", "plugins.0=shell", "--set", "cores=2");
        }

        await swarm.WaitForCommonViewAsync(Names);
        await WaitForDirectPathsAsync();
    }

    // Over the rounds, each agent reads from each other one.
    private IEnumerable<string> ShapeOf(int round) => Names.SelectMany((name, index) =>
    {
        string source = $"{Names[(index + round) % Names.Length]}{round - 1}";
        string script = string.Join(
            " && ",
            ExecutionRecord.Shell(swarm.ExecutionLog, "begin"),
            round == 0 ? "true" : $"seq -f {source}-%g 50000 | cmp - {source}",
            $"seq -f {name}{round}-%g 50000 > {name}{round}",
            $"until [ -e {swarm.Home.File($"gate{round}")} ]; do sleep 0.2; done",
            ExecutionRecord.Shell(swarm.ExecutionLog, "end"));
        string[] reads = round == 0 ? [] : ["--reads", source];
        return (string[])["--bash", $"{name}{round}", script, "--on", name, "--writes", $"{name}{round}", .. reads];
    });

    private Task WaitForRoundAsync(int round) => Until.HoldsAsync(
        () => swarm.Executions().Count(line => line.EndsWith(" begin", StringComparison.Ordinal))
            >= (round + 1) * Names.Length,
        s_limit,
        $"round {round} runs on {_network}");

    private Task WaitForDirectPathsAsync() => _agents.WaitForPathsAsync(
        path => path.To == _dialer ? path.Via.Count == 0 : path.IsDirect, s_limit, "no path has a forwarder");

    private bool Works(NetworkReport.Path path)
    {
        string[] stops = [path.From, .. path.Via, path.To == NetworkReport.Log ? Names[0] : path.To];
        return stops.Zip(stops.Skip(1), _network.Works).All(works => works);
    }

    private void Apply()
    {
        log($"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} the links are {_network}");
        foreach ((string from, string to) in Names.SelectMany(_ => Names, (from, to) => (from, to)))
        {
            hosts.Set(from, to, _network.Works(from, to) ? LinkQuality.Clean : LinkQuality.Cut);
        }
    }
}
