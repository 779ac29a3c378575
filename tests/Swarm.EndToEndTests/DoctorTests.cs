using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary><c>swarm agent doctor</c> on a host with almost no tools.</summary>
public sealed class DoctorTests
{
    [Fact]
    public async Task Missing_tools_are_reported_with_their_remedies()
    {
        await using TestHome home = new();
        await using ChildProgram doctor = home.Start(
            [
                "agent", "doctor", "--port", "0", "--output", "json",
                "--set", $"broker.executable={home.File("no-broker")}",
            ],
            new KeyValuePair<string, string?>("PATH", home.Folder));
        CommandResult result = await doctor.WaitAsync(TestHome.CommandTimeout);
        Dictionary<string, (string Verdict, string Finding)> checks = result.Json.GetProperty("checks").EnumerateArray()
            .ToDictionary(check => Text(check, "check"), check => (Text(check, "verdict"), Text(check, "finding")));

        (string Check, string Verdict, string Remedy)[] expected =
        [
            ("nats-server", "bad", "install.sh"),
            ("bwrap", "note", "apt-get install bubblewrap"),
            ("podman", "note", "apt-get install podman"),
            ("activities by python", "note", "apt-get install python3"),
            ("environments by registry", "note", "apt-get install skopeo"),
            ("batch system", "note", "sbatch is not on PATH; install Slurm's commands"),
            ("data by rsync-ssh", "note", "apt-get install openssh-client"),
        ];
        Assert.All(expected, one =>
        {
            Assert.Equal(one.Verdict, checks[one.Check].Verdict);
            Assert.Contains(one.Remedy, checks[one.Check].Finding, StringComparison.Ordinal);
        });
        Assert.Equal(78, result.ExitCode);
    }

    [Theory]
    [Trait("Tier", "Full")]
    [InlineData(false, "problem", "reaches no member")]
    [InlineData(true, "ok", "accepts connections")]
    public async Task An_enrolled_host_must_reach_one_member(bool isOpen, string verdict, string finding)
    {
        await using TestHome home = new();
        using TcpListener member = new(IPAddress.Loopback, 0);
        member.Start();
        home.File("state/seeds", $"127.0.0.1:{LoopbackPort.Reserve()}\n{(isOpen ? member.LocalEndpoint : "")}\n");

        CommandResult result =
            await home.RunAsync("agent", "doctor", "--port", "0", "--state", home.File("state"), "-o", "json");

        JsonElement link =
            result.Json.GetProperty("checks").EnumerateArray().Single(one => Text(one, "check") == "link");
        Assert.Equal(verdict, Text(link, "verdict"));
        Assert.Contains(finding, Text(link, "finding"), StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task The_broker_is_found_as_an_agent_finds_it()
    {
        await using TestHome home = new();
        string path = File.Exists("/usr/sbin/nats-server") ? home.Folder : Environment.GetEnvironmentVariable("PATH")!;
        await using ChildProgram doctor = home.Start(
            ["agent", "doctor", "--port", "0", "--output", "json"], new KeyValuePair<string, string?>("PATH", path));

        CommandResult result = await doctor.WaitAsync(TestHome.CommandTimeout);

        Assert.NotEqual("bad", Text(
            result.Json.GetProperty("checks").EnumerateArray().Single(check => Text(check, "check") == "nats-server"),
            "verdict"));
    }

    [Fact]
    public async Task Where_podman_does_not_work_apptainer_runs_containers()
    {
        await using TestHome home = new();
        const string Podman = "test $1 = --version || { echo no subuid ranges >&2; exit 125; }";
        foreach ((string name, string line) in new[] { ("podman", Podman), ("apptainer", "echo apptainer 1.4.5") })
        {
            File.SetUnixFileMode(
                home.File(name, $"#!/bin/sh\n{line}\n"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        await using ChildProgram doctor = home.Start(
            ["agent", "doctor", "--port", "0", "--output", "json"],
            new KeyValuePair<string, string?>("PATH", home.Folder));
        CommandResult result = await doctor.WaitAsync(TestHome.CommandTimeout);

        JsonElement found = Assert.Single(
            result.Json.GetProperty("checks").EnumerateArray(),
            check => Text(check, "check") is "podman" or "apptainer");
        Assert.Equal(
            ("apptainer", "ok", "apptainer 1.4.5"),
            (Text(found, "check"), Text(found, "verdict"), Text(found, "finding")));
    }

    [Fact]
    public async Task A_runtime_that_only_prints_its_version_is_not_ok()
    {
        await using TestHome home = new();
        string podman = home.File("podman", "#!/bin/sh\ntest $1 = --version || { echo no newuidmap >&2; exit 125; }\n");
        File.SetUnixFileMode(podman, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        File.Copy(podman, home.File("bwrap"));

        await using ChildProgram doctor =
            home.Start(["agent", "doctor", "--port", "0"], new KeyValuePair<string, string?>("PATH", home.Folder));

        string output = (await doctor.WaitAsync(TestHome.CommandTimeout)).Output;
        Assert.Matches("podman +note .*no newuidmap", output);
        Assert.Matches("bwrap +note .*no sandbox starts", output);
        Assert.Matches("programs +ok", output);
    }

    [Fact]
    public async Task A_setting_that_a_start_would_refuse_is_fatal()
    {
        await using TestHome home = new();

        CommandResult result = await home.RunAsync(
            "agent", "doctor", "--port", "0", "--set", "cores=0", "--set", "broker.routePort=70000", "-o", "table");

        Assert.Equal(78, result.ExitCode);
        Assert.Contains("settings: bad: The setting 'cores' is out of range", result.Error, StringComparison.Ordinal);
        Assert.Contains("settings: problem: The setting 'broker.routePort'", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Site_plugins_are_checked_too()
    {
        await using TestHome home = new();
        string greet = home.File("greet", """
            #!/bin/sh
            read -r question
            case "$1 $question" in
                "describe "*contract*) echo '{"description":"greets","version":"1.0","offers":["who=NAME"]}' ;;
            esac

            """);
        File.SetUnixFileMode(greet, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string silent = home.File("silent", "#!/bin/sh\necho no beam >&2; exit 3\n");
        File.SetUnixFileMode(silent, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string[] plugins = ["shell", greet, silent, home.File("missing"), "shel"];
        CommandResult result = await home.RunAsync(
        [
            "agent", "doctor", "--port", "0", "--output", "json",
            .. plugins.SelectMany((plugin, i) => new[] { "--set", $"plugins.{i}={plugin}" }),
        ]);
        (string, string, string)[] checks =
        [
            .. result.Json.GetProperty("checks").EnumerateArray()
                .Select(check => (Text(check, "check"), Text(check, "verdict"), Text(check, "finding")))
                .Where(check => check.Item1.StartsWith("activities by ", StringComparison.Ordinal)),
        ];

        (string Name, string Verdict, string Says)[] expected =
        [
            (home.File("missing"), "bad", "there is no such file"),
            ("shel", "bad", "there is no plugin 'shel'"),
            ("shell", "ok", "/bin/sh"),
            ("greet", "ok", "1.0; who=NAME"),
            ("silent", "note", "exit code 3; last output: no beam"),
        ];
        Assert.Equal(
            expected.Select(one => ($"activities by {one.Name}", one.Verdict)),
            checks.Select(check => (check.Item1, check.Item2)));
        Assert.All(expected.Zip(checks), pair =>
            Assert.Contains(pair.First.Says, pair.Second.Item3, StringComparison.Ordinal));
    }

    private static string Text(JsonElement check, string key) => check.GetProperty(key).GetString()!;
}
