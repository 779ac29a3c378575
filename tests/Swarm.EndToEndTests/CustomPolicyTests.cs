using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Experiments whose policy is a C# file, which is compiled and run in its own process.</summary>
[Trait("Tier", "Full")]
public sealed class CustomPolicyTests : IAsyncLifetime
{
    /// <summary>The built-in policy sjf, which misbehaves as a variable says.</summary>
    internal const string Policy = """
        using Swarm.Model.Scheduling;
        class Shortest : IPolicy
        {
            public double Priority(Job job) => Act() - job.EstimatedSeconds;
            public Offer Choose(Job job, IReadOnlyList<Offer> offers) => offers.MinBy(one => Act() + one.WaitSeconds)!;
            static int Act()
            {
                switch (Environment.GetEnvironmentVariable("MISCHIEF"))
                {
                    case "throw": throw new InvalidOperationException("oops");
                    case "loop": File.WriteAllText("looping", ""); while (true) { }
                    case "recurse": return 1 + Act();
                    case "print": Console.WriteLine("thinking"); return 0;
                    default: return 0;
                }
            }
        }
        """;

    private const string Simulated = """
        agents: [{count: 2, cores: 2}, {count: 1, cores: 1, speed: 3}]
        workload: {jobs: 20, duration: 1s..4s, estimateError: 2x}
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);

    private readonly TestHome _home = new();

    public async ValueTask InitializeAsync() => await File.WriteAllTextAsync(_home.File("my policy.cs"), Policy);

    public ValueTask DisposeAsync() => _home.DisposeAsync();

    [Fact]
    public async Task A_copy_of_sjf_has_its_schedule_and_a_failing_policy_has_the_defaults_with_a_warning()
    {
        string sjf = (await RunAsync(Simulated, "", "--set", "policy=sjf")).Events;
        string standard = (await RunAsync(Simulated, "", "--set", "policy=swarm")).Events;
        Assert.NotEqual(sjf, standard);

        Outcome copy = await RunAsync(Simulated, "print");
        Assert.Equal((sjf, 0), (copy.Events, copy.FallbackPercent));
        Assert.Contains("thinking", copy.Result.Error);

        foreach ((string mischief, string timeout, string cause) in new[]
        {
            ("throw", "5m", "InvalidOperationException in line 10: oops"),
            ("recurse", "5m", "look for a stack overflow"),
            ("loop", "200ms", "no answer within 0.2 s"),
        })
        {
            Outcome failed = await RunAsync(Simulated, mischief, "--again", "--set", $"policyTimeout={timeout}");
            Assert.Equal((standard, 100), (failed.Events, failed.FallbackPercent));
            Assert.Contains(cause, failed.Result.Output);
            Assert.Contains(cause, File.ReadAllText(_home.File("out/report.html")));
        }

        Assert.Contains("already in", (await RunAsync(Simulated, "")).Result.Error);
        _home.File("my policy.cs", $"{Policy}// edited");
        Assert.Equal(sjf, (await RunAsync(Simulated, "")).Events);
    }

    [Theory]
    [InlineData("job.EstimatedSeconds", "job.TrueSeconds", @"my policy.cs\(4,\d+\): error CS1061")]
    [InlineData(" : IPolicy", "", "my policy.cs is not a usable policy: 0 classes implement IPolicy")]
    [InlineData("using", "#:include other.cs\nusing", "my policy.cs.*1.*a policy is one file")]
    public async Task A_check_shows_what_is_wrong_with_the_file(string right, string wrong, string message)
    {
        _home.File("my policy.cs", Policy.Replace(right, wrong));
        await using ChildProgram lab = Start(Simulated, "", "--check");

        CommandResult result = await lab.WaitAsync(s_limit);

        Assert.Matches(message, result.Error);
        Assert.Equal(2, result.ExitCode);
    }

    [Fact]
    public async Task A_policy_in_an_endless_loop_does_not_outlive_a_killed_lab()
    {
        await using ChildProgram lab = Start(Simulated, "loop");
        await Until.HoldsAsync(() => lab.HasExited || File.Exists(_home.File("looping")), s_limit, "the policy loops");
        using System.Diagnostics.Process parent = System.Diagnostics.Process.GetProcessById(lab.ProcessId);

        parent.Kill();

        await Until.HoldsAsync(() => _home.ProcessIds().Count == 0, s_limit, "the policy's process ends");
    }

    [RequiresTool("nats-server")]
    public async Task A_real_agent_follows_the_policy_replays_without_it_and_survives_an_endless_loop()
    {
        const string Real = "backend: local\nagents: {count: 1, cores: 1}\nworkload: {jobs: 3, duration: 500ms}";
        string recording = _home.File("recording");
        _home.File("my policy.cs", Policy.Replace("- job.EstimatedSeconds", "+ job.Name[^1]"));

        Assert.Equal(0, (await RunAsync(Real, "", "--set", $"settings.record={recording}")).FallbackPercent);

        await using ChildProgram replay =
            ChildProgram.Start([.. SwarmBinary.Simulator, "--replay", recording], AmbientEnvironment.Variables);
        Assert.Matches(
            @"(?s)-> run \S+/2#1.*-> run \S+/1#1.*-> run \S+/0#1.*nothing wrong",
            (await replay.WaitAsync(s_limit)).AssertSuccess().Output);

        Outcome looped = await RunAsync(Real, "loop", "--set", "policyTimeout=200ms");
        Assert.Equal(100, looped.FallbackPercent);
        Assert.Contains("no answer within 0.2 s", looped.Result.Output);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3, 100)]
    public async Task Choose_decides_the_placements_that_have_several_offers(int agents, int percent)
    {
        Outcome run = await RunAsync($"agents: {agents}\nworkload: {{jobs: 2}}", "");
        Assert.Equal(percent, run.Result.Json.GetProperty("cases")[0].GetProperty("policy_choice_percent").GetDouble());
        Assert.Equal(percent == 0, run.Result.Output.Contains("Choose decided only 0 of 2 placements"));
    }

    private ChildProgram Start(string experiment, string mischief, params string[] flags) => _home.Start(
        [
            "lab", "run", _home.File("lab.yaml", $"{experiment}\npolicy: my policy.cs\npolicyTimeout: 5m\nseeds: 1"),
            "--to", "out", "-o", "json", .. flags,
        ],
        [new("MISCHIEF", mischief), TestHome.Recompiling]);

    private async Task<Outcome> RunAsync(string experiment, string mischief, params string[] flags)
    {
        await using ChildProgram lab = Start(experiment, mischief, flags);
        CommandResult result = (await lab.WaitAsync(s_limit)).AssertSuccess();
        JsonElement metrics = result.Json.GetProperty("cases")[0];
        Assert.Equal(100, metrics.GetProperty("completed_percent").GetDouble());
        Assert.Empty(_home.ProcessIds());
        return new Outcome(
            result,
            File.ReadAllText(_home.File("out/events.csv")),
            metrics.TryGetProperty("policy_fallback_percent", out JsonElement percent) ? percent.GetDouble() : -1);
    }

    private sealed record Outcome(CommandResult Result, string Events, double FallbackPercent);
}
