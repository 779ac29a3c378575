using Swarm.Agent.Control.History;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using CampaignDefinition = Swarm.Analysis.Traces.CampaignDefinition;

namespace Swarm.UnitTests.Dashboard;

/// <summary>How a campaign was started, and what its steps run.</summary>
public sealed class DefinitionTests
{
    [Fact]
    public async Task Each_step_has_its_different_environments_and_no_secrets()
    {
        Campaign campaign = new("c");
        campaign.Step("a").Bash("true").InStep("align").Conda("samtools=1.19", "bwa").Secret("token");
        campaign.Step("b").Bash("true").InStep("align").Conda("samtools=1.19", "bwa").Modules("gcc/13");
        campaign.Step("c").Bash("true").Container("docker://example.org/tool:1");

        CampaignGraph graph = (await campaign.FreezeAsync(CancellationToken.None)).Graph;

        Assert.Equal(
            [("align", "conda=samtools=1.19 bwa, module=gcc/13"), ("c", "container=docker://example.org/tool:1")],
            DefinitionEncoder.Of(graph).Steps.Select(step => (step.Name, string.Join(", ", step.Environments))));
    }

    [Fact]
    public async Task The_page_shows_parameters_environments_and_source_as_text()
    {
        LaunchRecord launch = new()
        {
            CommandLine = "swarm campaign run c.cs",
            Parameters = new Dictionary<string, string> { ["depth"] = "30" },
            Sources = new Dictionary<string, string> { ["c.cs"] = "List<b> x;" },
        };
        CampaignDefinition definition = new(launch, [new("a-*", "a-1", "true", ["conda=bwa"])]);

        string html = await Html.RenderAsync<DefinitionPage>(
            (new CampaignView(Traces.Of(("a-1", [])), isLinked: true), definition));

        Assert.Matches("(?s)run c.cs.*>depth<.*>30<.*conda: bwa.*>c.cs<.*List&lt;b&gt; x;", html);
    }
}
