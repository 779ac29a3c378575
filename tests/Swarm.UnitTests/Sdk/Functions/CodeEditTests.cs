using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Simulation.Losses;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>After any edits, a call that keeps its key keeps its result, and unrelated calls keep their keys.</summary>
[Collection(nameof(ProcessSettings))]
public sealed partial class CodeEditTests : IDisposable
{
    // «STEPS¦A¦B» is an edit between two texts. It changes the results of these steps, and the key of no other but
    // those after a '+' and that of 'reflect'.
    private const string Statements = """
        «¦¦// A comment.»
        «¦¦int early = 4; Func<int> unrelated = () => early + Early(); static int Early() => new[] { 9, 8, 7 }[1];»
        «¦¦{ var o = new { Z = 1 }; Func<string, bool> empty = string.IsNullOrEmpty; Func<int> z = () => o.Z; }»
        await Task.CompletedTask;
        int offset = «capture¦1¦2»;
        Add("body", Twice, 3);
        Add("capture", n => Enumerable.Range(0, n).Sum(i => i + offset), 3);
        Add("anonymous", one => $"{one}", new { «anonymous¦A¦B» = 1 });
        Add("constant", n => n + Limits.Max + Limits.Default(), 1);
        Add("table", n => new[] { 1, 2, 3, «table¦4¦5» }.Sum() + Tables.Rates[n], 0);
        Add("iterator", n => Count(n).Sum() + Later(n).Result, 2);
        Add("enum", n => $"{(Color)n}", 1);
        Add("layout", n => System.Runtime.CompilerServices.Unsafe.SizeOf<Pair>(), 0);
        Add("json", n => System.Text.Json.JsonSerializer.Serialize(new Row()), 0);
        Add("generic", n => Sum<Unit>() + Create<Made>().Value, 0);
        Add("catch", Guarded, 0);
        Add("initializer", n => Seeded.Get(), 0);
        Add("package", n => Package.Tool.Describe(new Plain(), typeof(Named)), 0);
        Add("reflect", n => $"{Type.GetType("Hidden")!.GetMethod("Get")!.Invoke(null, null)}", 0);
        Add("base", n => AppContext.BaseDirectory == AppDomain.CurrentDomain.BaseDirectory, 0);
        Func<int, int> first = n => n + 1, second = n => n * 5;
        Add("order", all => all.Aggregate(1, (n, next) => next(n)), new[] { first, second, «order¦first¦second» });
        int[] left = new int[700], right = new int[700];
        Add("bundled", n => left.Length + right.Length + «bundled¦n¦-n», 1);
        Func<Shape, string> show = shape => $"{shape.Area} {shape}";
        _ = c.Step("future").Call(show, c.Step("make").Call(Make));
        (direct["future"], direct["make"]) = (show(Make()), "a square");
        Console.Out.Write(«¦""¦string.Empty»);

        void Add<T, TResult>(string name, Func<T, TResult> function, T value)
        {
            _ = c.Step(name).Call(function, value);
            direct[name] = $"{function(value)}";
        }

        static Shape Make() => new Square();
        static int Twice(int n) => Helper.Scale(n) «body¦+¦-» 1;
        static IEnumerable<int> Count(int n) { yield return n; yield return «iterator¦1¦2»; }
        static async Task<int> Later(int n) => await Task.FromResult(n) * «iterator¦10¦20»;
        static int Sum<T>() where T : IUnit => T.One;
        static T Create<T>() where T : new() => new();
        static int Guarded(int n)
        {
            try { try { return 1 / n; } catch («catch¦DivideByZeroException¦FormatException») { return 1; } }
            catch (Exception) { return 2; }
        }
        """;

    private const string Types = """
        «¦¦class Unused { public override string ToString() => string.Concat(new[] { 1 }.Select(n => $"{n}")); }»
        static class Helper
        {
            «¦¦public static string? Added(string? a) => new[] { a }.First(x => x == a);»
            public static int Scale(int n) => new[] { n }.Sum(x => x * «body¦10¦20»);
            «body¦¦public static int Sum(this int[] all, Func<int, int> of) => 1000 + of(all[0]);»
        }
        static class Limits
        {
            public const int Max = «constant¦10¦20», Other = «¦1¦2»;
            public static int Default(int n = «constant¦100¦200») => n;
        }
        static class Tables { public static readonly int[] Rates = [«table¦10¦20», 2, 3]; }
        static class Seeded
        {
            static Seeded() => Box.Value = «initializer¦1¦2»;
            public static int Get() => Box.Value;
        }
        static class Box { [ThreadStatic] public static int Value; }
        enum Color { Red, «enum¦Green¦Blue» }
        [System.Runtime.InteropServices.StructLayout((short)0, Pack = «layout¦1¦4»)]
        struct Pair { public byte A; public «layout¦int¦long» B; }
        class Row
        {
            [System.Text.Json.Serialization.JsonPropertyName(«json¦"a"¦"b"»)] public int A => «json¦1¦2»;
            «json¦¦public int Added { get; set; }»
            public int Unused() => «¦1¦2»;
        }
        interface IUnit { static abstract int One { get; } }
        class Unit : IUnit { public static int One => «generic¦1¦2»; }
        class Made { public int Value = «generic¦10¦20»; }
        abstract class Shape { public virtual int Area => «+make future¦0¦-1» + 5; }
        class Square : Shape
        {
            public override string ToString() => «+make future¦"square"¦"box"»;
            «+make future¦¦public override int Area => base.Area + 100;»
        }
        class Plain { public int ByName() => «package¦10¦20»; }
        static class Named { public static int ByName() => «package¦100¦200»; }
        static class Hidden { public static int Get() => «reflect¦1¦2»; }
        """;

