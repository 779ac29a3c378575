using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>With <c>--continue</c>, what has happened stands, and new code applies from now on.</summary>
[Trait("Tier", "Full")]
public sealed class EditedProgramTests(SoloSwarm solo) : IClassFixture<SoloSwarm>
{
    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task Finished_steps_and_handled_failures_stand_although_their_code_has_changed()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            try { await c.Step("probe").Run("./acquire.sh", "probe"); }
            catch (StepException failure) { Console.WriteLine($"= {failure.ExitCode}"); }
            for (int round = 0; round < 3; round++)
            {
                int spot = await c.Step("choose", round).Call(x => FORMULA, round);
                await c.Step("measure", round).Run("./acquire.sh", spot, Out("frame")).AtMostOnce();
                if (args is ["bug"] && round == 1) throw new FormatException("a bug");
            }
            """;
        string edited = Body.Replace("FORMULA", "x + 10");
        string record = $"$1 | tee $2 >> {swarm.ExecutionLog}";
        swarm.Home.File("acquire.sh", $"#!/bin/sh\n[ $1 != probe ] || exit 7; echo old {record}");
        CommandResult failed = await RunAsync(swarm.Home, Body.Replace("FORMULA", "x"), "--", "bug");
        swarm.Home.File("acquire.sh", $"#!/bin/sh\necho new {record}");

        CommandResult resumed = await RunAsync(swarm.Home, edited.Replace("try", "if (args is [_]) try"), "--resume");
        (await FinishAsync(swarm.Home, ["pool", "snapshot"])).AssertSuccess();
        CommandResult dry = await RunAsync(swarm.Home, edited, "--continue", "--dry-run");
        CommandResult continued = (await RunAsync(swarm.Home, edited, "--continue")).AssertSuccess();
        CommandResult lineage = await FinishAsync(swarm.Home, ["data", "lineage", $"{IdOf(continued)}/measure-1"]);

        Assert.Contains($"--continue {IdOf(failed)}", failed.Output);
        Assert.Contains($"--continue {IdOf(failed)}", resumed.Error);
        dry.AssertEnded(ExitCode.Done, "code has changed: probe, choose-0, measure-0, choose-1, measure-1.");
        Assert.Equal(["= 7"], LinesOf(continued));
        Assert.Equal(["old 0", "old 1", "new 12"], swarm.Executions());
        Assert.Matches($"(?s){IdOf(failed)}.*choose-1", lineage.Output);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task An_edit_of_the_past_is_refused_until_it_has_a_marker()
    {
        TestSwarm swarm = await solo.UseAsync();
        string body = $$"""
            c.Detached = new() { Files = ["c.cs"] };
            for (int round = 0; round < int.Parse(args[0]); round++)
            {
                EXTRA;
                await c.Step("measure", round).Bash($"echo {SPOT} >> {{swarm.ExecutionLog}}").AtMostOnce();
            }
            """;
        const string Marked = "(c.HasChanged(\"grid\") ? 10 * round : round)";
        (await EditAsync("round", "", "2")).AssertSuccess();

        CommandResult otherValue = await EditAsync("10 * round", "", "3", "--continue");
        CommandResult otherPath = await EditAsync("round", "await c.Noop($\"check{round}\")", "3", "--continue");
        (await EditAsync(Marked, "", "3", "--continue", "--detach", "--id", "marked")).AssertSuccess();
        (await FinishAsync(swarm.Home, ["campaign", "watch", "marked"])).AssertSuccess();
        CommandResult graph = (await FinishAsync(swarm.Home, ["campaign", "graph", "marked"])).AssertSuccess();
        CommandResult again = (await EditAsync(Marked, "", "4", "--continue")).AssertSuccess();
        (await EditAsync(Marked, "", "4", "--continue", "--id", IdOf(again))).AssertSuccess();

        otherValue.AssertEnded(ExitCode.Usage, "'measure-1' (c.cs:6) has another command line", "HasChanged");
        otherPath.AssertEnded(ExitCode.Usage, "adds 'check0' (c.cs:5) in place of 'measure-0'");
        Assert.Contains("->", graph.Output);
        Assert.Equal(["0", "1", "20", "30"], swarm.Executions());

        Task<CommandResult> EditAsync(string spot, string extra, string rounds, params string[] flags) =>
            RunAsync(swarm.Home, body.Replace("SPOT", spot).Replace("EXTRA", extra), [.. flags, "--", rounds]);
    }

    [RequiresTool("nats-server")]
    public async Task A_measurement_without_a_result_has_to_be_skipped_or_named()
    {
        TestSwarm swarm = await solo.UseAsync();
        string body = $$"""
            await c.Noop("first");
            foreach (string spot in args)
                await c.Step(spot).Bash($"echo {spot} >> {{swarm.ExecutionLog}}; test -e fixed").AtMostOnce();
            """.Replace("fixed", swarm.Home.File("fixed"));
        string id = IdOf(await RunAsync(swarm.Home, body, "--", "spot"));
        swarm.Open("fixed");

        CommandResult refused = await RunAsync(swarm.Home, body, "--continue", id, "--", "spot");
        (await RunAsync(swarm.Home, body, "--continue", id, "--dry-run")).AssertSuccess();
        (await RunAsync(swarm.Home, body, "--continue", id, "--dry-run", "--", "other")).AssertSuccess();
        (await RunAsync(swarm.Home, body, "--continue", id, "--rerun", "spot", "--", "spot")).AssertSuccess();

        refused.AssertEnded(ExitCode.Usage, "Let the program skip it, or add --rerun spot");
        Assert.Equal(["spot", "spot"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task A_resume_repeats_a_step_after_an_awaited_effect_that_ran_again()
    {
        TestSwarm swarm = await solo.UseAsync();
        string body = $$"""
            await c.Step("move").Bash($"echo {args[0]} > {{swarm.Home.File("stage")}}");
            await c.Step("look").Bash($"cat {{swarm.Home.File("stage")}} >> {{swarm.ExecutionLog}}");
            """;

        foreach (string side in (string[])["left", "left", "right"])
        {
            (await RunAsync(swarm.Home, body, "--resume", "--", side)).AssertSuccess();
        }

        Assert.Equal(["left", "right"], swarm.Executions());
    }
}
