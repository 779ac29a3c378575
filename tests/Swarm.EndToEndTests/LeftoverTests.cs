using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The files that a success leaves without declaring them are named, and can be fetched.</summary>
public sealed class LeftoverTests
{
    private const string Warning = "it left files that are not outputs";

    [RequiresTool("nats-server")]
    public async Task Each_step_that_leaves_files_gets_one_warning_whose_command_fetches_them()
    {
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("data"));
        home.File("data/in.txt", "in");

        CommandResult result = await RunAsync(home, """
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("left");
            var loss = c.Step("train").Call(rate => { File.WriteAllText("weights.bin", "w"); return rate * 2; }, 0.25);
            c.Step("map").Map([7], n => { File.WriteAllText("n.txt", $"{n}"); return n; });
            c.Step("void").Call(() => File.WriteAllText("v.txt", "v"));
            foreach (int key in Enumerable.Range(1, 25))
            {
                c.Step("keyed", key).Bash($"mkdir d; printf {key} > d/{key}.txt; echo hello > {Log($"{key}.log")}");
            }

            var note = Out("note.txt");
            c.Step("returns").Call(() =>
            {
                File.WriteAllText(note.Path, "");
                File.WriteAllText("kept.txt", "k");
                return new FileInfo("kept.txt");
            });
            c.Step("reads").Bash($"cat data/in.txt; touch .hidden; ln -s data/in.txt link").Reads("data");
            c.Step("declares").Bash($"touch scratch {Out("x")}");
            await c.DispatchAsync();
            Console.WriteLine($"= {await loss}");
            """, "--local");

        Assert.Equal(["= 0.5"], LinesOf(result.AssertSuccess()));
        Assert.Equal(
            [
                $"'keyed-1' and 24 more: {Warning}: 'd/1.txt'. To keep a file, write it to a Result(NAME), or add "
                    + ".Writes(NAME). They stay for up to 7 days",
                $"'train': {Warning}: 'weights.bin'. To keep a file, return its FileInfo, or write it to a "
                    + "Result(NAME). They stay for up to 7 days",
                $"'map-7': {Warning}: 'n.txt'. To keep a file, return its FileInfo, or write it to a Result(NAME). "
                    + "They stay for up to 7 days",
                $"'void': {Warning}: 'v.txt'. To keep a file, return its FileInfo, or write it to a Result(NAME). "
                    + "They stay for up to 7 days",
            ],
            (result.Output + result.Error).Split('\n').Where(line => line.Contains(Warning)).Select(one => one.Trim()));
        Assert.Equal(
            new(Enumerable.Range(1, 25).ToDictionary(key => $"keyed-{key}/d/{key}.txt", key => $"{key}"))
            {
                ["train/weights.bin"] = "w",
                ["map-7/n.txt"] = "7",
                ["void/v.txt"] = "v",
            },
            await FetchAsPrintedAsync(home, result));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_files_of_calls_that_share_an_activity_are_kept_apart_until_the_campaign_is_deleted()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("left");
            var seen = c.Step("map").Map(Enumerable.Range(0, 600), n =>
            {
                int others = Directory.GetFiles(".", "*.txt").Length;
                File.WriteAllText("n.txt", $"{n}");
                return others;
            });
            await c.DispatchAsync();
            Console.WriteLine($"= {(await seen).Sum()}");
            """, "--local", "--id", "left");

        Assert.Equal(["= 0"], LinesOf(result.AssertSuccess()));
        Assert.Single((result.Output + result.Error).Split('\n'), line => line.Contains(Warning));
        Dictionary<string, string> fetched = await FetchAsPrintedAsync(home, result);
        Assert.Equal(Enumerable.Range(0, 600).Select(n => $"{n}").Order(), fetched.Values.Order());
        Assert.Contains(fetched.Keys, path => path.EndsWith("/call-1/n.txt", StringComparison.Ordinal));
        Assert.Contains(
            $"swarm {string.Join(' ', PrintedCommandOf(result))}",
            (await home.RunAsync("campaign", "analyze", "left", "--local")).Output);

        (await home.RunAsync("campaign", "delete", "left", "--local")).AssertSuccess();
        Assert.Empty(Directory.GetFiles(home.File("state"), "n.txt", SearchOption.AllDirectories));
    }

    /// <summary>The arguments of the command that a run has printed for its leftovers.</summary>
    internal static string[] PrintedCommandOf(CommandResult run) =>
        Assert.Single(run.Output.Split('\n'), line => line.Contains("--leftovers")).Split(": swarm ")[1].Split(' ');

    /// <summary>Runs that command, and returns the content of each saved file.</summary>
    internal static async Task<Dictionary<string, string>> FetchAsPrintedAsync(TestHome home, CommandResult run)
    {
        string[] command = PrintedCommandOf(run);
        (await home.RunAsync(command)).AssertSuccess();
        string folder = home.File(command[3]);
        return Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetRelativePath(folder, path), File.ReadAllText);
    }
}
