using Swarm.IntegrationTests.Movers;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent restarts while the simulated Globus uploads a result.</summary>
[Trait("Tier", "Full")]
public sealed class GlobusRestartTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task The_upload_is_followed_or_else_awaited_and_the_program_runs_once()
    {
        await using GlobusSimulator globus = await GlobusSimulator.StartAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        int polls = 0;
        globus.Status = "ACTIVE";
        globus.OnCall = call => Interlocked.Add(ref polls, call == "task/task-0" ? 1 : 0);
        TestAgent agent = await AddAsync(swarm, globus);
        string id = await swarm.DispatchAsync(
            "a", "c", "--bash", "make", $"{swarm.RecordExecution}; echo 1 > x",
            "--writes", $"globus://{GlobusSimulator.Remote}/x");
        await Until.HoldsAsync(() => polls > 0, s_limit, "the upload has begun");

        (await swarm.RunAsync("agent", "restart", "a")).AssertSuccess();
        int earlier = polls;
        await Until.HoldsAsync(() => polls > earlier, s_limit, "the new process follows the task");
        Assert.Equal(0, globus.Conflicts);

        // An earlier release has saved no id.
        File.Delete(Path.Combine(agent.StateFolder, "data", ".swarm", "runs", id, "0.1", "upload-0"));
        (await swarm.RunAsync("agent", "restart", "a")).AssertSuccess();
        await Until.HoldsAsync(() => globus.Conflicts > 2, s_limit, "it waits for the first task");
        globus.Finish();

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).State);
        Assert.Single(swarm.Executions());
        Assert.Equal("1\n", File.ReadAllText(Path.Combine(globus.Data, "x")));
    }

    [RequiresTool("nats-server")]
    public async Task An_upload_is_canceled_if_its_campaign_was_canceled_while_its_agent_was_down()
    {
        await using GlobusSimulator globus = await GlobusSimulator.StartAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        int polls = 0;
        globus.Status = "ACTIVE";
        globus.OnCall = call => Interlocked.Add(ref polls, call == "task/task-0" ? 1 : 0);
        await swarm.AddAsync("hub");
        TestAgent agent = await AddAsync(swarm, globus, swarm.JoinFlags);
        string id = await swarm.DispatchAsync(
            "a", "c", "--bash", "make", "echo 1 > x", "--on", "a", "--writes", $"globus://{GlobusSimulator.Remote}/x");
        await Until.HoldsAsync(() => polls > 0, s_limit, "the upload has begun");

        await agent.KillAsync();
        (await swarm.RunAsync("campaign", "cancel", id)).AssertSuccess();
        await agent.StartAsync();

        await Until.HoldsAsync(() => globus.Canceled.Contains("task-0"), s_limit, "the task is canceled");
    }

    private static Task<TestAgent> AddAsync(TestSwarm swarm, GlobusSimulator globus, params string[] flags) =>
        swarm.AddWithFlagsAsync("a", flags, swarm.Home.File("a.yaml", $"""
            name: a
            movers.globus:
              clientId: {globus.Options.ClientId}
              secretFile: {globus.Options.SecretFile}
              collection: {globus.Options.Collection}
              authUrl: {globus.Options.AuthUrl}
              transferUrl: {globus.Options.TransferUrl}
            """));
}
