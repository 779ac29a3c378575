using System.Text.RegularExpressions;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>The worker groups on the swarm's page.</summary>
public sealed class WorkersCardTests
{
    [Fact]
    public async Task A_group_shows_its_load_its_pending_allocations_and_its_core_hours()
    {
        WorkerGroups groups = new() { All = [new("a", "<cpu>", 20, 1280, 640, 3, 1234, 56, 0.5)] };

        string html = await Html.RenderAsync<WorkersCard>(groups);

        Assert.Contains(
            "a &lt;cpu&gt; 20 640 of 1,280 cores 3 1,234 56 0.500", Regex.Replace(html, @"(<[^>]*>|\s)+", " "));
    }

    [Theory]
    [InlineData(false, 12)]
    [InlineData(true, 8)]
    public void An_agents_own_cores_count_unless_only_its_workers_run_programs(bool isWorkersOnly, double cores)
    {
        SwarmModel model = new(
            null!, new(1, [new("a", 1, "", "self", default, default, [], [], [], new(4000), 1000, 0)]),
            null!, null!, null!, [], default!)
        {
            Workers = [new("a", "cpu", 1, 8, 0, 0, 0, 0, 0, isWorkersOnly)],
        };

        Assert.Equal(cores, model.CoresOf(model.Members[0]));
    }
}
