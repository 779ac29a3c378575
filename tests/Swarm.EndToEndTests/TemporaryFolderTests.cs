using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent keeps temporary files below its root, because a login node's <c>/tmp</c> is small.</summary>
[Trait("Tier", "Full")]
public sealed class TemporaryFolderTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server", "sshd", "ssh", "rsync")]
    public async Task Inputs_arrive_although_TMPDIR_cannot_be_written_and_leftovers_are_removed()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "first");
        await using SshServer archive = await SshServer.StartAsync(swarm.Home);
        File.WriteAllText($"{archive.Files}/a", "1");
        swarm.Home.File("bundled", "2");
        string mover = swarm.Home.File("tape", """
            #!/bin/sh
            case $1 in
              describe) echo '{"schemes":["cas"]}' ;;
              list) echo '{"file":"","sizeBytes":1}' ;;
              fetch) printf 3 > "$(sed -n 's/.*"here":"\([^"]*\)".*/\1/p')" ;;
            esac
            echo '{"done":true}'
            """);
        File.SetUnixFileMode(mover, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string scratch = Directory.CreateDirectory(swarm.Home.File("root/.swarm/scratch")).FullName;
        File.WriteAllText($"{scratch}/left-by-a-crash", "");
        string[] settings =
            [.. archive.Settings, $"movers.programs.0={mover}", $"fabric.root={swarm.Home.File("root")}"];
        await swarm.AddAsync(
            "login",
            new AgentLaunchOptions([], [new("TMPDIR", "/dev/null/none")], []),
            [.. settings.SelectMany(setting => new[] { "--set", setting })]);
        await swarm.WaitForCommonViewAsync("first", "login");

        string id = await swarm.DispatchAsync(
            "first", "small", "--bash", "use", "test $(cat files/a bundled x) = 123", "--on", "login",
            "--reads", archive.Ref, "--reads", "bundled", "--reads", "cas://tape/x");

        (await swarm.RunAsync("campaign", "watch", id, "--agent", "first")).AssertSuccess();
        Assert.Empty(Directory.GetFileSystemEntries(scratch));
    }
}
