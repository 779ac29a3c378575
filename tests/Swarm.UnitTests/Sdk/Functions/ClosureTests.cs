using System.Text.Json;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Values;
using Xunit;
using static Swarm.Sdk.StepFile;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>A function arrives with the variables that it uses, or is refused by their name.</summary>
public sealed class ClosureTests
{
    [Fact]
    public async Task Each_kind_of_function_arrives_with_only_the_variables_that_it_uses()
    {
        Campaign unsendable = new("c");
        Assert.Equal("c", new Func<string>(() => unsendable.Name)());
        int outer = 10;
        Func<int, int> twice = x => 2 * x;
        int Local(int x) => x == 0 ? outer : Local(x - 1);

        foreach (int inner in new[] { 1 })
        {
            Assert.Equal(22, Send(() => twice(outer + inner))());
            Assert.Equal([11], Send(() => Enumerable.Range(0, 1).Select(_ => Local(3) + inner).ToArray())());
            Assert.Equal(11, await Send(async () => await Task.FromResult(outer) + inner)());
        }

        Assert.Equal(10, Send<Func<int, int>>(Local)(2));
        Assert.Equal(3, Send<Func<double, double>>(Math.Sqrt)(9));
        Assert.Equal("ABC", Send<Func<string>>("abc".ToUpperInvariant)());
        Assert.Equal((1, "a"), Send(Pair("a"))(1));
    }

    [Fact]
    public void A_variable_that_cannot_be_sent_is_named()
    {
        Random random = new();
        int total = 0;
        Func<int, int>? recursive = null;
        recursive = n => n == 0 ? 0 : recursive!(n - 1);

        Assert.Equal("it captures 'random', but the type Random cannot be sent", ProblemOf(() => random.Next()));
        Assert.Contains("assigns the captured variable 'total'", ProblemOf(() => total += 1));
        Assert.Contains("captures itself", ProblemOf(recursive));
        Assert.Contains("calls Out, Result or Log", ProblemOf(() => Out("x").Path));
        Assert.Contains("names Trigger.File", ProblemOf(() => Trigger.File.Path));
        Assert.Equal("its result: the type Random cannot be sent", ProblemOf(() => new Random()));
    }

    [Fact]
    public void A_random_generator_does_not_make_all_code_reachable()
    {
        CodeGraph graph = new([typeof(ClosureTests).Assembly]);
        Func<Random, int> draw = random => random.Next();

        CodeReach reach = new(graph, [draw.Method], []);

        Assert.DoesNotContain(reach.Reached, one => one.Node.Member == typeof(StepMistakeTests));
    }

    [Fact]
    public void A_variable_that_changes_before_the_dispatch_is_named()
    {
        List<CallDraft> calls = [];
        for (int i = 0; i < 1; i++)
        {
            int copy = i;
            calls.AddRange(Draft(() => i), Draft(() => copy));
        }

        Assert.StartsWith("it captures 'i', which has changed", Assert.Single(calls[0].FindChanges()).What);
        Assert.Empty(calls[1].FindChanges());
    }

    [Fact]
    public void A_map_cannot_capture_a_computed_list_in_which_it_would_not_find_its_item()
    {
        Campaign c = new("c");
        Future<int[][]> folds = c.Step("folds").Call(Array.Empty<int[]>);
        Future<string[]> names = c.Step("names").Call(Array.Empty<string>);

        Assert.Single(c.Step("a").Map(folds, fold => folds.Value.Count(one => one != fold)).Call.Problems);
        Assert.Empty(c.Step("b").Map(names, name => names.Value.Count(one => one != name)).Call.Problems);
    }

    [Fact]
    public void Captured_variables_that_share_an_object_still_do()
    {
        int[][] folds = [[1], [1]];
        IEnumerable<int[]> chosen = folds.Where(fold => fold.Length > 0);
        int[] last = folds[1];
        Func<int> find = () => Array.IndexOf(folds, last);

        Assert.Equal((1, 1), Send(() => (find(), chosen.Count(fold => fold == last)))());
    }

    [Fact]
    public void A_file_that_changes_before_the_dispatch_is_named()
    {
        FileInfo file = new(Path.GetTempFileName());
        CallDraft call = Draft((FileInfo one) => one.Length).WithArguments([file]);
        Assert.Empty(call.FindChanges());

        File.WriteAllText(file.FullName, "the next version");

        Assert.Contains(file.Name, Assert.Single(call.FindChanges()).What);
        file.Delete();
    }

    private static Func<int, (int, T)> Pair<T>(T second) => first => (first, second);

    private static CallDraft Draft(Delegate function) =>
        new(new Campaign("c"), CallMode.Call, function, function.GetType());

    private static string ProblemOf(Delegate function) => Assert.Single(Draft(function).Problems).What;

    private static T Send<T>(T function)
        where T : Delegate
    {
        CallDraft call = Draft(function);
        Assert.Empty(call.Problems);
        ValueReader reader = new("")
        {
            ReadFunction = (json, type, values) => Closures.Create(json, type, name => Type.GetType(name)!, values),
        };
        return (T)Source.Read(JsonElement.Parse(call.Function.Source.ToJsonString()), typeof(T), reader)!;
    }
}
