using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The files that an attempt leaves, and that are no outputs, can be fetched.</summary>
[Collection<ProgramCollection>]
[Trait("Run", "CI")]
public sealed class LeftoverTests(SoloSwarm solo)
{
    private const string Warning = "it left files that are not outputs";
    private const string Outside = "that is made outside the function";
    private const string Returned = "return its FileInfo for your program or a later step to read";
    private const string InEachItem = "put a Result($\"{item}/NAME\") into each item and write to its Path";
    private const string OfItem = "Result($\"{file.Stem}/NAME\") or Result($\"{line.Key}/NAME\")";

    [RequiresTool("nats-server")]
    public async Task Each_step_that_leaves_files_gets_one_warning_whose_command_fetches_them()
    {
        TestHome home = (await solo.UseAsync()).Home;
        home.File("raw/in.txt", "in");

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
            c.Step("reads").Bash($"cat raw/in.txt; touch .hidden; ln -s raw/in.txt link").Reads("raw");
            c.Step("declares").Bash($"touch scratch {Out("x")}");
            await c.DispatchAsync();
            Console.WriteLine($"= {await loss}");
            """);

        Assert.Equal(["= 0.5"], LinesOf(result.AssertSuccess()));
        Assert.Equal(
            [
                $"'keyed-1' and 24 more: {Warning}: 'd/1.txt'. To keep a file, write it to a "
                    + "Result($\"{key}/NAME\"), or add .Writes(NAME). They stay for up to 7 days",
                $"'train': {Warning}: 'weights.bin'. To keep a file, write to the Path of a Result(NAME) {Outside}, "
                    + $"or {Returned}. They stay for up to 7 days",
                $"'map-7': {Warning}: 'n.txt'. To keep a file, {InEachItem}, or {Returned}. They stay for up to 7 days",
                $"'void': {Warning}: 'v.txt'. To keep a file, write to the Path of a Result(NAME) {Outside}, or "
                    + $"{Returned}. They stay for up to 7 days",
            ],
            (result.Output + result.Error).Split('\n').Where(line => line.Contains(Warning)).Select(one => one.Trim()));
        Assert.Equal(
            new(Enumerable.Range(1, 25).ToDictionary(key => $"keyed-{key}/d/{key}.txt", key => $"{key}"))
            {
                ["train/weights.bin"] = "w",
                ["map-7/n.txt"] = "7",
                ["void/v.txt"] = "v",
                ["declares/scratch"] = "",
            },
            await FetchAsPrintedAsync(home, result));
    }

    [RequiresTool("nats-server")]
    public async Task A_script_with_outputs_and_a_failed_attempt_leave_their_files_without_a_warning()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("quiet");
            c.Step("fit").Bash($"printf $SWARM_ATTEMPT | tee {Out("fit")} > covariance; test $SWARM_ATTEMPT = 2")
                .Retry(1);
            c.Step("shoot").Bash($"printf half | tee .frame.tmp > {Out("frame")}").Writes(Out("missing")).AtMostOnce();
            await c.DispatchAsync();
            """, "--id", "quiet");

