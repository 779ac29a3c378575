using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Core.Sites;

/// <summary>The indirect routes by which data that is marked to stay could leave its site.</summary>
public sealed class KeptDataTests
{
    private readonly Campaign _campaign = new("c");

    [Theory]
    [InlineData("nothing", null)]
    [InlineData("lines", "it was generated from 'activity://list'")]
    [InlineData("output", "it is part of 'outer'")]
    [InlineData("block", "it is part of 'outer'")]
    [InlineData("path", "'scope://raw' is kept")]
    public async Task A_mark_reaches_the_activities_of_nested_bodies(string marked, string? reason)
    {
        Activity list = _campaign.Step("list").Bash("echo ann").Stdout("lines");
        Activity outer = _campaign.ForEachLine("outer", list.Output["lines"], (body, line) =>
        {
            body.KeepAtSite(marked == "path" ? [$"scope://raw/{line}"] : []);
            Activity check = body.Step("check").Bash("echo yes").Stdout("ok");
            return body.StoredIf(
                "if",
                check.Output["ok"],
                inner => inner.Step("use").Bash($"echo {line}").Reads($"scope://raw/{line}").Stdout("out"));
        });
        _campaign.KeepAtSite(marked switch { "lines" => [list.Output], "output" => [outer.Output], _ => [] });
        if (marked == "block")
        {
            outer.StayAtSite();
        }

        FrozenCampaign frozen = await _campaign.FreezeAsync(default);
        CampaignGraph graph = marked == "path" ? OnlyStaying(frozen.Graph) : frozen.Graph;
        graph = Grow(Grow(graph, "outer.expand", "ann"), "outer.if.expand.1", "");

        Assert.Empty(frozen.Warnings);
        AssertReason(reason, graph, graph.Activities[^1].Name);
    }

    [Fact]
    public async Task The_same_bytes_are_kept_under_another_name_but_not_what_a_step_releases()
    {
        Activity byPath = _campaign.Step("by-path").Bash("date > a").Writes("scope://raw/a");
        Activity byName = _campaign.Step("by-name").Bash("date > b").Writes("scope://other/b");
        Activity copy = _campaign.Transfer("copy", "scope://raw/c", "scope://copies/c");
        Activity sum = _campaign.Step("sum").Bash("wc c").Reads("scope://raw/c").Stdout("sum").ReleaseFromSite();
        _campaign.KeepAtSite("scope://raw", byName.Output);
        _campaign.Noop("a").Reads(byPath.Output);
        _campaign.Noop("b").Reads("scope://other").After(byName);
        _campaign.Noop("c").Reads(copy.Output);
        _campaign.Noop("free").Reads(sum.Output, "scope://public");

        CampaignGraph graph = (await _campaign.FreezeAsync(default)).Graph;

        AssertReason("'scope://raw' is kept", graph, "a");
        AssertReason("'scope://other/b' is kept", graph, "b");
        AssertReason("'scope://raw' is kept", graph, "c");
        AssertReason(null, graph, "free");
        Assert.Equal(["raw", "other/b", "raw/a", "copies/c"], KeptData.PathsOf(graph));
    }

    [Fact]
    public async Task Results_inherit_a_mark_until_a_step_releases_them()
    {
        _campaign.KeepAtSite("scope://raw");
        Activity clean = _campaign.Step("clean").Bash($"cat x > {StepFile.Out("a")}").Reads("scope://raw/x");
        Activity merge = _campaign.Step("merge").Bash($"cat {clean} > {StepFile.Out("b")}");
        Activity count = _campaign.Step("count").Bash($"wc {merge} > {StepFile.Out("c")}").ReleaseFromSite();
        _campaign.Step("plot").Bash($"cat {count}");
        _campaign.Step("both").Bash($"cat {count} {merge}");
        _campaign.Step("later").Bash($"date").After(merge);

        CampaignGraph graph = OnlyStaying(CampaignCodec.Decode((await _campaign.FreezeAsync(default)).Bytes));

        const string Inherited = "'scope://raw' is kept at this site, and so are its results; call ReleaseFromSite()";
        Assert.All(["merge", "count", "both"], name => AssertReason(Inherited, graph, name));
        Assert.All(["plot", "later"], name => AssertReason(null, graph, name));
        Assert.Equal(
            ["clean", "merge", "count", "both"],
            graph.Activities.Where(one => KeptData.Marked(graph, one).StaysAtSite).Select(one => one.Name));
        Assert.Equal([DataRef.Parse("scope://raw/x")], KeptData.IndirectSourcesOf(graph, graph.Activities[2]));

        // A trigger that was signed before 0.6.0 goes on as it did.
        graph = CampaignGraph.Create(graph.Id, "c", graph.Activities, [], graph.Settings with { KeepsResults = false });
        AssertReason(null, graph, "merge");
    }

