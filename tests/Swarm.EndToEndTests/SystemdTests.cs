using System.Net.Sockets;
using System.Text;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent as a service, with stand-ins for systemd.</summary>
public sealed class SystemdTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task A_service_notifies_systemd_and_the_doctor_checks_it_with_its_variables_but_prints_none()
    {
        await using TestHome home = new();
        KeyValuePair<string, string?> config = new("XDG_CONFIG_HOME", home.File("config"));
        home.Script("bin/systemctl", "exit 0");
        home.Script("bin/loginctl", "exit 0");
        home.Script("bin/bwrap", "echo \"of $SCRATCH\"; exit 0");
        string path = $"{home.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}";
        KeyValuePair<string, string?>[] saved = [config, new("PATH", path), new("SCRATCH", "/a"), new("KEY", "s3cret")];

        // The stand-in for systemctl starts nothing.
        await RunAsync(
            ["start", "--service", "--name", "solo", "--port", "0", "--set", "execution.passEnvironment=KEY"], saved);

        string file = Path.Combine(home.StateOf("solo"), "service.env");
        Assert.Contains("KEY=\"s3cret\"", File.ReadAllLines(file));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.DoesNotContain("s3cret", File.ReadAllText(home.File("config/systemd/user/swarm-agent-solo.service")));
        await CheckDoctorAsync("of /a", file);

        using Socket systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(home.File("notify")));
        await using ChildProgram agent = home.Start(
            ["agent", "start"], new("PATH", path), new("SCRATCH", "/b"), new("NOTIFY_SOCKET", home.File("notify")));
        Assert.Equal("READY=1", await ReceiveAsync(systemd));
        Assert.True(File.Exists(Path.Combine(home.StateOf("solo"), "agent.sock")));
        await CheckDoctorAsync("of /b", "process ");

        Signals.Interrupt(agent.ProcessId);
        Assert.Equal("STOPPING=1", await ReceiveAsync(systemd));
        Assert.Equal(0, (await agent.WaitAsync(s_timeout)).ExitCode);

        async Task CheckDoctorAsync(string version, string source)
        {
            CommandResult doctor = await RunAsync(["doctor", "-o", "json"], [config, new("KEY", "other-s3cret")]);
            ILookup<string?, string?> findings = doctor.Json.GetProperty("checks").EnumerateArray().ToLookup(
                one => one.GetProperty("check").GetString(), one => one.GetProperty("finding").GetString());
            Assert.Equal([version], findings["bwrap"]);
            Assert.Matches($"variables of {source}.* differs in KEY, PATH", Assert.Single(findings["service"]));
            Assert.DoesNotContain("s3cret", doctor.Output + doctor.Error);
        }

        async Task<CommandResult> RunAsync(string[] words, KeyValuePair<string, string?>[] variables)
        {
            await using ChildProgram command = home.Start(["agent", .. words], variables);
            return await command.WaitAsync(s_timeout);
        }
    }

    private static async Task<string> ReceiveAsync(Socket socket)
    {
        byte[] datagram = new byte[256];
        return Encoding.ASCII.GetString(datagram, 0, await socket.ReceiveAsync(datagram).WaitAsync(s_timeout));
    }
}
