using Swarm.Sdk;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary><c>swarm init</c>, <c>invite</c> and <c>join</c> on loopback.</summary>
[Trait("Tier", "Full")]
public sealed class SetupTests
{
    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task An_ordinary_host_joins_once_and_starts_again_without_flags()
    {
        await using TestHome first = new();
        await using TestHome second = new();
        await using TestHome third = new();
        Done(await first.RunAsync(
            "init", "--name", "first", "--port", "0", "--set", "listen=127.0.0.1", "--accept-data-loss",
            "--state", "elsewhere"));
        (await first.RunAsync("invite", "first")).AssertRefused(ExitCode.Usage, "another name");
        await using TestHome laptop = new();
        Done(await laptop.RunWithInputAsync(Done(await first.RunAsync("invite", "ann", "--user")).Output, "join"));
        string invitation = Done(await first.RunAsync("invite", "edge")).Output;

        (await second.RunWithInputAsync(invitation, "join", "--set", $"fabric.root={second.Folder}"))
            .AssertRefused(ExitCode.HostUnfit, "only data");
        CommandResult joined = Done(
            await second.RunWithInputAsync(invitation, "join", "--port", "0", "--set", "tags=kept", "-o", "json"));
        CommandResult again = await third.RunWithInputAsync(invitation, "join", "--port", "0");

        Assert.True(joined.Json.GetProperty("checked").GetBoolean(), joined.Error);
        Assert.False(File.Exists($"{second.StateOf("edge")}/identity/issuer.pem"));
        Assert.Contains("already used", again.Error);
        (await second.RunAsync("invite", "other")).AssertRefused(ExitCode.NotAllowed, "operator");

        Done(await laptop.RunAsync("campaign", "list"));
        Assert.Contains(
            joined.Json.GetProperty("endpoint").GetString(), File.ReadAllLines(laptop.File("data/swarm/user/members")));

        Done(await second.RunAsync("agent", "stop"));
        (await second.RunAsync("init")).AssertRefused(ExitCode.HostUnfit, "belongs to a swarm");
        Assert.DoesNotContain("advertise", File.ReadAllText($"{second.StateOf("edge")}/settings.yaml"));
        Done(await second.RunAsync("agent", "start", "--detach"));
        Assert.Contains("kept", Done(await second.RunAsync("agent", "list", "-o", "json")).Output);
    }

    [RequiresTool("nats-server")]
    public async Task A_repeated_init_keeps_the_operators_count_and_hosts_that_run_no_programs_join_untested()
    {
        await using TestHome first = new();
        await using TestHome login = new();
        Done(await first.RunAsync(
            "init", "--name", "first", "--port", "0", "--set", "listen=127.0.0.1", "--accept-data-loss"));
        Assert.Equal("2", Done(await first.RunAsync("data", "copies", "-o", "quiet")).Output);
        Done(await first.RunAsync("data", "copies", "1"));
        Done(await first.RunAsync("init", "--name", "first"));
        Assert.Equal("1", Done(await first.RunAsync("data", "copies", "-o", "quiet")).Output);
        string invitation = Done(await first.RunAsync("invite", "login")).Output;

        CommandResult joined =
            Done(await login.RunWithInputAsync(invitation, "join", "--port", "0", "--set", "workers.only=true"));

        Assert.Contains("no test campaign", joined.Error);
        await using TestHome store = new();
        invitation = Done(await first.RunAsync("invite", "store")).Output;
        joined = Done(await store.RunWithInputAsync(invitation, "join", "--port", "0", "--set", "plugins=transfer"));
        Assert.Contains("runs no programs itself", joined.Error);
        Assert.DoesNotContain("Warning", joined.Error);
    }

    [RequiresTool("nats-server", "gcc")]
    public async Task A_join_and_the_status_name_a_wrong_clock()
    {
        await using TestHome first = new();
        await using TestHome edge = new();
        Done(await first.RunAsync(
            "init", "--name", "first", "--port", "0", "--set", "listen=127.0.0.1", "--accept-data-loss"));
        string invitation = Done(await first.RunAsync("invite", "edge")).Output;
        await using ChildProgram compiler = ChildProgram.Start(
            ["gcc", "-shared", "-fPIC", "-o", edge.File("clock.so"), $"{SwarmBinary.Repository}/tests/shifted-clock.c"],
            []);
        Done(await compiler.WaitAsync(Replicas.Timeout));

        Assert.Contains("this host's clock is 10 minutes behind", (await JoinAsync(-600)).Error);
        Done(await JoinAsync(600));

        CommandResult status = await first.RunAsync("status");
        Assert.Equal(ExitCode.Failed, status.ExitCode);
        Assert.Contains("the clock of edge is 10 minutes ahead of that of first", status.Output);

        async Task<CommandResult> JoinAsync(long shiftSeconds)
        {
            File.WriteAllBytes(edge.File("shift"), BitConverter.GetBytes(shiftSeconds));
            await using ChildProgram join = ChildProgram.Start(
                [.. SwarmBinary.Command, "join", "--port", "0"],
                [.. edge.Variables, new("LD_PRELOAD", edge.File("clock.so")), new("SHIFTED_CLOCK", edge.File("shift"))],
                edge.Folder,
                invitation);
            return await join.WaitAsync(Replicas.Timeout);
        }
    }

    private static CommandResult Done(CommandResult result)
    {
        Assert.True(result.ExitCode == 0, result.Error);
        return result;
    }
}
