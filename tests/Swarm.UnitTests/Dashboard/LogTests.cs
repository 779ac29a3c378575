using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Model;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>A campaign's searchable log.</summary>
public sealed class LogTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<int> _reads = new();
    private readonly LogCache _cache;
    private Func<int, CancellationToken, Task<LogTail>> _read = (i, _) => Tail($"out {i}\n", $"Err {i}");

    public LogTests() => _cache = new LogCache(ReadAsync, _time);

    [Theory]
    [InlineData("", "", false, "a-0 out 0|a-0 !Err 0|b-1 out 1|b-1 !Err 1")]
    [InlineData("eRR", "", false, "a-0 !Err 0|b-1 !Err 1")]
    [InlineData(".*", "", false, "")]
    [InlineData("", "a-*", false, "a-0 out 0|a-0 !Err 0")]
    [InlineData("out", "", true, "b-1 out 1")]
    public async Task Filters_select_lines(string search, string step, bool isFailedOnly, string expected)
    {
        CampaignTrace trace = Traces.Of(("a-0", []), ("b-1", []), ("waits-2", [])).With(
            [.. Traces.Run(0, "x", 0, 1), Assigned(1, "x"), new(Traces.At(1), 1, ActivityState.Failed, 1, "x")]);

        LogModel page = await PageAsync(trace, new LogFilter(search, step, isFailedOnly));

        Assert.Equal(
            expected,
            string.Join('|', page.Lines.Select(one => $"{one.Activity.Name} {(one.IsError ? "!" : "")}{TextOf(one)}")));
        Assert.Null(page.Next);
    }

    [Fact]
    public async Task The_pages_together_have_every_line_once()
    {
        _read = (i, _) => Tail(string.Concat(Enumerable.Range(0, 700).Select(line => $"{(700 * i) + line}\r\n")));
        CampaignTrace trace = Completed(3);
        List<LogModel> pages = [];

        for (LogFilter? filter = new(); filter is not null; filter = pages[^1].Next)
        {
            pages.Add(await PageAsync(trace, filter));
        }

        Assert.Equal([500, 500, 500, 500, 100], pages.Select(page => page.Lines.Count));
        Assert.Equal(Enumerable.Range(0, 2100).Select(i => $"{i}"), pages.SelectMany(one => one.Lines).Select(TextOf));
        Assert.Equal("/campaigns/id/log?from=1&skip=300", pages[1].Next!.UrlIn("id"));
        Assert.Equal(3, _reads.Count);
    }

    [Fact]
    public async Task A_search_of_thousands_of_activities_says_where_it_stopped()
    {
        CampaignTrace trace = Completed(3000);

        LogModel first = await PageAsync(trace, new LogFilter("out 1999"));
        Assert.Equal(1000, _reads.Count);
        LogModel second = await PageAsync(trace, first.Next!);

        Assert.Contains("No line matches on this page.", await TextAsync(first));
        Assert.Contains(
            "1 matching line in 1,000 of 3,000 activities that ran. On earlier pages: 1,000 activities. "
            + "Not searched yet: 1,000 activities. Continue with a-2000",
            await TextAsync(second));
    }

    [Fact]
    public async Task Only_a_running_log_is_read_again_and_once_more_at_its_end()
    {
        CampaignTrace trace = Traces.Of(("a-0", []), ("a-1", [])).With([.. Traces.Run(0, "x", 0, 1), Assigned(1, "x")]);
        await PageAsync(trace, new LogFilter());
        await PageAsync(trace, new LogFilter("other"));
        Assert.Equal([0, 1], _reads);

        _time.Advance(TimeSpan.FromSeconds(3));
        await PageAsync(trace, new LogFilter());
        Assert.Equal([0, 1, 1], _reads);

        _read = (_, _) => Tail("the end");
        trace = trace.With([new(Traces.At(2), 1, ActivityState.Completed, 1, "x")]);
        Assert.Equal("the end", TextOf((await PageAsync(trace, new LogFilter())).Lines[^1]));
        _time.Advance(TimeSpan.FromHours(1));
        await PageAsync(trace, new LogFilter());
        Assert.Equal([0, 1, 1, 1], _reads);
    }

    [Fact]
    public async Task An_agent_that_hangs_is_asked_once_and_named_and_delays_no_other()
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _read = (i, token) =>
        {
            if (i == 2)
            {
                return Tail("alive");
            }

            asked.SetResult();
            return new TaskCompletionSource<LogTail>().Task.WaitAsync(token);
        };
        CampaignTrace trace = Traces.Of(("a-0", []), ("a-1", []), ("a-2", [])).With(
            [.. Traces.Run(0, "dead", 0, 1), .. Traces.Run(1, "dead", 0, 1), .. Traces.Run(2, "x", 0, 1)]);

        Task<LogModel> early = PageAsync(trace, new LogFilter());
        await Task.WhenAll(asked.Task, _cache.UpdateAsync("id", trace.Activities[2]));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Contains(
            "1 line in 1 of 3 activities that ran. Still being read: a-0, a-1.", await TextAsync(await early));

        _time.Advance(TimeSpan.FromSeconds(4));
        Assert.Contains(
            "Unavailable from agent dead: a-0, a-1. There was no answer within 5 s.",
            await TextAsync(await PageAsync(trace, new LogFilter())));
        Assert.Equal([0, 2], _reads.Order());

        _read = (_, _) => Tail("back");
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(["back", "back", "alive"], (await PageAsync(trace, new LogFilter())).Lines.Select(TextOf));
    }

    [Fact]
    public async Task A_lost_log_does_not_hide_the_copy_of_another()
    {
        _read = (i, _) => i == 0 ? throw new SwarmException(ErrorCode.PeerUnreachable, "it is gone") : Tail("copy");

        LogModel page = await PageAsync(Completed(2), new LogFilter());

        Assert.Equal("copy", TextOf(Assert.Single(page.Lines)));
        Assert.Contains("Unavailable from agent x: a-0. It is gone.", await TextAsync(page));
    }

    [Fact]
    public async Task A_long_log_is_named_and_a_long_line_is_shortened_around_its_match()
    {
        _read = (i, _) => Tail(new string('\n', 1999 + i) + new string('x', 900) + "<b>" + new string('y', 900));

        LogModel page = await PageAsync(Completed(2), new LogFilter("<B>"));

        Assert.Equal($"…{new string('x', 200)}<b>{new string('y', 297)}…", TextOf(page.Lines[0]));
        Assert.Contains("2,000 lines or 64 KiB of each stream were searched in a-1.", await TextAsync(page));
        string html = await Html.RenderAsync<LogPage>(page);
        Assert.Contains("<mark>&lt;b&gt;</mark>", html);
        Assert.DoesNotContain("<b>", html, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Earlier_attempts_and_reused_results_are_named_as_left_out()
    {
        CampaignTrace trace = Traces.Of(("a-0", []), ("a-1", [])).With(
        [
            Assigned(0, "x"),
            new(Traces.At(1), 0, ActivityState.Queued),
            new(Traces.At(2), 0, ActivityState.Assigned, 2, "x"),
            Assigned(1, "x"),
            new(Traces.At(1), 1, ActivityState.Completed, 1, "x") { Figures = new RunFigures { IsReused = true } },
        ]);

        Assert.Contains(
            "2 lines in 1 of 1 activity that ran. Only the latest attempt was searched in a-0. "
            + "Left out: 1 activity whose result was reused.",
            await TextAsync(await PageAsync(trace, new LogFilter())));
    }

    [Fact]
    public async Task Another_user_is_told_why_there_is_no_log()
    {
        LogModel page = await PageAsync(Completed(1) with { HasMessages = false }, new LogFilter());

        Assert.Contains("Only the campaign's owner and operators", await TextAsync(page));
        Assert.Empty(_reads);
    }

    private static Task<LogTail> Tail(string output, string error = "") => Task.FromResult(new LogTail(output, error));

    private static TraceChange Assigned(int activity, string agent) =>
        new(Traces.At(0), activity, ActivityState.Assigned, 1, agent);

    private static CampaignTrace Completed(int count) =>
        Traces.Of(Enumerable.Range(0, count).Select(i => ($"a-{i}", Array.Empty<int>())))
            .With(Enumerable.Range(0, count).SelectMany(i => Traces.Run(i, "x", 0, 1)));

    private static string TextOf(LogMatch line) => line.Before + line.Match + line.After;

    private static async Task<string> TextAsync(LogModel page) => Regex.Replace(
        WebUtility.HtmlDecode(Regex.Replace(
            (await Html.RenderAsync<LogPage>(page)).Replace("</p>", " "), "<[^>]*>", "")),
        @"\s+",
        " ");

    private Task<LogModel> PageAsync(CampaignTrace trace, LogFilter filter) =>
        LogModel.ReadAsync(_cache, new CampaignView(trace, isLinked: true), filter, _time, default);

    private Task<LogTail> ReadAsync(LogQuery query, CancellationToken cancellationToken)
    {
        int index = int.Parse(query.Activity[1..]);
        _reads.Enqueue(index);
        return _read(index, cancellationToken);
    }
}
