using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent behind a firewall that blocks incoming connections works through a relay.</summary>
[Trait("Tier", "Full")]
public sealed class DialOutTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncLifetime
{
    private const string Outside = "10.97.31.1";
    private const string Inside = "10.97.31.2";

    private static readonly string s_namespace = $"swo{Environment.ProcessId}";

    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output);

    private TestHome Home => _swarm.Home;

    private static string[] Within => ["ip", "netns", "exec", s_namespace];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _swarm.DisposeAsync();
        await SystemTool.RunAsync("ip", "netns", "del", s_namespace);
    }

    [RequiresTool("nats-server", "ip", "iptables", AsRoot = true)]
    [Trait("User", "Root")]
    public async Task Data_moves_to_and_from_an_agent_with_an_unreachable_port()
    {
        await MakeHostAsync();
        (int port, int relayPort) = (LoopbackPort.Reserve(), LoopbackPort.Reserve());
        (await Home.RunAsync("ca", "init")).AssertSuccess();
        await EnrolAsync("hub", "--issuer");
        await _swarm.AddWithFlagsAsync("hub",
        [
            "--accept-data-loss", "--set", $"listen={Outside}", "--set", $"port={port}",
            "--set", $"relays.0=far:{relayPort}",
        ]);
        await EnrolAsync("near");
        await EnrolAsync("far");
        await _swarm.AddAsync("near", "--set", $"listen={Outside}");
        await _swarm.AddAsync(
            "far",
            new AgentLaunchOptions(Within, [], []),
            "--set", $"listen={Inside}", "--set", $"through={Outside}:{port}", "--set",
            $"advertise={Outside}:{relayPort}");
        await _swarm.WaitForCommonViewAsync("hub", "near", "far");
        await AssertUnreachableAsync(int.Parse(File.ReadAllText(Path.Combine(_swarm["far"].StateFolder, "port"))));

        const string Fill = "head -c 3000000 /dev/urandom | tee x | sha256sum > x.sum";
        string id = await _swarm.DispatchAsync(
            "near",
            "there-and-back",
            "--bash", "out", Fill, "--writes", "x", "--writes", "x.sum", "--on", "far",
            "--bash", "near", "sha256sum < x | cmp - x.sum && cat x x > y", "--reads", "out", "--writes", "y",
            "--on", "near",
            "--bash", "back", "test $(stat -Lc %s y) = 6000000", "--reads", "near", "--on", "far");

        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "near")).State);
    }

    private static async Task MakeHostAsync()
    {
        string link = $"{s_namespace}v";
        await SystemTool.RunAsync("ip", "netns", "add", s_namespace);
        await SystemTool.RunAsync(
            "ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", s_namespace);
        await SystemTool.RunAsync("ip", "addr", "add", $"{Outside}/30", "dev", link);
        await SystemTool.RunAsync("ip", "link", "set", link, "up");
        await SystemTool.RunAsync("ip", "-n", s_namespace, "addr", "add", $"{Inside}/30", "dev", "eth0");
        await SystemTool.RunAsync("ip", "-n", s_namespace, "link", "set", "eth0", "up");
        await SystemTool.RunAsync("ip", "-n", s_namespace, "link", "set", "lo", "up");
        await SystemTool.RunAsync(
            "ip", [.. Within[1..], "iptables", "-A", "INPUT", "-i", "eth0", "-p", "tcp", "--syn", "-j", "REJECT"]);
    }

    private static async Task AssertUnreachableAsync(int port)
    {
        using Socket caller = new(SocketType.Stream, ProtocolType.Tcp);
        await Assert.ThrowsAsync<SocketException>(() => caller.ConnectAsync(IPAddress.Parse(Inside), port));
    }

    private async Task EnrolAsync(string name, params string[] more)
    {
        string token =
            (await Home.RunAsync(["ca", "token", "-o", "quiet", "--for", name, .. more])).AssertSuccess().Output;
        (await Home.RunWithInputAsync(token, "ca", "join", "-")).AssertSuccess();
    }
}
