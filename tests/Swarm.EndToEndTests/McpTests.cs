using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The protocol's Python client uses <c>swarm mcp</c>. The scenarios are in <c>mcp_client.py</c>.</summary>
[Collection<CommandCollection>]
public sealed class McpTests(SoloSwarm solo)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    [RequiresTool("nats-server", RequiresToolAttribute.ForgePython)]
    public async Task Without_the_flag_an_assistant_only_reads() =>
        await RunAsync((await solo.UseAsync()).Home, "reading");

    [RequiresTool("nats-server", RequiresToolAttribute.ForgePython)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task An_assistant_checks_runs_and_fixes_a_campaign_and_sees_no_secret() =>
        await RunAsync((await solo.UseAsync()).Home, "loop", "--agent", "solo");

    [RequiresTool("nats-server", RequiresToolAttribute.ForgePython)]
    [Trait("Tier", "Full")]
    public async Task No_process_outlives_its_call_however_that_ends() =>
        await RunAsync((await solo.UseAsync()).Home, "ending");

    [RequiresTool("nats-server", RequiresToolAttribute.ForgePython)]
    [Trait("Tier", "Full")]
    public async Task A_user_without_an_agent_runs_and_cancels_a_pegasus_workflow()
    {
        await using TestHome home = new();

        await RunAsync(home, "pegasus");

        await Until.HoldsAsync(() => home.ProcessIds().Count == 0, s_limit, "the private agent stops");
    }

    [RequiresTool("nats-server")]
    public async Task Another_command_does_not_load_the_sdk_of_the_protocol()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult status = (await swarm.RunAsync("agent", "status", "-o", "json")).AssertSuccess();

        string mapped = await File.ReadAllTextAsync($"/proc/{status.Json.GetProperty("processId")}/maps");

        string parser = SwarmBinary.IsNative ? SwarmBinary.Command[0] : "System.CommandLine.dll";
        Assert.Contains(parser, mapped, StringComparison.Ordinal);
        Assert.DoesNotContain("ModelContextProtocol", mapped, StringComparison.Ordinal);
    }

    private static async Task RunAsync(TestHome home, string scenario, params string[] flags)
    {
        string script = Path.Combine(SwarmBinary.Repository, "tests", "Swarm.EndToEndTests", "mcp_client.py");
        string python = RequiresToolAttribute.Find(RequiresToolAttribute.ForgePython)!;
        await using ChildProgram client = ChildProgram.Start(
            [python, script, scenario, .. SwarmBinary.Command, "mcp", .. flags],
            [.. home.Variables, new("XDG_CONFIG_HOME", home.File("config"))],
            Directory.CreateDirectory(home.File(scenario)).FullName);
        (await client.WaitAsync(s_limit)).AssertSuccess();
    }
}
