using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>A function gives what it would give in the campaign's program, or says why it cannot.</summary>
[Collection<ProgramCollection>]
public sealed class FunctionMeaningTests(SoloSwarm solo, ITestOutputHelper output) : IDisposable
{
    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Small_programs_give_what_they_give_when_they_are_called_directly()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            using System.Collections.Concurrent;
            using System.Numerics;
            using System.Text.RegularExpressions;
            Environment.SetEnvironmentVariable("TZ", "Europe/Berlin");
            TimeZoneInfo.ClearCachedData();
            var c = new Swarm.Sdk.Campaign("direct");
            List<Func<Task>> checks = [];
            string[] words = ["to", "be", "To", "or", "not"];
            Check("date", () => new DateTime(2027, 1, 4, 0, 0, 0, DateTimeKind.Local), d => $"{d:s} {d.Kind}");
            Check("counts", () => words.CountBy(w => w, StringComparer.OrdinalIgnoreCase)
                .ToDictionary(StringComparer.OrdinalIgnoreCase), all => $"{all["TO"]}");
            Check("grid", () => new Dictionary<(int, int), double[]> { [(1, 2)] = new double[5000] },
                all => $"{all[(1, 2)].Length}");
            Check("groups", () => words.GroupBy(w => w.Length),
                all => string.Concat(all.Select(g => g.Key + g.Last())));
            Check("lookup", () => words.ToLookup(w => w, new ByLength()), all => string.Concat(all["xx"]));
            Check("sorted", () => words.OrderBy(w => w.Length).Select(w => new { w, w.Length }).ToList(),
                all => string.Concat(all));
            Check("row", () => new Dictionary<string, object?> { ["a"] = 1L, ["b"] = new Leaf<double>(2) },
                row => string.Concat(row.Values.Select(one => $"{one?.GetType()} {one}")));
            Check<Tree>("tree", () => new Fork(new Leaf<int>(1), new Leaf<string>("a")), tree => $"{tree}");
            Check("ring", () => { Node a = new(), b = new(); a.Next.Add(b); b.Next.Add(a); return a; },
                a => $"{a.Next.Single().Next.Contains(a)}");
            Check("heap", () => new PriorityQueue<string, int>(words.Select(w => (w, -w.Length))), all => all.Peek());
            Check("shared", () => new ConcurrentDictionary<BigInteger, Stack<int>> { [5] = new([1, 2]) },
                all => $"{all[5].Peek()}");
            Check("pattern", () => new Regex("^t", RegexOptions.IgnoreCase), rule => $"{words.Count(rule.IsMatch)}");
            Check("constant", () => Node.None, node => $"{node == Node.None}");
            Check("large", () => { Node a = new() { Data = new double[9000] }; a.Next.Add(a); return a; },
                a => $"{a.Data.Length} {a.Next.Contains(a)}");
            await c.DispatchAsync();
            await Task.WhenAll(checks.Select(check => check()));

            void Check<T>(string name, Func<T> make, Func<T, string> use)
            {
                T value = make();
                var made = c.Step($"{name}-make").Call(make);
                var passed = c.Step($"{name}-pass").Call(use, made).Configure(a => a.Env("TZ", "America/Lima"));
                var given = c.Step($"{name}-give").Call(use, value);
                var captured = c.Step($"{name}-capture").Map([1, 2], _ => use(value));
                var mapped = c.Step($"{name}-map").Map([1, 2], _ => make());
                var each = c.Step($"{name}-each").Map(mapped, use);
                checks.Add(async () =>
                {
                    string[] all = [use(await made), await passed, await given, .. await captured, .. await each];
                    Console.WriteLine(all.All(use(value).Equals) ? "= same" : $"= {name}: {string.Join(", ", all)}");
                });
            }

