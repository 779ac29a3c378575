using Microsoft.Playwright;
using Xunit;

namespace Swarm.BrowserTests;

/// <summary>The dashboard's views and the report in Chromium.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Tier", "Full")]
public sealed class PageTests(DashboardFixture fixture)
{
    private string Campaign => $"/campaigns/{fixture.Campaign}";

    [RequiresTool("nats-server", "chromium")]
    public async Task Every_view_is_accessible_shows_user_text_as_text_and_loads_nothing_foreign()
    {
        await using Tab tab = await OpenAsync();
        (string Path, string Selector, string Text)[] texts =
        [
            ("/", "#list", DashboardFixture.Markup),
            ("/swarm", "#membership", "solo joined"),
            ("/swarm", "#log", "swarm pool replicate"),
            (Campaign, "#findings", $"{DashboardFixture.Markup} is broken"),
            (Campaign + "/activities", "#activity-2", DashboardFixture.Markup),
            (Campaign + "/data", "#results", "plot.svg"),
            (Campaign + "/statistics", "#agents", "solo"),
            (Campaign + "/definition", "#commands", "echo 42"),
            (Campaign + "/runs", "#runs", "1 run, newest first"),
            (Campaign + "/log", "#lines", "<script>alert(1)</script>"),
            (Campaign + "/runs", "#runs tbody", "<img src=x onerror="),
            (Campaign + "/activities/draw", "#stdout", "<script>alert(1)</script>"),
            (Campaign + "/activities/2", "#message", "is broken"),
            (Campaign + "/activities/draw/lineage", "#runs", "echo 42"),
            ("/campaigns/%3Cb%3Enone", "#problem", "<b>none"),
        ];
        foreach (string path in texts.Select(one => one.Path).Distinct())
        {
            await tab.GoAsync(path);
            foreach ((_, string selector, string text) in texts.Where(one => one.Path == path))
            {
                await tab.Expect(selector).ToContainTextAsync(text);
            }

            await tab.Expect("main script, main b, img[src=x]").ToHaveCountAsync(0);
            await tab.AssertAccessibleAsync();
        }

        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task A_result_leads_to_its_preview_its_placement_and_its_inputs()
    {
        await using Tab tab = await OpenAsync(Campaign);
        await tab.Page.ClickAsync(".results a");
        await tab.Expect("h1").ToHaveTextAsync("draw");
        await tab.Expect("img[alt$='plot.png']").ToHaveJSPropertyAsync("naturalWidth", 1);
        await tab.Expect("img[alt$='plot.svg']").ToHaveCountAsync(0);
        await tab.Expect("#placement").ToContainTextAsync("solo (chosen)");
        await tab.Expect("#placement").ToContainTextAsync("signed by");
        await tab.Expect("#upstream").ToContainTextAsync("measure");

        await tab.Page.ClickAsync("#inputs td:first-child a");
        IDownload download =
            await tab.Page.RunAndWaitForDownloadAsync(() => tab.Page.ClickAsync("#files td a:first-child"));
        Assert.Equal("raw.txt", download.SuggestedFilename);
        Assert.Equal("42\n", await File.ReadAllTextAsync(await download.PathAsync()));

        await tab.Page.ClickAsync("#files a:text('Preview')");
        await tab.Expect("#preview pre").ToHaveTextAsync("42");
        await tab.AssertAccessibleAsync();
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task The_keyboard_navigates_filters_and_switches_the_theme()
    {
        await using Tab tab = await OpenAsync(Campaign);
        await tab.Page.Keyboard.PressAsync("t");
        await tab.Expect("body").ToHaveCSSAsync("background-color", "rgb(14, 17, 24)");
        await tab.Page.Keyboard.PressAsync("2");
        await tab.WaitForPageAsync("/activities");
        await tab.Expect("html").ToHaveAttributeAsync("data-theme", "dark");

        await tab.Page.Keyboard.PressAsync("/");
        await tab.Page.Keyboard.TypeAsync("meas");
        await tab.Expect("tbody tr").ToHaveCountAsync(1);
        await tab.Expect("#search").ToBeFocusedAsync();
        Assert.EndsWith("/activities?q=meas", await tab.Page.EvaluateAsync<string>("location.href"));

        foreach (string key in new[] { "Escape", "j", "Enter" })
        {
            await tab.Page.Keyboard.PressAsync(key);
        }

        await tab.Expect("h1").ToHaveTextAsync("measure");
        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task Dragging_zooms_the_Gantt_chart_and_the_graph_can_be_grouped()
    {
        await using Tab tab = await OpenAsync(Campaign);
        ILocator axis = tab.Page.Locator(".axis .plot");
        await axis.DragToAsync(
            axis, new() { SourcePosition = new() { X = 200, Y = 5 }, TargetPosition = new() { X = 800, Y = 5 } });
        await tab.Expect("#gantt").ToContainTextAsync("Zoom out");
        await tab.Page.ClickAsync("text=Group by step");
        await tab.Expect("#graph").ToContainTextAsync("4 activities in 4 groups");
        Assert.Matches(
            @"\?graph=kinds&from=[0-9.]+&to=[0-9.]+$", await tab.Page.EvaluateAsync<string>("location.href"));
        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task A_running_activity_shows_its_log_live_and_can_be_canceled_and_retried()
    {
        TestSwarm swarm = fixture.Swarm;
        await using Tab tab = await OpenAsync();
        string id = await swarm.DispatchAsync(
            "solo", "live",
            "--bash", "work", $"echo one; {swarm.WaitFor("second")}; echo two; {swarm.WaitFor("end")}",
            "--noop", "next", "--after", "work");
        await tab.Expect($"#campaign-{id}").ToContainTextAsync("Running");
        await tab.GoAsync($"/campaigns/{id}/activities/next");
        await tab.Expect("#waiting").ToContainTextAsync("work");

        await tab.GoAsync($"/campaigns/{id}/activities/work");
        await tab.Expect("#stdout pre").ToHaveTextAsync("one");
        await tab.Page.ClickAsync("#cancel summary");
        swarm.Open("second");
        await tab.Expect("#stdout pre").ToHaveTextAsync("one two");

        // The update has left the confirmation open and the focus in place.
        await tab.Expect("#cancel summary").ToBeFocusedAsync();
        await tab.Page.ClickAsync("#cancel button");
        await tab.Expect(".title .badge").ToContainTextAsync("Canceled");

        swarm.Open("end");
        await tab.GoAsync($"/campaigns/{id}");
        await tab.Page.ClickAsync("#retry button");
        await tab.Expect(".title .badge").ToContainTextAsync("Completed");
        await tab.Expect(".dag .node.completed").ToHaveCountAsync(2);
        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task An_approval_is_decided_on_the_page_and_generated_activities_appear()
    {
        await using Tab tab = await OpenAsync();
        string id = await fixture.Swarm.DispatchAsync(
            "solo", "gated",
            "--approval", "review",
            "--bash", "say", "echo yes > f", "--writes", "f", "--after", "review",
            "--if", "then", "true");
        await tab.GoAsync($"/campaigns/{id}");
        await tab.Expect(".dag .node").ToHaveCountAsync(4);

        await tab.Page.ClickAsync("#reject-0 summary");
        await tab.Page.ClickAsync("#reject-0 button");
        await tab.Expect("#message").ToContainTextAsync("rejected by");
        await tab.Page.ClickAsync("#retry button");
        await tab.Page.ClickAsync("#approve-0 summary");
        await tab.Page.ClickAsync("#approve-0 button");
        await tab.Expect(".title .badge").ToContainTextAsync("Completed");

        await tab.GoAsync($"/campaigns/{id}");
        await tab.Expect(".dag .node.completed").ToHaveCountAsync(6);
        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task Resumed_runs_form_a_chain_in_the_grid_which_survives_a_deletion()
    {
        string first = await RunAsync("exit 1");
        string alone = await RunAsync("true");
        string second = await RunAsync("exit 2", "--resume", first);
        string third = await RunAsync("true", "--resume", second);

        await using Tab tab = await OpenAsync();
        await tab.Expect($"#campaign-{first} a.sub").ToHaveTextAsync("Run 1 in a chain of 3; latest: completed");
        await tab.Page.ClickAsync($"#campaign-{second} a.sub");
        await tab.Expect("#resumes a").ToHaveTextAsync(first);
        await tab.Expect("#resumed a").ToHaveTextAsync(third);
        await tab.Expect("#headings code").ToHaveTextAsync([third, second, first, alone]);
        await tab.Expect(".chain[colspan='3']").ToContainTextAsync("Completed Chain of 3 runs");
        await tab.Expect("#runs tbody tr:first-child .cell").ToHaveTextAsync(
            ["↺ 2 completed (2 reused)", "↺ 2 completed (2 reused)", "✓ 2 completed", "✓ 2 completed"]);
        await tab.Expect("#runs tbody tr:last-child .cell").ToHaveTextAsync(
            ["✓ 1 completed", "– 1 skipped", "– 1 skipped", "✓ 1 completed"]);
        await tab.AssertAccessibleAsync();
        await tab.Page.Locator(".cell.failed").Last.ClickAsync();
        await tab.WaitForPageAsync($"/{first}/activities?kind=call");
        await tab.Expect("tbody .badge").ToHaveTextAsync("✕ Failed");

        (await fixture.Swarm.RunAsync("campaign", "delete", first)).AssertSuccess();
        await tab.GoAsync($"/campaigns/{second}/runs");
        await tab.Expect("#resumes").ToHaveTextAsync($"Resumes {first}, which was deleted");
        await tab.Expect("#headings code").ToHaveTextAsync([third, second, alone]);
        await tab.GoAsync("/");
        Assert.Empty(tab.Faults);

        async Task<string> RunAsync(string call, params string[] more)
        {
            string id = await fixture.Swarm.DispatchAsync(
                "solo",
                [
                    "cohort", .. more,
                    "--bash", "s1", "echo 1 > a", "--writes", "a", "--step", "align",
                    "--bash", "s2", "echo 2 > b", "--writes", "b", "--step", "align",
                    "--bash", "call", call, "--reads", "s1", "--reads", "s2",
                    "--noop", "report", "--after", "call",
                ]);
            await fixture.Swarm.WaitForEndAsync(id, "solo");
            return id;
        }
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task Metadata_is_shown_as_text_and_a_click_on_a_value_filters()
    {
        const string Value = DashboardFixture.Markup + " & a=b#c";
        fixture.Swarm.Home.File("ref.fa", "ACGT");
        string id = await fixture.Swarm.DispatchAsync(
            "solo", "annotated", "--campaign-metadata", "project", Value, "--input-metadata", "ref.fa", "build", "38",
            "--bash", "liver", "echo 1 > a.bam", "--reads", "ref.fa", "--writes", "a.bam",
            "--metadata", "tissue", "liver", "--metadata", "password", "hunter2",
            "--output-metadata", "a.bam", "format", "BAM",
            "--bash", "lung", "true", "--reads", "liver", "--metadata", "tissue", "lung",
            "--noop", "plain");
        await fixture.Swarm.WaitForEndAsync(id, "solo");

        await using Tab tab = await OpenAsync($"/campaigns/{id}/activities/liver");
        await tab.Expect("#metadata a[href]").ToHaveTextAsync(
            [$"project={Value}", "tissue=liver", "format=BAM", "build=38"]);
        Assert.DoesNotContain("hunter2", await tab.Page.ContentAsync(), StringComparison.Ordinal);
        await tab.AssertAccessibleAsync();
        await tab.Page.ClickAsync("#metadata a:text('format=BAM')");
        await tab.Expect("tbody a").ToHaveTextAsync(["liver", "lung"]);
        await tab.Page.FillAsync("#filter-where", "tissue");
        await tab.Expect("#gap").ToContainTextAsync("KEY=VALUE");
        await tab.Page.FillAsync("#filter-where", "tissue=lung");
        await tab.Expect("tbody a").ToHaveTextAsync(["lung"]);

        await tab.Page.ClickAsync(".heading .tag");
        await tab.Expect("#filter-where").ToHaveValueAsync($"project={Value}");
        await tab.Expect("tbody code").ToHaveTextAsync([id]);
        await tab.Expect("#gap, img[src=x]").ToHaveCountAsync(0);
        await tab.AssertAccessibleAsync();
        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task The_report_is_one_styled_file_without_scripts()
    {
        string file = fixture.Swarm.Home.File("report.html");
        Assert.Equal(
            file,
            (await fixture.Swarm.JsonAsync("campaign", "report", fixture.Campaign, "--to", file))
                .GetProperty("file").GetString());

        await using Tab tab = await Tab.OpenAsync(fixture.Browser, new Uri(file));
        await tab.Expect("body").ToHaveCSSAsync("background-color", "rgb(245, 246, 249)");
        await tab.Expect(".dag .node").ToHaveCountAsync(4);
        await tab.Expect("#gantt .attempt rect.failed").Not.ToHaveCountAsync(0);
        await tab.Expect("#findings").ToContainTextAsync($"{DashboardFixture.Markup} is broken");
        await tab.Expect("#kinds").ToContainTextAsync("measure");
        await tab.Expect("#activities tbody tr").ToHaveCountAsync(4);
        await tab.Expect("#commands").ToContainTextAsync("echo 42");
        await tab.Expect("#commands").Not.ToContainTextAsync("pipefail");
        await tab.Expect("script, link, form, [src], [href]:not([href^='#'])").ToHaveCountAsync(0);
        await tab.AssertAccessibleAsync();
        Assert.Empty(tab.Faults);
    }

    private async Task<Tab> OpenAsync(string path = "/") =>
        await Tab.OpenAsync(fixture.Browser, fixture.Dashboard.Url, path);
}
