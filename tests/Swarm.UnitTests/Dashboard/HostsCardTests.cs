using System.Net;
using System.Text.RegularExpressions;
using Swarm.Analysis.Client;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>The usage of the agents' hosts.</summary>
public sealed class HostsCardTests
{
    [Fact]
    public async Task Zero_is_a_figure_and_what_is_unknown_is_a_dash()
    {
        Dictionary<string, HostUsage> usage = new()
        {
            ["a"] = new(0.25, 2L << 30, 8L << 30, 3L << 30),
            ["full"] = new(0, 0, 0, 0),
        };
        (IEnumerable<string>, IReadOnlyDictionary<string, HostUsage>) model = (["a", "full", "old"], usage);

        string html = await Html.RenderAsync<HostsCard>(model);

        string text = Regex.Replace(WebUtility.HtmlDecode(Regex.Replace(html, "<[^>]*>", " ")), @"\s+", " ");
        Assert.Contains("a 25% 2 GiB of 8 GiB 3 GiB full 0% – 0 B old – – –", text);
        Assert.Contains("does not answer", text);
    }

    [Fact]
    public void A_chart_shows_a_sample_of_zero_and_leaves_out_a_time_without_samples()
    {
        const long Second = 1_000_000;
        UsageSample[] samples =
            [new(90 * Second, 10 * Second, 0.5, 0), new(80 * Second, 10 * Second, 0, 0), new(0, 20 * Second, 7, 0)];

        Assert.Equal(
            "M0,100V50H100V98H200V100H800V0H1000V100Z", UsagePlot.Of(samples).Area(samples, sample => sample.Cpu));
    }
}
