using Xunit;

namespace Swarm.EndToEndTests;

[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class LoggedValueTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    [RequiresTool("nats-server")]
    public async Task A_small_value_outlives_its_agent_and_a_large_one_is_computed_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        swarm.Home.File("c.cs", $$"""
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("values");
            var seen = c.Step("seen").Bash($"until [ -e {{swarm.Home.File("seen")}} ]; do sleep 0.1; done").On("a");
            var here = c.Step("here").Call(() => 6).On("a");
            here.Activity.After(seen);
            var small = c.Step("small").Call(x => x * 7, here).On("b");
            var large = c.Step("large").Map(Enumerable.Range(0, 24), Large);
            var gate = c.Step("gate").Bash($"until [ -e {{swarm.Home.File("gate")}} ]; do sleep 0.1; done").On("a");
            var script = c.Step("script").Bash($"cat {small} > {Out("copy")}").After(gate).On("a");
            var next = c.Step("next").Call((x, copy) => $"{x + 1} {Text(copy.Path)}", small, script.Output);
            await c.DispatchAsync();
            Console.WriteLine($"= {await next} {await small} {(await large).Sum(text => text.Length)}");
            static string Text(string path) => File.ReadAllText(path).Trim();
            static string Large(int i)
            {
                File.AppendAllText("{{swarm.ExecutionLog}}" + Environment.GetEnvironmentVariable("SWARM_AGENT"), "x");
                while (!File.Exists("{{swarm.ExecutionLog}}b")) Thread.Sleep(50);
                return new string((char)('a' + i), 3000);
            }
            """);

        // Otherwise the command follows the log of a slow call, and so shows the call, which writes its value.
        await using ChildProgram run =
            swarm.Home.Start(["campaign", "run", "c.cs", "--agent", "a", "--output", "quiet"]);
        string id = await swarm.Queries.WaitUntilKnownAsync("last", "a", s_limit);
        int completed = 0;
        await swarm.Queries.FollowAsync(id, "a", s_limit, change =>
        {
            // Looking the campaign up has shown it, which writes the values that exist by then.
            swarm.Open("seen");
            return change.State != Model.ActivityState.Completed || ++completed < 27;
        });
        Assert.False(Directory.Exists(Path.Combine(swarm["a"].StateFolder, "data", "campaigns", id, "here")));

        await swarm["b"].KillAsync();
        swarm.Open("gate");

        CommandResult result = (await run.WaitAsync(s_limit)).AssertSuccess();
        Assert.Contains("= 43 42 42 72000", result.Error);
        Assert.Contains("so it is computed again", result.Error);
        foreach ((string path, string value) in new[]
        {
            ($"{id}/small/value.json", "42"), ($"a://campaigns/{id}/here/value.json", "6"),
        })
        {
            (await swarm.RunAsync("data", "get", path, value, "--agent", "a")).AssertSuccess();
            Assert.Equal(value, File.ReadAllText(swarm.Home.File(value)).Trim());
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_call_that_ends_while_its_agent_is_away_keeps_its_value_and_no_call_sees_files_of_another()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        swarm.Home.File("c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("values");
            var seen = c.Step("away").Call(() =>
            {
                File.AppendAllText("{{swarm.ExecutionLog}}", "away - -\n");
                while (!File.Exists("{{swarm.Home.File("gate")}}")) Thread.Sleep(50);
                File.WriteAllText("{{swarm.Home.File("ended")}}", "");
                return "kept";
            });
            for (int i = 0; i < 9; i++)
            {
                seen = c.Step("next", i).Call((before, turn) =>
                {
                    string[] places = ["note", ".swarm-code/note", "../note"];
                    string found = $"{before} {places.Count(File.Exists)}";
                    if (turn % 3 == 1) File.WriteAllText(places[turn / 3], "");
                    return found;
                }, seen, i);
            }

            await c.DispatchAsync();
            """);
        (await swarm.RunAsync("campaign", "run", "c.cs", "--detach")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Count == 1, s_limit, "the call has started");

        await swarm["a"].KillAsync();
        swarm.Open("gate");
        await Until.HoldsAsync(() => File.Exists(swarm.Home.File("ended")), s_limit, "the call has ended");
        await swarm["a"].StartAsync();

        Assert.Equal("Completed", (await swarm.WaitForEndAsync("values", "a")).State);
        Assert.Single(swarm.Executions());
        (await swarm.RunAsync("data", "get", "values/next-8/value.json", "last")).AssertSuccess();
        Assert.Equal("\"kept 0 0 0 0 0 0 0 0 0\"", File.ReadAllText(swarm.Home.File("last")).Trim());
    }
}
