using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A user recreates the attempts of a failed campaign with <c>swarm activity debug</c>.</summary>
[Trait("Tier", "Full")]
public sealed class DebugTests : IAsyncLifetime
{
    private const string Text = "it's $(touch x) `y`\n\"z\"";

    private const string Source = """"
        using Swarm.Sdk;
        using static Swarm.Sdk.StepFile;

        var c = new Campaign("debug");
        var make = c.Step("make").Bash($"mkdir -p {Out("d")}/empty; seq 3 > d/n; echo a > d/a.txt");
        var bad = c.Step("bad").Bash($"false > {Out("never")}");
        c.Step("find").Bash($"""
            mkdir {Out("hits")}; test -d {make}/empty; cat {make}/n {new UserFile("mine")}/x; ./tool.sh
            printenv API_TOKEN >/dev/null || echo more | tee -a {make}/n {new UserFile("mine")}/x >/dev/null
            printf '%s|' "$TEXT" "$SWARM_ACTIVITY" "$SWARM_CORES" "$(printenv a.b)" "$(printenv STRAY API_TOKEN)"
            yes | head -n 1 || exit
            """).Reads("tool.sh").Env("TEXT", "it's $(touch x) `y`\n\"z\"")
            .Env("a.b", "odd").Env("API_TOKEN", "hunter22");
        c.Step("gaps").Bash($"cat {bad} {new UserFile("gone")} {make}/n");
        c.Step("report").Bash($"cat {new[] { make.Output["d/n"], bad.Output }.Survivors()}; echo $SWARM_MISSING");
        c.ForEachFile("each", make.Output["d"], (body, file) => body.Step("show").Bash($"cat {file}"));
        c.Step("paths").Bash("cat @agentdir/make/d/n store/y > @outputdir/copy; cat copy")
            .Reads("@agentdir/make/d/n", "repository://store").Writes("copy");
        c.Step("words").Run("cat", make.Output["d/n"]).Reads(make.Output["d/n"]);
        c.Noop("idle");
        await c.DispatchAsync();
        """";

    private TestHome Home { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [RequiresTool("nats-server", "tmux")]
    public async Task An_attempt_runs_again_from_private_copies()
    {
        Home.Script("tool.sh", "echo tool");
        Home.Script("mine/x", "");
        Home.File("mine/x", "mine\n");
        Home.File("gone", "");
        Directory.CreateDirectory(Home.File("root/store"));
        Home.File("root/store/y", "stored\n");
        Directory.CreateDirectory(Home.File("config/swarm"));
        Home.File("config/swarm/local.yaml", $"plugins: [noop, shell, expand]\nfabric:\n  root: {Home.File("root")}\n");
        CommandResult run = await RunAsync("campaign", "run", Home.File("c.cs", Source));
        Assert.True(run.ExitCode == 1, run.Output + run.Error);
        Assert.Matches(@"reproduce: swarm activity debug \S+/find --local", run.Output);
        File.Delete(Home.File("gone"));

        // An unfinished campaign keeps the agent running, which saves a start for each further command.
        string hold = Home.File("hold.cs", """
            var c = new Swarm.Sdk.Campaign("hold");
            c.Approval("hold");
            await c.DispatchAsync();
            """);
        (await RunAsync("campaign", "run", hold, "--detach")).AssertSuccess();

        JsonElement shown = (await RunAsync("activity", "show", "debug/find", "-o", "json")).AssertSuccess().Json;
        Dictionary<string, string?> variables = shown.GetProperty("variables").EnumerateArray()
            .ToDictionary(one => one.GetProperty("name").GetString()!, one => one.GetProperty("value").GetString());
        Assert.Equal(("odd", "***"), (variables["a.b"], variables["API_TOKEN"]));

        // 141 is the end of 'yes' by SIGPIPE, as in the attempt.
        CommandResult again = await DebugAsync("find", "--run", "--to", "it's here");
        Assert.Equal((141, $"1\n2\n3\nmine\ntool\n{Text}|find|1|odd||y"), (again.ExitCode, again.Output));
        Assert.Contains("the secret API_TOKEN is not copied", again.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter22", File.ReadAllText(Home.File("it's here/env.sh")), StringComparison.Ordinal);
        Assert.Equal("mine\n", File.ReadAllText(Home.File("mine/x")));
        (await DebugAsync("find", "--to", "it's here")).AssertRefused(2, "new or empty folder");

        Assert.Equal("1\n2\n3\nbad", (await DebugAsync("report", "--run")).AssertSuccess().Output);
        Assert.Equal("a", (await DebugAsync("each.show.a", "--run")).AssertSuccess().Output);
        Assert.Equal("1\n2\n3\nstored", (await DebugAsync("paths", "--run")).AssertSuccess().Output);
        Assert.Equal("1\n2\n3", (await DebugAsync("words", "--run")).AssertSuccess().Output);
        CommandResult gaps = (await DebugAsync("gaps", "--run", "-o", "json"))
            .AssertRefused(4, "'in/bad/never'", "'bad' failed", "'in/gone'", "this machine has no such file");
        Assert.Equal(2, gaps.Json.GetProperty("missingInputs").GetArrayLength());
        Assert.Equal("1\n2\n3\n", File.ReadAllText(Home.File("debug-gaps/view/gaps/in/make/d/n")));
        (await DebugAsync("idle")).AssertRefused(2, "'noop' does not start one plain program");
        Assert.False(Directory.Exists(Home.File("debug-idle")));

        await using TestTerminal terminal = await TestTerminal.StartAsync(
            Home, ["env", "SHELL=/bin/sh", .. SwarmBinary.Command, "activity", "debug", "debug/find", "--local"]);
        await terminal.WaitForTextAsync("'exit' leaves it");
        await terminal.PressAsync(
            "../../run.sh >/dev/null; API_TOKEN=own ../../run.sh; echo $SWARM_ACTIVITY$?; exit 7", "Enter");
        await terminal.WaitForTextAsync("find141");
        await terminal.WaitForTextAsync("|odd|own|");
        Assert.Equal(7, await terminal.WaitForExitAsync());
    }

    private Task<CommandResult> DebugAsync(string activity, params string[] flags) =>
        RunAsync(["activity", "debug", "debug", activity, .. flags]);

    private async Task<CommandResult> RunAsync(params string[] arguments)
    {
        await using ChildProgram program =
            Home.Start([.. arguments, "--local"], new("XDG_CONFIG_HOME", Home.File("config")), new("STRAY", "1"));
        return await program.WaitAsync(TimeSpan.FromMinutes(2));
    }
}
