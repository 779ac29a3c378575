using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>One campaign has an instrument at a time.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class InstrumentTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task A_canceled_call_keeps_the_instrument_until_its_method_has_returned()
    {
        await using TestSwarm swarm = await StartAsync();
        (string moving, string go) = (swarm.Home.File("moving"), swarm.Home.File("go"));
        CommandResult run = await RunAsync(swarm.Home, $$"""
            var stage = c.Service("stage").Create(() => new object()).Uses("tem");
            var move = c.Step("move").Call(stage, _ =>
            {
                File.WriteAllText("{{moving}}", "");
                SpinWait.SpinUntil(() => File.Exists("{{go}}"));
                File.Delete("{{moving}}");
            });
            await c.Step("moving").Run("sh", "-c", "until [ -e {{moving}} ]; do sleep 0.1; done");
            move.Cancel();
            var read = c.Step("read").Run("test", "!", "-e", "{{moving}}").Uses("tem");
            await c.Step("beside").Run("true");
            await c.Step("let-go").Run("touch", "{{go}}");
            await read;
            """);

        run.AssertSuccess();
    }

    [RequiresTool("nats-server")]
    public async Task Campaigns_that_share_a_stage_read_only_at_their_own_positions()
    {
        await using TestSwarm swarm = await StartAsync();
        string stage = swarm.Home.File("stage");
        Write(swarm.Home, $$"""
            for (int scan = 0; scan < 5; scan++)
            {
                await using var held = await c.HoldAsync("tem");
                await c.Step("meet", scan).Run("sh", "-c", "{{swarm.WaitFor("queued")}}");
                for (int x = 10 * scan; x < 10 * scan + 10; x++)
                {
                    var move = c.Step("move", x).Bash($"echo {args[0] + x} > {{stage}}").Uses("tem");
                    await move;
                    var read = c.Step("read", x).Bash($"grep -x {args[0] + x} {{stage}}").On("scope");
                    if (x % 10 < 9) await read;
                }
            }
            """);

        Task<CommandResult>[] runs = [Run("one"), Run("two")];
        await WaitForStatusAsync(swarm, "has the instrument 'tem'; next: campaign");
        swarm.Open("queued");

        Assert.All(await Task.WhenAll(runs), run => run.AssertSuccess());
        Assert.DoesNotContain("instrument", (await swarm.RunAsync("status")).Output);

        Task<CommandResult> Run(string id) => RunAsAsync(swarm, id);
    }

    [RequiresTool("nats-server")]
    public async Task The_next_holder_begins_when_the_canceled_one_has_stopped_and_cleaned_up()
    {
        await using TestSwarm swarm = await StartAsync();
        string log = swarm.ExecutionLog;
        Write(swarm.Home, $$"""
            await using var held = await c.HoldAsync("tem");
            await using var shutter = await c.SetUpAsync(Say("open"), () => Say("close"));
            if (args[0] == "one")
            {
                await c.Step("expose").Run("sh", "-c",
                    "trap 'sleep 1; echo stopped >> {{log}}; exit' TERM; echo expose >> {{log}}; sleep 300 & wait");
            }

            Activity Say(string word) => c.Step(word).Bash($"echo {word} {args[0]} >> {{log}}").Uses("tem");
            """);
        Task<CommandResult> one = Run("one");
        await Until.HoldsAsync(() => swarm.Executions().Contains("expose"), Limit, "the first holder exposes");
        Task<CommandResult> two = Run("two");
        await WaitForStatusAsync(swarm, "next: campaign two");
        Task<CommandResult> three = Run("three");
        await WaitForStatusAsync(swarm, ", campaign three");

        Assert.Contains("number 2 in the queue", (await swarm.RunAsync("campaign", "show", "three")).Output);
        (await swarm.RunAsync("campaign", "cancel", "three")).AssertSuccess();
        (await three).AssertEnded(ExitCode.Canceled);
        (await swarm.RunAsync("campaign", "cancel", "one")).AssertSuccess();

        (await one).AssertEnded(ExitCode.Canceled);
        (await two).AssertSuccess();
        Assert.Equal(["open one", "expose", "stopped", "close one", "open two", "close two"], swarm.Executions());

        Task<CommandResult> Run(string id) => RunAsAsync(swarm, id);
    }

    [RequiresTool("nats-server")]
    public async Task An_unknown_instrument_is_refused_and_an_edited_program_holds_a_known_one_again()
    {
        await using TestSwarm swarm = await StartAsync();
        string body = $$"""
            await using var held = await c.HoldAsync("tem");
            await c.Step("measure").Bash($"echo measured >> {{swarm.ExecutionLog}}").Uses("tem").AtMostOnce();

            """;

        CommandResult unknown = await RunAsync(swarm.Home, body.Replace("\"tem\"", "\"sem\""));
        CommandResult failed = await RunAsync(swarm.Home, body + "throw new Exception(\"a bug\");");
        CommandResult continued =
            await RunAsync(swarm.Home, body + "await c.Noop(\"next\").Uses(\"tem\");", "--continue");

        unknown.AssertEnded(ExitCode.NotFound, "no instrument 'sem' in its setting", "did you mean 'tem'");
        Assert.Equal(ExitCode.Failed, failed.ExitCode);
        continued.AssertSuccess();
        Assert.Equal(["measured"], swarm.Executions());
    }

    private static Task<CommandResult> RunAsAsync(TestSwarm swarm, string id) =>
        FinishAsync(swarm.Home, ["campaign", "run", "c.cs", "--id", id, "--", id]);

    private static Task WaitForStatusAsync(TestSwarm swarm, string text) => Until.HoldsAsync(
        async () => (await swarm.RunAsync("status", "--output", "json")).Json.GetRawText()
            .Replace("\\u0027", "'").Contains(text),
        Limit,
        $"the status says '{text}'");

    private async Task<TestSwarm> StartAsync()
    {
        TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddWithFlagsAsync("scope", ["--set", "instruments=tem", "--set", "cores=4"]);
        return swarm;
    }
}
