using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>An agent that runs no programs itself leaves workflow engines to its workers too.</summary>
[Trait("Tier", "Full")]
public sealed class WorkerEngineTests
{
    private const string Dask = "/usr/lib/python3/dist-packages/distributed/__init__.py";

    private const string Script = """
        from distributed import Client
        if __name__ == "__main__":
            with Client() as client:
                open("x", "w").write(str(client.submit(abs, -42).result()))
        """;

    [RequiresTool("nats-server", Dask)]
    [Trait("Run", "CI")]
    public Task Dask_runs_on_a_worker() => RunAsync(Script, "dask", ("python", "/usr/bin/python3"));

    [RequiresTool("nats-server", Dask, "bwrap")]
    public Task Its_programs_reach_each_other_in_a_sandbox() =>
        RunAsync(Script, "dask", ("python", "/usr/bin/python3"), (CommonOptions.Sandbox, "yes"));

    [RequiresTool("nats-server", "snakemake")]
    public Task Snakemake_runs_on_a_worker() =>
        RunAsync("rule all:\n    output: 'x'\n    shell: 'printf 42 > x'\n", "snakemake");

    private static async Task RunAsync(string script, string plugin, params (string, string)[] options)
    {
        await using LendingAgent lender = await LendingAgent.StartAsync((_, own) => own with { Plugins = [plugin] });
        await lender.AddAsync(copies: false);
        File.WriteAllText(Path.Combine(lender.Agent.Options.Fabric.Root, "flow"), script);

        CampaignId id = await lender.SubmitAsync(Spec(plugin, ["a://flow"], "x", options).Reads("a://flow"));

        Assert.Equal("42", await lender.ResultAsync(id, "make/x"));
        await lender.UntilListedAsync(list => list.Groups is [{ UsedCoreHours: > 0 }]);
    }
}
