using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A host whose only way out is a real HTTP proxy, which needs a login and allows one port.</summary>
[Trait("Tier", "Full")]
[Trait("User", "Root")]
public sealed class ProxyTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncLifetime
{
    private readonly string _password = Guid.NewGuid().ToString("N");
    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output);
    private NamespaceHosts _hosts = null!;
    private ChildProgram _proxy = null!;

    private TestHome Home => _swarm.Home;

    private string ProxyUrl => $"http://{_hosts.Address("proxy")}:3128";

    public async ValueTask InitializeAsync()
    {
        _hosts = await NamespaceHosts.CreateAsync(["outside", "proxy", "inside"], seed: 1);
        _hosts.Set("inside", "outside", LinkQuality.Cut);
        _hosts.Set("outside", "inside", LinkQuality.Cut);
        File.SetUnixFileMode(Home.File("password", _password + "\n"), UnixFileMode.UserRead);
        string config = Home.File(
            "proxy.conf", $"Port 3128\nTimeout 600\nMaxClients 100\nConnectPort 443\nBasicAuth ann {_password}\n");
        _proxy = ChildProgram.Start([.. _hosts.Prefix("proxy"), "tinyproxy", "-d", "-c", config], []);
        (await Home.RunAsync("ca", "init")).AssertSuccess();
        await _swarm.EnrolAsync("hub");
        await _swarm.AddAsync(
            "hub",
            new AgentLaunchOptions(_hosts.Prefix("outside"), [], LinkedSites.AllowFlags),
            "--set", $"listen={_hosts.Address("outside")}", "--set", "port=443", "--set", "workers.only=true",
            "--set", "workers.groups.0.name=all", "--set", "workers.groups.0.keptData=true");
    }

    public async ValueTask DisposeAsync()
    {
        await _swarm.DisposeAsync();
        await _proxy.DisposeAsync();
        await _hosts.DisposeAsync();
    }

    [RequiresTool("nats-server", "ip", "tinyproxy", AsRoot = true)]
    public async Task An_agent_a_worker_and_a_gateway_work_through_it()
    {
        string token = (await Home.RunAsync("ca", "token", "-o", "quiet", "--for", "pc")).AssertSuccess().Output;
        await using ChildProgram join = Home.Start(Inside(), ["ca", "join", token]);
        (await join.WaitAsync(TestHome.CommandTimeout)).AssertSuccess();
        await _swarm.AddAsync("pc", Inside());
        await _swarm.WaitForCommonViewAsync("hub", "pc");
        (await _swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker = StartWorker(Inside());
        await using TestSwarm lab = TestSwarm.Empty(programs, output);
        await lab.FoundSiteAsync("gateway", Inside());
        await lab.LinkAsync(_swarm, "centre");

        await RunThereAndBackAsync(_swarm, "pc", "hub");
        await RunThereAndBackAsync(lab, "gateway", "site:centre");

        Assert.DoesNotContain(
            _swarm["pc"].Log.Concat(lab.Founder.Log).Concat(worker.Error), line => line.Contains(_password));
    }

    [RequiresTool("nats-server", "ip", "tinyproxy", AsRoot = true)]
    public async Task A_host_joins_through_the_proxy_of_its_settings()
    {
        await using TestHome pc = new();
        await using ChildProgram join = ChildProgram.Start(
            [
                .. _hosts.Prefix("inside"), .. SwarmBinary.Command, "join", "--port", "0",
                "--set", $"peers.proxy={ProxyUrl}", "--set", "peers.proxyUser=ann",
                "--set", $"peers.proxyPasswordFile={Home.File("password")}",
            ],
            [.. pc.Variables],
            pc.Folder,
            (await _swarm.RunAsync("invite", "pc")).AssertSuccess().Output);

        CommandResult joined = await join.WaitAsync(2 * TestHome.CommandTimeout);

        Assert.True(joined.ExitCode == 0, joined.Error);
    }

    [RequiresTool("nats-server", "ip", "tinyproxy", AsRoot = true)]
    [Trait("Run", "CI")]
    public async Task A_refusal_names_its_remedy_and_never_the_password()
    {
        (await _swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        (string Variable, string Value) noUser = ("PROXYUSER", ""), noFile = ("PROXYPASSWORDFILE", "");

        await Task.WhenAll(
            AssertRefusedAsync("allow CONNECT to that host and port", 7411),
            AssertRefusedAsync("(HTTP 407): set 'peers.proxyUser'", 443, noUser, noFile),
            AssertRefusedAsync("rejects the Basic login", 443, ("PROXYUSER", "bob")),
            AssertRefusedAsync("which does not exist", 443, ("PROXYPASSWORDFILE", Home.File("absent"))),
            AssertRefusedAsync("check 'peers.proxy'", 443, ("PROXY", ProxyUrl.Replace("3128", "3129"))),
            AssertRefusedAsync("put a login into", 443, ("PROXY", ProxyUrl.Replace("//", $"//ann:{_password}@"))),
            AssertRefusedAsync("No route to host", 443, ("PROXY", ""), noUser, noFile));
    }

    private static async Task RunThereAndBackAsync(TestSwarm swarm, string here, string there)
    {
        string id = await swarm.DispatchAsync(
            here,
            "proxied",
            "--bash", "make", "seq 300000 > a", "--writes", "a", "--on", here,
            "--bash", "turn", "tac a > b", "--reads", "make", "--writes", "b", "--on", there,
            "--bash", "check", "seq 300000 | tac | cmp - b", "--reads", "turn", "--on", here);
        CampaignJson ended = await swarm.WaitForEndAsync(id, here);
        Assert.True(ended.State == "Completed", ended.RootCause);
    }

    // The ambient variable would work, and must not be used.
    private AgentLaunchOptions Inside(params (string Variable, string Value)[] changes) => new(
        _hosts.Prefix("inside"),
        [
            new("https_proxy", ProxyUrl.Replace("//", $"//ann:{_password}@")), new("SWARM_PEERS__PROXY", ProxyUrl),
            new("SWARM_PEERS__PROXYUSER", "ann"), new("SWARM_PEERS__PROXYPASSWORDFILE", Home.File("password")),
            .. changes.Select(one => new KeyValuePair<string, string?>($"SWARM_PEERS__{one.Variable}", one.Value)),
        ],
        []);

    private ChildProgram StartWorker(AgentLaunchOptions launch, params string[] more) =>
        Home.Start(launch, ["worker", "start", "--token-file", "token", "--copy", "--scratch", Home.Folder, .. more]);

    private async Task AssertRefusedAsync(string remedy, int port, params (string Variable, string Value)[] changes)
    {
        await using ChildProgram worker =
            StartWorker(Inside(changes), $"{_hosts.Address("outside")}:{port}", "--reconnect", "1s");
        string error = (await worker.WaitAsync(2 * TestHome.CommandTimeout)).Error;
        Assert.True(error.Contains(remedy) && !error.Contains(_password), error);
    }
}