    [Fact]
    public async Task The_values_of_functions_inherit_a_mark_too()
    {
        Future<int[]> list = _campaign.Step("list").Call(() => new int[3]);
        _campaign.KeepAtSite(list.Output);
        Future<int[]> kept = _campaign.Step("kept").Map(list, item => item + 1);
        Future<int[]> free = _campaign.Step("free").Map(list, item => item % 2).ReleaseFromSite();
        _ = _campaign.Step("stays").Call(items => items.Length, kept);
        _ = _campaign.Step("goes").Call(items => items.Length, free);
        _ = _campaign.Step("sum").Reduce(kept, (a, b) => a + b).ReleaseFromSite();

        CampaignGraph graph = (await _campaign.FreezeAsync(default)).Graph;
        graph = Grow(Grow(Grow(graph, "kept.expand", "0"), "free.expand", "0"), "sum.1.expand", "0");

        // Only the whole sum is released, and not the partial ones that it reads.
        AssertReason("'activity://list' is kept", graph, "sum");
        AssertReason("'activity://list' is kept", graph, "stays");
        AssertReason(null, graph, "goes");
    }

    [Theory]
    [InlineData("scope://copies/c", true)]
    [InlineData("store://again", true)]
    [InlineData("s3://bucket/out/c", true)]
    [InlineData("scope://campaigns/ID/other", true)]
    [InlineData("scope://copies/d", false)]
    [InlineData("scope://sums", false)]
    public async Task The_destination_of_a_copy_is_kept_for_those_who_read_it_by_path(string path, bool isKept)
    {
        Activity copy = _campaign.Transfer("copy", "scope://raw/c", "scope://copies/c");
        _campaign.Transfer("again", "scope://copies/c", "store://again/c").After(copy);
        _campaign.Transfer("upload", copy.Output, "s3://bucket/out");
        _campaign.Transfer("other", "scope://public", "scope://copies/d");
        _campaign.Step("sum").Bash("wc c > sums").Reads("scope://raw/c").Writes("scope://sums").ReleaseFromSite();
        CampaignGraph graph = (await _campaign.KeepAtSite("scope://raw").FreezeAsync(default)).Graph;
        ActivitySpec reader = new()
        {
            Name = "read",
            Plugin = "noop",
            Inputs = [ActivityInput.Of(DataRef.Parse(path.Replace("ID", graph.Id.Text, StringComparison.Ordinal)))],
        };

        Assert.Equal(
            isKept ? "'scope://raw' is kept at this site" : null,
            KeptData.GetRefusalReason(graph, reader)?.Split(',')[0]);
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("output", false)]
    [InlineData("reader", false)]
    public async Task An_output_may_leave_only_with_a_reader_that_is_free_to(string marked, bool mayLeave)
    {
        Activity link =
            _campaign.Step("link").Bash("ln -s x out").Reads("scope://raw/x").Writes("out").ReleaseFromSite();
        Activity copy = _campaign.Transfer("copy", link.Output, "scope://copies").StayAtSite();
        _campaign.Noop("read").Reads("scope://copies/out").After(copy);
        _campaign.Noop("unrelated").Reads("scope://public");
        _campaign.KeepAtSite(marked == "output" ? ["scope://raw", link.Output] : ["scope://raw"]);

        CampaignGraph graph =
            OnlyStaying((await _campaign.FreezeAsync(default)).Graph, "copy", marked == "reader" ? "read" : "");

        Assert.Equal(mayLeave, KeptData.MayLeave(graph, graph.Activities[0]));
    }

    [Fact]
    public async Task A_mark_on_the_files_of_a_trigger_covers_their_folder()
    {
        _campaign.KeepAtSite(Trigger.File).Noop("read").Reads(Trigger.Files);
        _campaign.Noop("fired").Reads("scope://raw/a");

        FrozenCampaign frozen = await _campaign.FreezeAsync(default);

        Assert.Empty(frozen.Warnings);
        Assert.Equal(
            [DataRef.Parse("scope://raw")], KeptMarks.ForTrigger(frozen, "scope://raw").Graph.Settings.KeptAtSite);

        // A template that an older release signed still has the placeholder.
        Assert.NotNull(KeptData.GetRefusalReason(frozen.Graph, frozen.Graph.Activities[1]));
    }

