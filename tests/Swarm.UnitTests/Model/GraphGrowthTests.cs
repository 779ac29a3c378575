using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>An agent that grows a graph and one that loads it from a snapshot must have the same.</summary>
public sealed class GraphGrowthTests
{
    private static readonly string[] s_words = ["liver", "lung", "skin", "s1", "s2"];

    internal static void AssertEqualsRebuilt(CampaignGraph grown) => Assert.Equal(
        Describe(CampaignGraph.Create(grown.Id, grown.Name, [.. grown.Activities], grown.Files, grown.Settings)),
        Describe(grown));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_version_equals_a_rebuilt_graph_whatever_else_is_grown_from_it(int seed)
    {
        Random random = new(seed);
        List<CampaignGraph> versions = [Build(existing: 150, generators: 40)];
        foreach (int block in Enumerable.Range(0, 40).OrderBy(_ => random.Next()))
        {
            Grow(versions[^1], block, RandomBody(random));
            versions.Add(Grow(versions[^1], block, RandomBody(random)));
        }

        Assert.True(versions[^1].Activities.Count > 300);
        versions.ForEach(AssertEqualsRebuilt);
    }

    [Fact]
    public void A_clash_with_an_earlier_generator_and_a_cycle_are_refused()
    {
        ActivitySpec saver = Step("save") with { Results = [new("out", "same")] };
        CampaignGraph graph = Grow(Build(10, 2), 0, new([saver], []));
        string Refusal(params ActivitySpec[] body) =>
            Assert.Throws<SwarmException>(() => Grow(graph, 1, new(body, []))).Message;

        Assert.Contains("and so does 'b0.save'", Refusal(saver));
        Assert.Contains("a cycle", Refusal(Step("x") with { After = ["y"] }, Step("y") with { After = ["x"] }));
        Assert.Contains("its name is taken", Refusal(Step("expand")));
    }

    [Fact]
    public void Growing_a_large_graph_allocates_little_more_than_growing_a_small_one()
    {
        static long Allocated(int existing)
        {
            SubCampaign body = new([.. Enumerable.Range(0, 10).Select(i => Step($"j{i}"))], []);
            CampaignGraph graph = Grow(Build(existing, 2), 0, body);
            long before = GC.GetAllocatedBytesForCurrentThread();
            Grow(graph, 1, body);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.InRange(Allocated(20_000), 0, 2 * Allocated(200));
    }

    private static List<string> Describe(CampaignGraph graph) =>
    [
        $"{graph.GeneratedBytes} {string.Join(',', graph.NamedKinds.All)}",
        .. graph.Hooks.Select(one => $"{one.Target}: {string.Join(',', one.Hooks)}"),
        .. graph.Activities.Select((activity, i) => string.Join(
            ' ',
            activity.Name,
            graph.TryFind(activity.Name, out int found) ? found : -1,
            (graph.Rank(i), graph.Kind(i), graph.NamedKinds.IndexOf(i), graph.OptionalParents.Any(i)),
            string.Join(',', graph.Parents(i).ToArray().Select(one => (one, graph.OptionalParents.Contains(i, one)))),
            string.Join(',', graph.Children(i).ToArray()))),
    ];

    private static SubCampaign RandomBody(Random random)
    {
        string[] names = [.. s_words.Where(_ => random.Next(3) > 0)];
        List<ActivitySpec> body =
        [
            .. names.Select((name, i) => Step(name) with
            {
                Arguments = [$"tool{random.Next(50)}"],
                After = [.. names.Skip(i + 1).Append("a0").Where(_ => random.Next(2) == 0)],
                ExpectedTime = TimeSpan.FromSeconds(random.Next(3) * random.Next(50)),
            }),
            .. names.Take(random.Next(2)).Select(name => Step("hook") with { Hook = new(HookEvent.End, name) }),
        ];
        return new(body, [.. names.Append("a0").Where(_ => random.Next(2) == 0).Select(name =>
            new ActivityInput(new DataRef.Output(name, ""), name) { IsIfCompleted = names.Length == 3 })]);
    }

    private static CampaignGraph Grow(CampaignGraph graph, int block, SubCampaign body)
    {
        Assert.True(graph.TryFind(Expansion.GeneratorOf($"b{block}"), out int generator));
        return Expander.Grow(graph, generator, new([], body));
    }

    private static CampaignGraph Build(int existing, int generators) => CampaignGraph.Create(
        CampaignId.New(),
        "grown",
        [
            .. Enumerable.Range(0, existing).Select(i => Step($"a{i}") with { After = i > 0 ? [$"a{i / 2}"] : [] }),
            .. Enumerable.Range(0, generators).SelectMany(i =>
                new Expansion(ExpansionKind.SubCampaign, $"b{i}") { Bounds = new() }.ToActivities(
                    Step($"b{i}") with { Outputs = [], After = [$"a{existing - 1 - i}", i > 2 ? $"b{i / 3}" : "a1"] },
                    new DataRef.Output("a0", "out"))),
        ],
        []);

    private static ActivitySpec Step(string name) =>
        new() { Name = name, Plugin = "shell", Outputs = [new DataRef.Relative("out")] };
}
