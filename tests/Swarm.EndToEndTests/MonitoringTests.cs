using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent is observed by a real Prometheus, by health probes and through its JSON log.</summary>
public sealed class MonitoringTests : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);
    private static readonly string s_rules = Path.Combine(SwarmBinary.Repository, "docs", "prometheus-alerts.yml");

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [RequiresTool("nats-server", "prometheus", "promtool")]
    [Trait("Tier", "Full")]
    public async Task Prometheus_scrapes_every_metric_that_the_rules_and_the_manual_name()
    {
        await using TestHome home = new();
        (int port, int web) = (LoopbackPort.Reserve(), LoopbackPort.Reserve());
        await using ChildProgram agent = home.Start(
        [
            "agent", "start", "--name", "observed", "--port", "0", "--accept-data-loss", "--set", "plugins=noop",
            "--set", $"metrics.port={port}", "--set", "logFormat=json",
        ]);
        string configuration = home.File("prometheus.yml", $$"""
            global: {scrape_interval: 1s}
            rule_files: ['{{s_rules}}']
            scrape_configs: [{job_name: swarm, static_configs: [{targets: ['127.0.0.1:{{port}}']}]}]
            """);
        await using ChildProgram prometheus = ChildProgram.Start(
            [
                RequiresToolAttribute.Find("prometheus")!, $"--config.file={configuration}",
                $"--storage.tsdb.path={home.File("tsdb")}", $"--web.listen-address=127.0.0.1:{web}",
            ],
            []);
        await Until.HoldsAsync(
            async () => agent.HasExited || (await GetAsync(port, "/readyz")).Status == HttpStatusCode.OK, s_limit,
            "it is ready");
        Assert.False(agent.HasExited, string.Join('\n', agent.Error));
        Assert.Equal((HttpStatusCode.OK, "ok\n"), await GetAsync(port, "/healthz"));
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(port, "/grpc.health.v1.Health/Check")).Status);

        (await home.RunAsync("campaign", "run", home.File("one.json", WorkflowText.Waiting("one", 0)))).AssertSuccess();
        JsonElement analysis = (await home.RunAsync("campaign", "analyze", "-o", "json")).AssertSuccess().Json;
        Assert.Equal("Completed", analysis.GetProperty("state").GetString());
        (await home.RunAsync("campaign", "stats", "--csv", "--to", home.File("kinds.csv"))).AssertSuccess();
        Assert.StartsWith(
            "\"work\",\"noop\",1,1,", File.ReadAllLines(home.File("kinds.csv"))[1], StringComparison.Ordinal);

        const string Query = "swarm_activities_ended_total{outcome='Completed'} == 1 and on () swarm_agent_ready == 1"
            + " and on () swarm_members == 1 and on () swarm_certificate_expiry_seconds > time()";
        await Until.HoldsAsync(
            async () => (await GetAsync(web, $"/api/v1/query?query={Uri.EscapeDataString(Query)}")).Body
                .Contains("\"value\"", StringComparison.Ordinal),
            s_limit,
            "Prometheus has scraped the campaign");
        string names = (await GetAsync(web, "/api/v1/label/__name__/values")).Body;
        string manual = await File.ReadAllTextAsync(Path.Combine(SwarmBinary.Repository, "docs/reference/metrics.md"));
        Assert.All(
            NamesIn(manual + await File.ReadAllTextAsync(s_rules)),
            name => Assert.Matches($"\"{name}(_count)?\"", names));
        Assert.All(
            NamesIn(names).Where(name => !name.EndsWith("_created", StringComparison.Ordinal)),
            name => Assert.Contains(Regex.Replace(name, "_(bucket|count|sum)$", ""), manual, StringComparison.Ordinal));
        (await PromtoolAsync((await GetAsync(port, "/metrics")).Body, "check", "metrics")).AssertSuccess();

        (await home.RunAsync("agent", "stop")).AssertSuccess();
        (await agent.WaitAsync(s_limit)).AssertSuccess();
        JsonElement[] lines =
            [.. agent.Output.Concat(agent.Error).Select(line => JsonSerializer.Deserialize<JsonElement>(line))];
        JsonElement serving = Assert.Single(lines, line => line.GetProperty("EventId").GetInt32() == 1001);
        Assert.Equal("observed", serving.GetProperty("State").GetProperty("Agent").GetString());
    }

    [RequiresTool("nats-server")]
    public async Task A_metrics_port_that_is_in_use_is_named()
    {
        await using TestHome home = new();
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();

        CommandResult result = await home.RunAsync(
            "agent", "start", "--port", "0", "--set", $"metrics.port={((IPEndPoint)other.LocalEndpoint).Port}");

        result.AssertRefused(78, "'metrics.port'");
    }

    [RequiresTool("promtool")]
    public async Task The_alert_rules_pass_their_tests() => (await PromtoolAsync(
        "", "test", "rules", Path.Combine(SwarmBinary.Repository, "tests/Swarm.EndToEndTests/alert-tests.yml")))
        .AssertSuccess();

    private static IEnumerable<string> NamesIn(string text) =>
        Regex.Matches(text, "swarm_[a-z_]+").Select(match => match.Value).Distinct();

    private static async Task<CommandResult> PromtoolAsync(string input, params string[] arguments)
    {
        await using ChildProgram promtool =
            ChildProgram.Start([RequiresToolAttribute.Find("promtool")!, .. arguments], [], input: input);
        return await promtool.WaitAsync(s_limit);
    }

    private async Task<(HttpStatusCode Status, string Body)> GetAsync(int port, string path)
    {
        try
        {
            using HttpResponseMessage response = await _http.GetAsync(new Uri($"http://127.0.0.1:{port}{path}"));
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException)
        {
            return (0, "");
        }
    }
}
