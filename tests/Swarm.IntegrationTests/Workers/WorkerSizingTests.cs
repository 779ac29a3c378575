using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>A worker's attempts get the automatic memory that their staged inputs need.</summary>
[Trait("Tier", "Full")]
public sealed class WorkerSizingTests
{
    [RequiresTool("nats-server")]
    public async Task Readers_of_small_files_share_a_worker_and_that_of_a_large_one_keeps_its_request()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        lender.Start(new(await lender.NewTokenAsync()) { Copies = true, MemoryMib = 1000 });
        await lender.UntilAsync(queries => queries.View.Members[0].Capabilities.Workers!.Total.MilliCores > 0);
        await File.WriteAllTextAsync($"{lender.Agent.Options.Fabric.Root}/small", "x");
        await File.WriteAllTextAsync($"{lender.Agent.Options.Fabric.Root}/large", new string('x', 100));
        ActivitySpec Sort(int number, string input, string line) =>
            Sh($"sort-{number}", $"{line}; echo $SWARM_MEMORY_MIB > y", "y").Reads($"a://{input}") with
            {
                Resources = new Resources(1000, 600 << 20),
                Automatic = AutomaticLimits.Memory,
            };
        string Meet(int own, int other) =>
            $"touch {lender.PathOf($"{own}")}; until [ -e {lender.PathOf($"{other}")} ]; do sleep 0.1; done";
        async Task<int> GrantedAsync(CampaignId id, int number) =>
            int.Parse((await lender.ResultAsync(id, $"sort-{number}/y"))!);

        Assert.Equal(600, await GrantedAsync(await lender.SubmitAsync(Sort(1, "small", "sleep 1")), 1));
        CampaignId second = await lender.SubmitAsync(
            Sort(2, "small", Meet(2, 3)),
            Sort(3, "small", Meet(3, 2)),
            Sort(4, "large", "true") with { After = ["sort-2", "sort-3"] });

        Assert.InRange(await GrantedAsync(second, 2), 32, 64);
        Assert.Equal(600, await GrantedAsync(second, 4));

        // The worker enforces the lowered limit, so this one has to run again.
        CampaignId third = await lender.SubmitAsync(
            Sort(5, "small", "{ head -c 40M /dev/zero; sleep 2; } | tail -c 40M > /dev/null || exit"));
        Assert.Equal(600, await GrantedAsync(third, 5));
    }
}
