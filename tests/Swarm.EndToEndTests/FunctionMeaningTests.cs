using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>A function gives what it would give in the campaign's program, or says why it cannot.</summary>
public sealed class FunctionMeaningTests
{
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
        await using TestHome home = new();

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
            """, "--local");

        result.AssertSuccess();
        Assert.Equal(
            [.. Enumerable.Repeat("= 2027-01-04T00:00:00 2027-01-03T13:30:00 2027-07-04T00:00:00", 3), "= 13"],
            LinesOf(result));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_function_without_a_result_takes_arguments()
    {
        await using TestHome home = new();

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
            """, "--local");

        result.AssertSuccess();
        Assert.All([1, 2, 3, 4, 6, 8], n => Assert.True(File.Exists(home.File($"note{n}")), $"{n}"));
    }

    [RequiresTool("nats-server")]
    public async Task What_the_program_would_not_see_or_has_not_sent_is_named()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, $$"""
            var c = new Swarm.Sdk.Campaign("lost");
            Environment.SetEnvironmentVariable("SCALE", "5");
            var (sums, log) = (new int[2], new List<string> { S.Scale.Value });
            c.Step("sum").Map([1], i => sums[i] = i);
            c.Step("log").Call(() => log.Add("done"));
            c.Step("write").Call(() => File.WriteAllText("table.csv", File.ReadAllText("{{home.File("k", "1")}}")));
            c.Step("scale").Call(() => S.Scale.Value);
            await c.DispatchAsync();
            static class S
            {
                public static readonly Lazy<string> Scale = new(() => $"{Environment.GetEnvironmentVariable("SCALE")}");
            }
            """, "--local");

        Assert.All(
            ["3 failed", "captured 'sums'", "captured 'log'", "outputs: 'table.csv'", "'S.Scale' has another value"],
            text => Assert.Contains(text, result.Output));
        Assert.All(["as a string", "reads the variable SCALE"], text => Assert.Contains(text, result.Error));
    }
}