    private const string Package = """
        namespace Package;
        public static class Tool
        {
            public static int Describe(object one, System.Type type) =>
                (int)type.GetMethod("ByName")!.Invoke(null, null)! +
                (int)one.GetType().GetMethod("ByName")!.Invoke(one, null)! + «package +base¦1¦2»;
        }
        """;

    private readonly CompiledCampaigns _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData(OptimizationLevel.Debug, 1)]
    [InlineData(OptimizationLevel.Release, 2)]
    public async Task A_resumed_run_equals_a_fresh_one_and_unrelated_edits_reuse(OptimizationLevel level, int seed)
    {
        _programs.Optimization = level;
        string source = string.Join('\0', Statements, Types, Package);
        Match[] edits = [.. Edit().Matches(source).Cast<Match>()];
        new Random(seed).Shuffle(edits);
        HashSet<int> applied = [];
        Dictionary<(string Step, string Key), string> stored = [];
        (Dictionary<string, string> Keys, Dictionary<string, string> Fresh) before = await RunAsync();

        // The edits of one round concern different steps, so none can hide another.
        foreach (Match[] round in edits.GroupBy(edit => edit.Groups["steps"].Value)
            .SelectMany(same => same.Index()).GroupBy(one => one.Index, one => one.Item)
            .SelectMany(round => round.Chunk(4)))
        {
            applied.UnionWith(round.Select(edit => edit.Index));
            (Dictionary<string, string> Keys, Dictionary<string, string> Fresh) after = await RunAsync();

            string[] steps =
                [.. round.SelectMany(edit => edit.Groups["steps"].Value.Split(' ')).Where(step => step != "")];
            Assert.All(
                steps.Where(step => step[0] != '+'), step => Assert.NotEqual(before.Fresh[step], after.Fresh[step]));
            Assert.Empty(after.Keys.Keys.Where(step => before.Keys[step] != after.Keys[step])
                .Except([.. steps.Select(step => step.TrimStart('+')), "reflect"]));
            before = after;
        }

        async Task<(Dictionary<string, string>, Dictionary<string, string>)> RunAsync()
        {
            string[] parts = Edit()
                .Replace(source, edit => edit.Groups[applied.Contains(edit.Index) ? "b" : "a"].Value).Split('\0');
            (Campaign campaign, Dictionary<string, string> fresh) = _programs.Run(parts[0], parts[1], parts[2]);
            Dictionary<string, string> keys = (await campaign.FreezeAsync(default)).Graph.Activities.ToDictionary(
                spec => spec.Name,
                spec => $"{CallKey.Of(spec)! with { Members = "" }} {string.Join(' ', CallKey.RestOf(spec).Inputs)}");
            foreach ((string step, string key) in keys)
            {
                stored.TryAdd((step, key), fresh[step]);
                Assert.Equal((step, fresh[step]), (step, stored[(step, key)]));
            }

            return (keys, fresh);
        }
    }

    [Theory]
    [InlineData("n * 2", "n * 3", "Stats.Scale")]
    [InlineData("x + 1", "x + 2", "Local")]
    [InlineData("Local(n)", "Local(-n)", "lambda:Main")]
    [InlineData("Red", "Blue", "Color")]
    public async Task The_key_names_what_has_changed(string before, string after, string name)
    {
        const string Source = """
            _ = c.Step("a").Call(n => $"{(Color)Local(n)}", 1);
            static int Local(int m) => new[] { m }.Sum(x => x + 1) + Stats.Scale(m);
            ¦enum Color { Red }
            static class Stats { public static int Scale(int n) => n * 2; }
            """;

        CallKey earlier = await KeyOfAsync(Source);

        Assert.Equal([name], (await KeyOfAsync(Source.Replace(before, after))).ChangedSince(earlier));

        async Task<CallKey> KeyOfAsync(string text) => CallKey.Of(
            (await _programs.Run(text.Split('¦')[0], text.Split('¦')[1]).Campaign.FreezeAsync(default))
            .Graph.Activities[0])!;
    }

    [Theory]
    [InlineData("lambda:Main", "a lambda in 'Main'")]
    [InlineData("file:data/w.txt", "the file 'data/w.txt' of the build")]
    [InlineData("Stats.Mean", "'Stats.Mean'")]
    public void A_message_says_what_kind_of_member_has_changed(string name, string text) =>
        Assert.Equal(text, CallKey.Describe(name));

    [Fact]
    public async Task A_new_anonymous_type_changes_only_the_keys_of_results_that_name_a_renumbered_one()
    {
        const string Statements = """
            _ = c.Step("plain").Call(one => $"{one}", (object)1);
            _ = c.Step("named").Call(() => (object)new { A = 1 });
            """;

        CallKey[] before = await KeysOfAsync(Statements);
        CallKey[] after = await KeysOfAsync($"static object Unused() => new {{ B = 1 }}; {Statements}");

        Assert.Equal([true, false], before.Zip(after, (one, other) => one == other));

        async Task<CallKey[]> KeysOfAsync(string text) =>
            [.. (await _programs.Run(text).Campaign.FreezeAsync(default)).Graph.Activities.Select(CallKey.Of)!];
    }

    [Theory]
    [InlineData("object", "new Rule()")]
    [InlineData("Base", "new Derived<Rule>(new())")]
    [InlineData("HashSet<int>", "new HashSet<int>(new Rule())")]
    [InlineData("IEnumerable<int>", "new HashSet<int>(new Rule())")]
    [InlineData("ILookup<int, int>", "new[] { 1 }.ToLookup(n => n, new Rule())")]
    [InlineData("IReadOnlyDictionary<int, int>", "new Dictionary<int, int>(new Rule())")]
    [InlineData("System.Collections.Frozen.FrozenSet<int>", "[]")]
    [InlineData("Package.Holder<int>", "new Package.Ruled<int> { Rule = new Rule() }")]
    public async Task The_key_covers_a_type_that_only_a_value_names(string type, string value)
    {
        string statements = $$"""
            _ = c.Step("use").Call(one => one is null, c.Step("make").Call(Make));
            static {{type}} Make() => {{value}};
            """;
        const string Declared = """
            record Base;
            record Derived<T>(T Value) : Base;
            class Rule : IEqualityComparer<int>
            {
                public bool Equals(int a, int b) => a == b;
                public int GetHashCode(int a) => 10;
            }
            """;
        const string Library = """
            namespace Package;
            public abstract class Holder<T>;
            public class Ruled<T> : Holder<T> { public object? Rule; }
            """;

        Assert.NotEqual(await CodeOfAsync(Declared), await CodeOfAsync(Declared.Replace("10", "20")));

        async Task<string> CodeOfAsync(string types) => CallKey.Of(
            (await _programs.Run(statements, types, Library).Campaign.FreezeAsync(default))
            .Graph.Activities.Single(spec => spec.Name == "use"))!.Code;
    }

    [Theory]
    [InlineData("=> 10", "=> 20", true)]
    [InlineData("class Rule", "class Other : Package.IRule { public int Get() => 5; } class Rule", true)]
    [InlineData("n + 1", "n + 2", false)]
    public async Task A_package_that_searches_for_types_can_reach_all_but_the_main_program(
        string before, string after, bool isChanged)
    {
        const string Source = """
            _ = c.Step("a").Call(() => Package.Rules.Sum());
            _ = c.Step("b").Call(n => n + 1, 1);
            ¦class Rule : Package.IRule { public int Get() => 10; }
            """;
        const string Scanner = """
            using System.Linq;
            namespace Package;
            public interface IRule { int Get(); }
            public static class Rules
            {
                public static int Sum() => System.Reflection.Assembly.GetCallingAssembly().GetTypes()
                    .Where(typeof(IRule).IsAssignableFrom)
                    .Sum(type => ((IRule)System.Activator.CreateInstance(type)!).Get());
            }
            """;

        string[] earlier = await CodeOfAsync(Source), later = await CodeOfAsync(Source.Replace(before, after));

        Assert.Equal([isChanged, !isChanged], earlier.Zip(later, (one, other) => one != other));

        async Task<string[]> CodeOfAsync(string text) =>
        [
            .. (await _programs.Run(text.Split('¦')[0], text.Split('¦')[1], Scanner).Campaign.FreezeAsync(default))
                .Graph.Activities.Select(spec => CallKey.Of(spec)!.Code),
        ];
    }

    [Theory]
    [InlineData("v c Mean=1", ProtocolVersion.CallKeys, "")]
    [InlineData("v d Mean=2", ProtocolVersion.CallKeys, "the code of 'Mean' changed")]
    [InlineData("w d", ProtocolVersion.CallKeys, "its code, the values that it gets changed")]
    [InlineData("v c Mean=1", ProtocolVersion.BadNodes, "the variable 'SWARM_CALL', the variable 'SWARM_CODE'")]
    public void All_agents_compare_the_keys_from_protocol_24(string key, int protocol, string reason) => Assert.All(
        EditCommand.ReasonsAfterEdit(key, protocol),
        found => Assert.Equal(reason, protocol < ProtocolVersion.CallKeys ? found[..reason.Length] : found));

    [GeneratedRegex("«(?<steps>[^¦]*)¦(?<a>[^¦]*)¦(?<b>[^»]*)»")]
    private static partial Regex Edit();
}
