using System.Reflection;
using System.Text.Json;
using Swarm.Model;
using Swarm.Plugins.Shell;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Hosting;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>A cache or a setting in a static field works, and no other change of one is silent.</summary>
[Collection(nameof(ProcessSettings))]
public sealed class StaticFieldTests : IDisposable
{
    private const string Types = """
        static class S
        {
            static Dictionary<int, long> s_known = [];
            static Version? s_model, s_shared;
            static readonly List<int> s_settings = [];
            static readonly long s_seed = Random.Shared.NextInt64();
            public static List<int> Shown { get; } = [];
            public static int Unused { get; set; }
            public static long Of(int n) => s_known.TryGetValue(n, out long v) ? v : s_known[n] = n;
            public static int Predict(int n) => (s_model ??= new(1, 2)).Major;
            public static int Explain(int n) => (s_shared ??= new(1, 2)).Minor;
            public static int Score(int n) => (s_shared ??= new(1, 2)).Major;
            public static void Configure() => s_settings.Add(1);
            public static int Configured(int n) => s_settings.Count;
            public static long Seeded(int n) => s_seed;
            public static Random? Draws;
            public static int Count;
        }
        """;

    private static readonly Dictionary<int, int> s_known = [];
    private static Uri s_address = new("urn:b");

    private readonly CompiledCampaigns _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("S.Unused = 1;", "S.Of", "")]
    [InlineData("", "S.Predict", "")]
    [InlineData("", "S.Explain", "")]
    [InlineData("", "n => typeof(S).GetMethods().Length", "")]
    [InlineData("S.Of(1);", "n => typeof(S).IsClass", "your program has changed the static field 'S.s_known'")]
    [InlineData("S.Of(1);", "S.Of", "your program has changed the static field 'S.s_known'")]
    [InlineData("S.Predict(1);", "S.Predict", "your program has changed the static field 'S.s_model'")]
    public async Task A_cache_is_dispatched_also_if_the_program_has_used_it(string use, string function, string warning)
    {
        Campaign campaign = _programs.Run($"{use} _ = c.Step(\"a\").Call({function}, 1);", Types).Campaign;

        Assert.Equal(warning, string.Concat((await campaign.FreezeAsync(default)).Warnings).Split(',')[0]);
    }

    [Theory]
    [InlineData("S.Configure();", "S.Configured", "S.s_settings = [1]")]
    [InlineData("S.Shown.Add(2);", "n => S.Shown.Count", "S.Shown = [2]")]
    [InlineData("S.Unused = 3;", "n => S.Unused", "S.Unused = 3")]
    [InlineData("int.TryParse(\"4\", out S.Count);", "n => S.Count", "S.Count = 4")]
    [InlineData("", "S.Seeded", "S.s_seed = ")]
    public async Task A_setting_of_the_program_is_sent(string use, string function, string shown)
    {
        ActivitySpec call = await CallOfAsync(use, function);

        Assert.StartsWith(shown, CallDetails.Of(call, null)!.Arguments[^1]);
    }

    [Fact]
    public async Task Another_value_gets_another_key_and_another_host()
    {
        ActivitySpec[] calls =
        [
            await CallOfAsync("S.Count = int.Parse(direct.GetValueOrDefault(\"\", \"1\"));", "n => S.Count"),
            await CallOfAsync("S.Count = 1;", "n => S.Count"),
            await CallOfAsync("S.Count = 2;", "n => S.Count"),
        ];

        Assert.Equal(CallKey.Of(calls[0]), CallKey.Of(calls[1]));
        Assert.NotEqual(CallKey.Of(calls[1]), CallKey.Of(calls[2]));
        Assert.Equal(2, calls.DistinctBy(one => one.Environment[FunctionCalls.CodeVariable].Split('-')[1]).Count());
    }

    [Theory]
    [InlineData("S.Draws = new(1);", "n => S.Draws!.Next()", "", "'S.Draws', but the type Random cannot be sent")]
    [InlineData("S.Count = 1;", "n => S.Count", "S.Count = 2;", "'S.Count', which has changed since the step")]
    [InlineData("S.Configure();", "S.Configured", "S.Configure();", "'S.s_settings', which has changed since")]
    [InlineData("S.Shown.Add(1);", "n => S.Shown.Count", "S.Shown.Clear();", "'S.Shown', which has changed since")]
    [InlineData("", "S.Configured", "S.Configure();", "'S.s_settings' has changed")]
    [InlineData("S.Count = 1;", "n => S.Count++", "", "'S.Count' has changed")]
    [InlineData("", "n => S.Count", "_ = c.Step(\"b\").Call(() => S.Count = 1);", "assigned by one function")]
    public async Task A_field_that_would_differ_is_refused(string use, string function, string later, string problem)
    {
        Campaign campaign = _programs.Run($"{use} _ = c.Step(\"a\").Call({function}, 1); {later}", Types).Campaign;

        CampaignInvalidException refusal =
            await Assert.ThrowsAsync<CampaignInvalidException>(() => campaign.FreezeAsync(default));

        Assert.Contains(problem, Assert.Single(refusal.Problems).What);
    }

    [Theory]
    [InlineData(nameof(s_known))]
    [InlineData(nameof(s_address))]
    public void Each_call_after_a_change_succeeds_with_a_warning(string name)
    {
        FieldInfo field = typeof(StaticFieldTests).GetField(name, Closures.OwnMembers)!;
        JsonElement call = JsonElement.Parse($$"""{"statics": [["", "{{name}}", "{{StateDigest.Of(field)}}"]]}""");
        StaticWatch watch = new(_ => typeof(StaticFieldTests));
        watch.Begin(call);
        Assert.Null(watch.End(call));

        (s_known[s_known.Count], s_address) = (1, new($"{s_address}b"));
        string? first = watch.End(call);
        watch.Begin(call);

        Assert.Contains(name, first);
        Assert.Equal(first, ProcessOutcome.DescribeSuccess($"x{FunctionCalls.Warned}{watch.End(call)}\n").Warning);
    }

    private async Task<ActivitySpec> CallOfAsync(string use, string function) =>
        (await _programs.Run($"{use} _ = c.Step(\"a\").Call({function}, 1);", Types).Campaign.FreezeAsync(default))
            .Graph.Activities[0];
}