    [Fact]
    public async Task A_bundled_link_to_kept_files_is_kept_and_a_mark_without_a_match_gets_a_warning()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("swarm-kept-");
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder.CreateSubdirectory("raw").FullName, "x"), "x");
            File.CreateSymbolicLink(Path.Combine(folder.CreateSubdirectory("work").FullName, "latest"), "../raw");
            Campaign campaign = new("c", null, Path.Combine(folder.FullName, "campaign.cs"));
            campaign.KeepAtSite("raw", "scope://rwa").Noop("linked").Reads("work/latest/x");
            campaign.Noop("direct").Reads("raw", "scope://raw".ReadOnly().As("other"));

            FrozenCampaign frozen = await campaign.FreezeAsync(default);

            AssertReason("'work/latest/x' is kept", frozen.Graph, "linked");
            Assert.StartsWith("KeepAtSite(\"scope://rwa\") matches no input", Assert.Single(frozen.Warnings));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Beside_kept_files_only_placed_steps_leave_and_none_after_a_kept_sheet_was_read()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("swarm-kept-");
        try
        {
            string cohort = Path.Combine(folder.CreateSubdirectory("raw").FullName, "cohort.csv");
            await File.WriteAllTextAsync(cohort, "patient\nAda\n");
            Campaign campaign = new("c", null, Path.Combine(folder.FullName, "campaign.cs"));
            campaign.KeepAtSite("raw").Step("quotes").Run("echo", await File.ReadAllTextAsync(cohort));
            campaign.Noop("placed").On("site:hpc");

            FrozenCampaign frozen = await campaign.FreezeAsync(default);

            Assert.Equal([true, false], frozen.Graph.Activities.Select(activity => activity.StaysAtSite));
            Assert.Empty(frozen.Warnings);
            _campaign.KeepAtSite("scope://raw").Noop("unplaced");
            Assert.True((await _campaign.FreezeAsync(default)).Graph.Activities[0].StaysAtSite);
            campaign.ReadSheet("raw/cohort.csv");
            Assert.Contains(
                "cohort.csv', which is kept",
                (await Assert.ThrowsAsync<CampaignInvalidException>(() => campaign.FreezeAsync(default))).Message);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_sub_campaign_does_not_lose_its_marks()
    {
        _campaign.StayAtSite().Noop("read").Reads("scope://raw");
        Assert.Matches("(?i)stays_?at_?site", _campaign.ToSubCampaign());

        _campaign.KeepAtSite("scope://raw");
        Assert.Contains(
            "in the campaign that expands it",
            Assert.Throws<CampaignInvalidException>(() => _campaign.ToSubCampaign()).Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_steps_stay_that_a_program_adds_after_it_has_read_kept_data(bool isReleased)
    {
        Activity raw = _campaign.Noop("raw").Writes("x");
        _campaign.KeepAtSite(raw.Output);
        Activity summary = _campaign.Noop("summary").Reads(raw.Output);
        if (isReleased)
        {
            summary.ReleaseFromSite();
        }

        OpenDraft draft = new(_campaign, CampaignId.New());
        await draft.FreezeAsync(null);

        draft.NoteRead(["summary"]);
        _campaign.Noop("next");
        Assert.Equal(!isReleased, (await draft.FreezeAsync(null)).Graph.Latest.Single().StaysAtSite);

        _campaign.Noop("far").On("site:hpc");
        Exception? refusal = await Record.ExceptionAsync(() => draft.FreezeAsync(null));
        Assert.Equal(isReleased, refusal is null);
        Assert.True(isReleased || refusal!.Message.Contains("ReleaseFromSite() on 'summary'"));
    }

    // The SDK keeps every step without a placement beside a kept path, which would hide the rules of the agents.
    private static CampaignGraph OnlyStaying(CampaignGraph graph, params string[] names) => CampaignGraph.Create(
        graph.Id,
        graph.Name,
        [.. graph.Activities.Select(one => one with { StaysAtSite = names.Contains(one.Name) })],
        graph.Files,
        graph.Settings);

    private static CampaignGraph Grow(CampaignGraph graph, string generator, string item)
    {
        Assert.True(graph.TryFind(generator, out int index), generator);
        return Expander.Grow(graph, index, new ExpansionResult([item]));
    }

    private static void AssertReason(string? expected, CampaignGraph graph, string activity)
    {
        string? reason = KeptData.GetRefusalReason(graph, graph.Activities.Single(one => one.Name == activity));
        Assert.Equal(expected is null, reason is null);
        Assert.StartsWith(expected ?? "", reason ?? "");
    }
}
