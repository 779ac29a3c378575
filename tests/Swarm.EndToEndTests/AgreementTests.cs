using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Real daemons reach agreement in the non-default modes and with the non-default policies.</summary>
[Trait("Tier", "Full")]
public sealed class AgreementTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int Activities = 24;

    [RequiresTool("nats-server")]
    public Task Collector_mode_works_with_round_robin() => RunAsync("Collector", "round-robin");

    [RequiresTool("nats-server")]
    public Task Single_vote_mode_works_with_swarm_plus() => RunAsync("SingleVote", "swarm-plus");

    private async Task RunAsync(string mode, string policy)
    {
        string[] names = ["a", "b", "c", "d"];
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        foreach (string name in names)
        {
            await swarm.AddAsync(name, "--set", $"agreement.mode={mode}", "--set", $"agreement.policy={policy}");
        }

        await swarm.WaitForCommonViewAsync(names);
        string id = await swarm.DispatchAsync("a", ["work", .. Enumerable.Range(0, Activities).SelectMany(
            number => new[] { "--bash", $"t{number}", swarm.RecordExecution })]);

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "d")).State);
        Assert.Equal(Activities, swarm.Executions().Count);
    }
}