        Assert.DoesNotContain(Warning, result.Output + result.Error);
        Assert.Contains("--leftovers' fetches", (await home.RunAsync("activity", "show", "quiet/shoot")).Output);
        Assert.Equal(
            new()
            {
                ["fit.attempt-1/fit"] = "1",
                ["fit.attempt-1/covariance"] = "1",
                ["fit/covariance"] = "2",
                ["shoot/frame"] = "half",
                ["shoot/.frame.tmp"] = "half",
            },
            await FetchAsync(home, ["data", "get", "quiet", "quiet", "--leftovers"]));
    }

    [RequiresTool("nats-server")]
    public async Task A_download_replaces_an_earlier_one_and_keeps_any_other_file()
    {
        TestHome home = (await solo.UseAsync()).Home;
        (await RunAsync(home, """
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("saved");
            c.Step("s").Bash($"printf 1 > {Out("one")}; printf 2 > {Out("two")}; printf 3 > left");
            await c.DispatchAsync();
            """, "--id", "saved")).AssertSuccess();
        home.File("saved/x", "by hand");
        home.File("saved/s/left", "notes");

        CommandResult first = (await home.RunAsync("data", "get", "saved/s/one", "saved/x")).AssertSuccess();
        CommandResult second = (await home.RunAsync("data", "get", "saved/s/two", "saved/x")).AssertSuccess();

        Assert.Contains("saved/.swarm-old/downloads/x'", first.Error);
        Assert.DoesNotContain(".swarm-old", second.Error);
        Assert.Equal(
            new()
            {
                ["x"] = "2",
                [".swarm-old/downloads/x"] = "by hand",
                ["s/left"] = "3",
                ["s/.swarm-old/downloads/left"] = "notes",
            },
            await FetchAsync(home, ["data", "get", "saved", "saved", "--leftovers"]));
    }

    [RequiresTool("nats-server")]
    public async Task A_folder_shows_the_leftovers_of_one_attempt()
    {
        TestHome home = (await solo.UseAsync()).Home;
        string[] fetch = ["data", "get", "again", "again", "--leftovers"];
        await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("again");
            c.Step("fit").Bash($"printf $SWARM_ATTEMPT | tee state > only-$SWARM_ATTEMPT; false");
            c.Step("once").Bash($"test $SWARM_ATTEMPT = 2 || printf 1 > core; false");
            await c.DispatchAsync();
            """, "--id", "again");
        await FetchAsync(home, fetch);
        home.File("again/fit/notes", "mine");

        await home.RunAsync("campaign", "retry", "again");
        await home.RunAsync("campaign", "watch", "again");

        Assert.Equal(
            new()
            {
                ["fit/state"] = "2",
                ["fit/only-2"] = "2",
                ["fit/notes"] = "mine",
                ["fit/.swarm-old/downloads/state"] = "1",
                ["fit/.swarm-old/downloads/only-1"] = "1",
                ["once/.swarm-old/downloads/core"] = "1",
                ["fit.attempt-1/state"] = "1",
                ["fit.attempt-1/only-1"] = "1",
                ["once.attempt-1/core"] = "1",
            },
            await FetchAsync(home, fetch));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_files_of_calls_that_share_an_activity_are_kept_apart_until_the_campaign_is_deleted()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("left");
            var seen = c.Step("map").Map(Enumerable.Range(1, 601), n =>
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
        Assert.Equal(
            Enumerable.Range(1, 601).Chunk(3)
                .SelectMany(part => part, (part, n) => (Path: $"map-{part[0]}-to-{part[^1]}/call-{n}/n.txt", n))
                .ToDictionary(file => file.Path, file => $"{file.n}"),
            await FetchAsPrintedAsync(home, result));
        Assert.Contains(
            $"swarm {string.Join(' ', PrintedCommandOf(result))}",
            (await home.RunAsync("campaign", "analyze", "left", "--local")).Output);

        (await home.RunAsync("campaign", "delete", "left", "--local")).AssertSuccess();
        Assert.Empty(Directory.GetFiles(home.File("state"), "n.txt", SearchOption.AllDirectories));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_reused_activity_leads_to_the_leftovers_of_the_run_that_made_its_result()
    {
        await using TestHome home = new();
        const string Campaign = """
            var c = new Swarm.Sdk.Campaign("left");
            if (args is ["more"]) c.Step("added").Bash($"printf a > a.csv");
            c.Step("sh").Bash($"printf y > y.csv");
            c.Step("clean").Bash($"true");
            await c.DispatchAsync();
            """;
        (await RunAsync(home, Campaign, "--local", "--id", "one")).AssertSuccess();
        (await RunAsync(home, Campaign, "--local", "--id", "two", "--resume", "one")).AssertSuccess();
        (await RunAsync(home, Campaign, "--local", "--id", "three", "--resume", "two", "--", "more")).AssertSuccess();

        Assert.Equal(
            new() { ["added/a.csv"] = "a", ["sh/y.csv"] = "y" },
            await FetchAsync(home, ["data", "get", "three", "all", "--leftovers", "--local"]));
        string refusal = (await home.RunAsync("data", "get", "three/sh/y.csv", "--local")).Error;
        Assert.Contains($"{Warning}, which 'swarm data get three/sh leftovers --leftovers --local' fetches", refusal);
        Assert.Equal(
            new() { ["sh/y.csv"] = "y" },
            await FetchAsync(home, ["data", "get", "three/sh", "leftovers", "--leftovers", "--local"]));
        Assert.DoesNotContain("--leftovers", (await home.RunAsync("data", "get", "three/clean/y", "--local")).Error);

        (await home.RunAsync("campaign", "delete", "one", "--local")).AssertSuccess();
        Assert.Equal(
            new() { ["added/a.csv"] = "a" },
            await FetchAsync(home, ["data", "get", "three", "rest", "--leftovers", "--local"]));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_summary_counts_the_warnings_that_it_leaves_out_and_its_command_lists_all()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("left");
            foreach (char name in "abcdefghijkl") c.Step($"{name}").Run("touch", $"{name}.txt");
            await c.DispatchAsync();
            """, "--local", "--id", "left");

        const string Count = "2 more warnings are not shown; list all: swarm activity list left --warnings --local";
        Assert.Equal(10, result.AssertSuccess().Output.Split('\n').Count(line => line.Contains(Warning)));
        Assert.Contains(Count, result.Output);
        Assert.Contains(Count, (await home.RunAsync("campaign", "show", "left", "--local")).Output);
        string all = (await home.RunAsync(Count.Split("swarm ")[1].Split(' '))).AssertSuccess().Output;
        Assert.All("abcdefghijkl", name => Assert.Matches($"(?m)^{name} +{Warning}: '{name}.txt'.* 7 days$", all));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_advice_for_each_kind_of_step_saves_the_files_when_it_is_followed()
    {
        await using TestHome home = new();
        const string Start = """
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("left");
            var parts = c.Step("split").Bash($"mkdir {Out("p")}; touch p/a p/b").Output["p"];
            var list = c.Step("list").Call(() => new[] { 1, 2 });

            """;

        CommandResult warned = await RunAsync(home, Start + """
            var map = c.Step("map").Map([1, 2], n => { File.WriteAllText("m", ""); return n; });
            c.Step("next").Map(map, n => { File.WriteAllText("n", ""); return n; });
            c.Step("computed").Map(list, n => { File.WriteAllText("c", ""); return n; });
            c.Step("grid").Run("touch", "g{s}").By("map").ForEach("s", [1, 2]);
            c.ForEachFile("each", parts, (body, file) => body.Step("wc").Bash($"touch w"));
            await c.DispatchAsync();
            """, "--local");
        CommandResult followed = await RunAsync(home, Start + """
            var map = c.Step("map").Map(
                new[] { 1, 2 }.Select(n => (Id: n, File: Result($"{n}/m"))),
                item => { File.WriteAllText(item.File.Path, "saved"); return item.Id; });
            var (n, o) = (Out("n"), Out("c"));
            c.Step("next").Map(map, i => { File.WriteAllText(n.Path, "saved"); return i; });
            c.Step("computed").Map(list, i => { File.WriteAllText(o.Path, "saved"); return i; });
            c.Step("grid").Run("sh", "-c", "mkdir -p g; printf saved > g/{s}").By("map").ForEach("s", [1, 2])
                .Writes(Result("g"));
            c.ForEachFile("each", parts, (body, file) =>
                body.Step("wc").Bash($"printf saved > {Result($"{file.Stem}/w")}"));
            await c.DispatchAsync();
            """, "--local", "--results", "out");

        warned.AssertSuccess();
        Assert.Contains($"'m'. To keep a file, {InEachItem}, or {Returned}.", warned.Output);
        Assert.Contains($"'n'. To keep a file, write to the Path of an Out(NAME) {Outside}, or", warned.Output);
        Assert.Contains($"'c'. To keep a file, write to the Path of an Out(NAME) {Outside}, or", warned.Output);
        Assert.Contains("'g2'. To keep a file, write it into a folder, and add .Writes(Result(FOLDER))", warned.Output);
        Assert.Contains($"'w'. To keep a file, write it to a {OfItem}, or add", warned.Output);
        Assert.DoesNotContain(Warning, followed.AssertSuccess().Output);
        Assert.Equal(
            [
                "1/m", "2/m", "a/w", "b/w", "computed/00001/c", "computed/00002/c", "g/1", "g/2", "next-1-m/n",
                "next-2-m/n",
            ],
            FilesIn(home.File("out")).Where(file => file.Value == "saved").Select(file => file.Key).Order());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_refusal_of_one_place_for_all_activities_of_a_step_says_how_to_give_each_its_own()
    {
        await using TestHome home = new();
        const string Start = """
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("left");

            """;

        CommandResult refused = await RunAsync(home, Start + """
            var model = Result("m");
            c.Step("map").Map([1, 2], n => { File.WriteAllText(model.Path, ""); return n; });
            foreach (int key in new[] { 1, 2 }) c.Step("keyed", key).Bash($"touch {Result("k")}");
            await c.DispatchAsync();
            """, "--local");
        CommandResult failed = await RunAsync(home, Start + """
            var parts = c.Step("split").Bash($"mkdir {Out("p")}; touch p/a p/b").Output["p"];
            c.ForEachFile("each", parts, (body, file) => body.Step("wc").Bash($"touch {Result("w")}"));
            await c.DispatchAsync();
            """, "--local");

        Assert.Contains($"so does 'map-1'; use Out(NAME) instead, or {InEachItem}", refused.Error);
        Assert.Contains("'keyed-1'; give each a place of its own, as in Result($\"{key}/NAME\")", refused.Error);
        Assert.Contains($"so does 'each.wc.a'; give each a place of its own, as in {OfItem}", failed.Output);
    }

    /// <summary>The arguments of the command that a run has printed for its leftovers.</summary>
    internal static string[] PrintedCommandOf(CommandResult run) =>
        Assert.Single(run.Output.Split('\n'), line => line.Contains("--leftovers")).Split(": swarm ")[1].Split(' ');

    /// <summary>Runs that command, and returns the content of each saved file.</summary>
    internal static Task<Dictionary<string, string>> FetchAsPrintedAsync(TestHome home, CommandResult run) =>
        FetchAsync(home, PrintedCommandOf(run));

    private static async Task<Dictionary<string, string>> FetchAsync(TestHome home, string[] command)
    {
        (await home.RunAsync(command)).AssertSuccess();
        return FilesIn(home.File(command[3]));
    }

    private static Dictionary<string, string> FilesIn(string folder) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetRelativePath(folder, path), File.ReadAllText);
}
