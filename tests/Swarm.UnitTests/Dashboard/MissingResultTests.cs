using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Components;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>A lost result is red, and one whose holder is only away is amber.</summary>
public sealed class MissingResultTests
{
    [Theory]
    [InlineData(true, "failed", "Lost", "lost at hpc")]
    [InlineData(false, "outage", "Away", "away with hpc")]
    public async Task The_finding_of_a_completed_campaign(bool isLost, string tone, string label, string whereabouts)
    {
        CampaignTrace trace = Traces.Of(("fit", [])).With(Traces.Run(0, "hpc", 1, 2));
        AnalysisContext context = new() { MissingResults = [ResultOf(isLost)] };

        string html = await RenderAsync<FindingsCard>(
            ("View", new CampaignView(trace, isLinked: true)), ("Analysis", CampaignAnalyzer.Analyze(trace, context)));

        Assert.Contains($"<details class=\"finding {tone}\"", html);
        Assert.Matches($@"{Badge(tone, label)}\s*<strong>The outputs of \S*fit\S* are {whereabouts}<", html);
        Assert.Equal(!isLost, html.Contains("Bring &#x27;hpc&#x27; back", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, "failed", "Lost", "lost at hpc: make them again")]
    [InlineData(false, "outage", "Away", "away with hpc: bring hpc back")]
    public async Task The_list_of_files(bool isLost, string tone, string label, string explanation)
    {
        OutputFile file = new("fit.txt", 2, Digest.Of("1\n"u8), false);
        FileCopies copies = new(new Dictionary<Digest, string[]> { [file.Digest] = [] }, [])
        {
            Files = new Dictionary<int, IReadOnlyList<OutputFile>> { [0] = [file] },
            Missing = [ResultOf(isLost)],
        };
        (OutputFile, string, string?)[] files = [(file, "fit", null)];

        string html = await RenderAsync<FileList>(("Files", files), ("Copies", copies));

        Assert.Matches(Badge(tone, label), html);
        Assert.Matches($"<p class=\"missing {tone}\">The outputs of \\S*fit\\S* are {explanation}", html);
        Assert.DoesNotContain("<a ", html);
    }

    private static MissingResult ResultOf(bool isLost) =>
        new("id", 0, "fit", "hpc", isLost ? [] : ["hpc"]) { CanRetry = true, IsFinal = true };

    private static string Badge(string tone, string label) =>
        $"<span class=\"badge {tone}\"><span[^>]*>[^<]*</span> {label}</span>";

    private static async Task<string> RenderAsync<TComponent>(params (string Name, object? Value)[] parameters)
        where TComponent : IComponent
    {
        await using ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        await using HtmlRenderer renderer = new(services, NullLoggerFactory.Instance);
        return await renderer.Dispatcher.InvokeAsync(async () => (await renderer.RenderComponentAsync<TComponent>(
            ParameterView.FromDictionary(parameters.ToDictionary()))).ToHtmlString());
    }
}
