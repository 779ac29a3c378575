using Microsoft.Extensions.Time.Testing;
using Swarm.Analysis.Provenance;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Pages;
using Swarm.Dashboard.Server;
using Swarm.Model;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>The grid of runs, chains of resumes, and the metadata that is read beside a trace.</summary>
public sealed class RunsTests
{
    private static readonly DateTimeOffset s_now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void Runs_that_resume_one_another_are_one_chain()
    {
        CampaignSummary[] runs = [Run("d", "b"), Run("c"), Run("b", "a"), Run("a"), Run("y", "gone"), Run("x", "gone")];

        IReadOnlyDictionary<string, ResumeChain> chains = ResumeChain.Of(runs);

        Assert.Equal(
            ["dba", "c", "dba", "dba", "yx", "yx"],
            runs.Select(run => string.Concat(chains[run.Id].Runs.Select(one => one.Id))));
        Assert.Equal([3, 1, 2, 1, 2, 1], runs.Select(run => chains[run.Id].NumberOf(run)));
        Assert.Equal(TimeSpan.FromSeconds(30), chains["a"].TotalTime(s_now));
    }

    [Fact]
    public void The_grid_has_the_latest_runs_of_the_name_and_owner_and_the_whole_chain()
    {
        CampaignSummary[] latest =
        [
            Run("other") with { Name = "other" },
            Run("foreign") with { Owner = "eve" },
            .. Enumerable.Range(0, 25).Select(i => Run($"n{i}")),
            Run("id", "renamed"),
            Run("renamed") with { Name = "old" },
        ];

        RunsModel grid = new(new CampaignView(Traces.Of(("a-0", []), ("b-1", [])), true), latest, s_now);

        Assert.Equal(
            [.. Enumerable.Range(0, 20).Select(i => $"n{i}"), "id", "renamed"], grid.Runs.Select(run => run.Id));
        Assert.Equal(5, grid.Omitted);
        Assert.Equal(["a-*", "b-*"], grid.Steps());
    }

    [Theory]
    [InlineData("tissue", "liver", "0 2")]
    [InlineData("tissue", "lung", "1")]
    [InlineData("format", "bam", "1")]
    [InlineData("tissue", "Liver", "")]
    public void An_activity_has_its_own_value_or_else_its_campaigns(string key, string value, string expected)
    {
        CampaignMetadata metadata = new(
            Pair("tissue", "liver"),
            new Dictionary<int, CampaignMetadata.OfActivity>
            {
                [1] = new(Pair("tissue", "lung"), [new("x.bam", IsInput: false, Pair("format", "bam"))]),
            },
            Searched: 3);

        Assert.Equal(expected, string.Join(' ', Enumerable.Range(0, 4).Where(i => metadata.Has(i, key, value))));
    }

    [Fact]
    public async Task A_slow_read_delays_one_page_by_a_second_and_serves_a_later_one()
    {
        FakeTimeProvider time = new();
        TaskCompletionSource<string> answer = new();
        int reads = 0;
        BackgroundCache<string> cache = new(
            4,
            (_, _) =>
            {
                Interlocked.Increment(ref reads);
                return answer.Task;
            },
            time,
            CancellationToken.None);

        Task<Fetched<string>?> first = cache.GetAsync("c", 1, CancellationToken.None);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(await first);
        Assert.Null(await cache.GetAsync("c", 1, CancellationToken.None));

        answer.SetResult("value");
        Fetched<string>? later;
        while ((later = await cache.GetAsync("c", 1, CancellationToken.None)) is null)
        {
            await Task.Yield();
        }

        Assert.Equal(("value", 1), (later.Value, reads));
    }

    private static Dictionary<string, string> Pair(string key, string value) => new() { [key] = value };

    private static CampaignSummary Run(string id, string resumes = "") =>
        new(id, "test", ActivityState.Completed, 1, 1, 0, 0, 0, 0, s_now.AddSeconds(-70), s_now.AddSeconds(-60), 1)
        {
            ResumedFrom = resumes,
        };
}