            abstract record Tree;
            record Leaf<T>(T Value) : Tree;
            record Fork(Tree Left, Tree Right) : Tree;
            class Node
            {
                public static readonly Node None = new();
                public HashSet<Node> Next = [];
                public double[] Data = [];
            }
            class ByLength : IEqualityComparer<string>
            {
                public bool Equals(string? a, string? b) => a?.Length == b?.Length;
                public int GetHashCode(string one) => one.Length;
            }
            """);

        result.AssertSuccess();
        Assert.Equal(Enumerable.Repeat("= same", 14), LinesOf(result));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Objects_keep_their_identity_and_files_their_folder_and_their_disk_blocks()
    {
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("raw/liver 1"));
        home.File("raw/liver 1/reads", "x");

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("same");
            int[][] folds = [.. Enumerable.Range(0, 258).Select(i => new[] { i })];
            var buffer = c.Step("buffer").Call(() => new int[1]);
            var found = c.Step("find").Map(folds, fold => Array.IndexOf(folds, fold) - fold[0] + buffer.Value[0]++);
            var same = c.Step("same").Call((a, b) => a == b, folds[1], folds[1]);
            var pairs = c.Step("pair").Map([1, 2], n => Enumerable.Repeat(new Node(), 2).ToList());
            var joined = c.Step("joined").Call(all => all.All(pair => pair[0] == pair[1]), pairs);
            var folder = c.Step("folder").Call(file => file.Directory!.Name, new FileInfo("raw/liver 1/reads"));
            var parts = c.Step("part").Map([1, 2, 3], n => Write());
            var merged = c.Step("merge").Reduce(
                parts, (a, b) => a.IsMerged && Inode(a.File) != a.Inode ? throw new("copied") : Write(true));
            await c.DispatchAsync();
            Console.WriteLine($"= {(await found).Distinct().Single()} {await same} {await joined} {await folder}");
            Console.WriteLine($"= {(await pairs)[1].Distinct().Count()} {(await merged).File.Length}");

            static Part Write(bool isMerged = false)
            {
                File.WriteAllText("m", "abc");
                return new(new("m"), Inode(new("m")), isMerged);
            }

            static string Inode(FileInfo file)
            {
                using var open = File.OpenHandle(file.FullName);
                return File.ReadLines($"/proc/self/fdinfo/{open.DangerousGetHandle()}").First(l => l.StartsWith("ino"));
            }

            record Part(FileInfo File, string Inode, bool IsMerged);
            class Node;
            """, "--local");

        result.AssertSuccess();
        Assert.Equal(["= 0 True True liver 1", "= 1 3"], LinesOf(result));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_function_has_the_time_zone_of_the_program_also_where_its_host_knows_none()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            Environment.SetEnvironmentVariable("TZ", "Australia/Adelaide");
            TimeZoneInfo.ClearCachedData();
            var c = new Swarm.Sdk.Campaign("zone");
            var day = new DateTime(2027, 1, 4, 0, 0, 0, DateTimeKind.Local);
            var known = c.Step("known").Call(Describe, day);
            var unknown = c.Step("unknown").Map([day, day], Describe).Configure(a => a.Env("TZDIR", "/none"));
            var chosen = c.Step("chosen").Call(d => d.Hour, day).Configure(a => a.Env("TZ", "UTC"));
            await c.DispatchAsync();
            foreach (var (text, later) in (await unknown).Append(await known))
            {
                Console.WriteLine($"= {text} {later:s}");
            }

            Console.WriteLine($"= {await chosen}");

            static (string, DateTime) Describe(DateTime d) => ($"{d:s} {d.ToUniversalTime():s}", d.AddMonths(6));
            """);

        result.AssertSuccess();
        Assert.Equal(
            [.. Enumerable.Repeat("= 2027-01-04T00:00:00 2027-01-03T13:30:00 2027-07-04T00:00:00", 3), "= 0"],
            LinesOf(result));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_function_without_a_result_takes_arguments()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, $$"""
            using Swarm.Sdk;
            var c = new Campaign("void");
            Future<int> two = c.Step("two").Call(n => Math.Abs(n), -2);
            Future<int> sum = c.Step("sum").Call(all => Task.FromResult(all.Sum()), [two, two]);
            Activity[] all =
            [
                c.Step("a").Call(Note, 1),
                c.Step("b").Call(n => Note(n), two),
                c.Step("c").Call((x, y) => Note(x + y), two, 1),
                c.Step("d").Call(Later, sum),
                c.Step("e").Call(async (x, y) => await Later(x + y), two, sum),
                c.Step("f").Call(list => Later(list.Sum()), [sum, sum]),
            ];
            await c.DispatchAsync();

            static void Note(int n) => File.WriteAllText($"{{home.File("note")}}{n}", "");
            static async Task Later(int n) { await Task.Delay(10); Note(n); }
            """);

        result.AssertSuccess();
        Assert.All([1, 2, 3, 4, 6, 8], n => Assert.True(File.Exists(home.File($"note{n}")), $"{n}"));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Static_fields_have_the_values_that_the_program_has_given_them()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("statics");
            List<Func<Task>> checks = [];
            (S.Data, S.Rate, S.Shape, S.Size.Width) = ([.. Enumerable.Repeat(0.5, 9000)], 0.1, new Square(), 3);
            (S.Doses["liver"], S.Side, S.Nodes) = (5, 4, [new(), new()]);
            S.Fib = n => n < 2 ? n : S.Fib!(n - 1) + S.Fib(n - 2);
            Check("array", n => S.Data.Sum() * S.Rate + n);
            Check("filled", n => S.Doses["LIVER"] + S.Size.Width);
            Check("seed", n => Enumerable.Range(0, 100_000).Sum(i => S.Seed % 1000));
            Check("derived", n => Derived.Rates[n]);
            Check("override", n => S.Shape!.Area);
            Check("function", n => S.Fib(n + 9));
            var found = c.Step("find").Map(S.Nodes, node => Array.IndexOf(S.Nodes, node));
            var passed = c.Step("pass").Call(f => f(), () => S.Side);

            // The second call of each pair would find the host of the first, with its cache.
            S.Side = 5;
            var first = c.Step("first").Call(f => f(), () => S.Cached.Value);
            S.Side = 6;
            var second = c.Step("second").Call((f, before) => $"{before} {f()}", () => S.Cached.Value, first);
            S.Side = 4;
            var changed = c.Step("change").Call(() => S.Data[0]++);
            var counted = c.Step("count").Call(() => Interlocked.Increment(ref S.Side));
            await c.DispatchAsync();
            await Task.WhenAll(checks.Select(check => check()));
            Console.WriteLine($"= {string.Concat(await found)} {await passed} {await second}");

            void Check(string name, Func<int, double> function)
            {
                var all = c.Step(name).Map([0, 0, 0], function);
                checks.Add(async () => Console.WriteLine((await all).All(function(0).Equals) ? "= same" : $"= {name}"));
            }

            static class S
            {
                public static double[] Data = [];
                public static double Rate { get; set; }
                public static readonly Dictionary<string, int> Doses = new(StringComparer.OrdinalIgnoreCase);
                public static readonly long Seed = Random.Shared.NextInt64();
                public static readonly Lazy<int> Cached = new(() => Side);
                public static (int Width, int Height) Size;
                public static Func<int, int>? Fib;
                public static Shape? Shape;
                public static Shape[] Nodes = [];
                public static int Side;
            }
            static class Derived { public static readonly double[] Rates = [S.Rate * 2]; }
            class Shape { public virtual int Area => 0; }
            class Square : Shape { public override int Area => S.Side * S.Side; }
            """);

        Assert.Equal([.. Enumerable.Repeat("= same", 6), "= 01 4 5 6"], LinesOf(result));
        Assert.All(
            ["2 failed", "changed the captured 'S.Data'", "changed the static field 'S.Side'"],
            text => Assert.Contains(text, result.Output));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Paths_in_strings_and_exceptions_mean_what_they_mean_in_the_program()
    {
        const string Program = """
            var c = new Swarm.Sdk.Campaign("paths");
            var each = c.Step("each").Map(Directory.GetFiles("data").Order(), path => File.ReadAllText(path));
            var named = c.Step("named").Map([1, 2], n => File.ReadAllText($"data/{n}.txt") + S.Head);
            var whole = c.Step("whole").Call(path => File.ReadAllText(path), Path.GetFullPath("data/1.txt"));
            var own = c.Step("own").Call(n => n > 0 ? throw new Diverged(n) : n, 7);
            c.Step("over").Call((a, b) => File.WriteAllText(b, File.ReadAllText(a)), "data/1.txt", "head");
            c.Step("beside").Call(path => File.WriteAllText($"{path}.out", File.ReadAllText(path)), "data/2.txt");
            await c.DispatchAsync();
            Console.WriteLine($"= {string.Concat(await each)} {string.Concat(await named)} {await whole}");
            try { await own; }
            catch (Exception e) when (e.InnerException is Diverged inner) { Console.WriteLine($"= {inner.Message}"); }
            static class S { public static readonly string Head = File.ReadAllText("head"); }
            class Diverged(int step) : Exception($"at {step}");
            """;
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("data"));
        _ = (home.File("data/1.txt", "a"), home.File("data/2.txt", "b"), home.File("head", "-"));

        CommandResult first = await RunAsync(home, Program, "--local");
        home.File("data/1.txt", "c");
        CommandResult second = await RunAsync(home, Program, "--local", "--resume");

        Assert.Equal(["= ab a-b- a", "= at 7"], LinesOf(first));
        Assert.Equal(["= cb c-b- c", "= at 7"], LinesOf(second));
        Assert.All(["changed 'head', which is only a copy", "2.txt.out"], text => Assert.Contains(text, first.Output));
        Assert.Equal("-", File.ReadAllText(home.File("head")));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_function_has_the_formats_that_the_program_had_when_its_step_was_added()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            using System.Globalization;
            var c = new Swarm.Sdk.Campaign("culture");
            var before = c.Step("before").Call(Format, "1,5");
            CultureInfo.DefaultThreadCurrentCulture = new("")
            {
                NumberFormat = { NumberDecimalSeparator = ",", NumberGroupSeparator = ".", NumberGroupSizes = [2] },
                DateTimeFormat = { DateSeparator = ".", ShortDatePattern = "dd/MM/yyyy" },
            };
            var all = c.Step("all").Map(Enumerable.Repeat("1,5", 258), text => Task.Run(() => Format(text)));
            await c.DispatchAsync();
            Console.WriteLine($"= {await before}");
            Console.WriteLine($"= {(await all).Append(Format("1,5")).Distinct().Single()}");
            static string Format(string text) => $"{double.Parse(text) * 1000:N1} {new DateTime(2027, 1, 4):d}";
            """);

        Assert.Equal(["= 15,000.0 01/04/2027", "= 15.00,0 04.01.2027"], LinesOf(result));
    }

    [RequiresTool("nats-server")]
    public async Task What_the_program_would_not_see_or_has_not_sent_is_named()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, $$"""
            var c = new Swarm.Sdk.Campaign("lost");
            AppContext.SetData("scale", "5");
            var (sums, log) = (new int[2], new List<string> { S.Scale.Value });
            c.Step("sum").Map([1], i => sums[i] = i);
            c.Step("log").Call(() => log.Add("done"));
            c.Step("write").Call(() => File.WriteAllText("table.csv", File.ReadAllText("{{home.File("k", "1")}}")));
            c.Step("scale").Call(() => S.Scale.Value);
            c.Step("sort").Call(all => Array.Sort(all), new[] { 2, 1 });
            c.Step("add").Call((n, counter) => counter.Count += n, 1, c.Step("counter").Call(() => new Counter()));
            await c.DispatchAsync();
            class Counter { public int Count; }
            static class S
            {
                public static readonly Lazy<string> Scale = new(() => $"{AppContext.GetData("scale")}");
            }
            """);

        Assert.All(
            ["3 failed", "captured 'sums'", "captured 'log'", "outputs: 'table.csv'", "'S.Scale' has another value"],
            text => Assert.Contains(text, result.Output));
        Assert.Contains("changed its copy of argument 1 and does not return it", result.Output);
        Assert.Contains("changed its copy of argument 2", result.Output);
        Assert.Contains("as a string", result.Error);
    }
}
