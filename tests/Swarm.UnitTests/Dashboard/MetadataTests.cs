using Swarm.Analysis.Provenance;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>Metadata in headings and as a filter.</summary>
public sealed class MetadataTests
{
    private const string Partial = "Only the first 3 activities were searched for the metadata.";
    private const string Invalid = "Write the metadata as KEY=VALUE, as in tissue=liver.";

    private readonly CampaignView _view = new(Traces.Of(("a", []), ("b", []), ("c", []), ("d", [])), isLinked: true);

    [Theory]
    [InlineData("", "abcd", null)]
    [InlineData("tissue=liver", "bc", Partial)]
    [InlineData("tissue=lung", "a", Partial)]
    [InlineData("tissue=Lung", "", Partial)]
    [InlineData("rule=x=1", "b", Partial)]
    [InlineData("tissue", "", Invalid)]
    [InlineData("<b>=1", "", Invalid)]
    public void An_activity_matches_by_its_own_value_or_else_its_campaigns_or_by_a_file(
        string where, string names, string? gap)
    {
        CampaignMetadata metadata = new(
            Values("tissue", "liver"),
            new Dictionary<int, CampaignMetadata.OfActivity>
            {
                [0] = new(Values("tissue", "lung"), []),
                [1] = new(Values("lane", "1"), [new("f", IsInput: false, Values("rule", "x=1"))]),
            },
            Searched: 3);

        ActivitiesModel list = new(_view, "", "", "", "", "", 0) { Where = new(where), Metadata = new(metadata, null) };

        Assert.Equal((names, gap), (string.Concat(list.Select().Items.Select(one => one.Name)), list.Gap));
    }

    [Fact]
    public void The_list_of_campaigns_says_how_many_it_could_not_search()
    {
        CampaignsModel list = new(
            [RunsPageTests.Run("a"), RunsPageTests.Run("b"), RunsPageTests.Run("c")], default, "", "", "", 0)
        {
            Where = new("project=x&y"),
            Metadata = new Dictionary<string, Fetched<CampaignMetadata>>
            {
                ["a"] = new(CampaignMetadata.None, null),
                ["b"] = new(CampaignMetadata.None with { Own = Values("project", "x&y") }, null),
            },
        };

        Assert.Equal(["b"], list.Matching().Select(one => one.Id));
        Assert.Equal("The metadata of 1 campaign has not been read yet.", list.Gap);
        Assert.Equal("/?where=project%3Dx%26y", list.Url);
    }

    [Fact]
    public async Task A_value_stays_text_and_a_secret_is_neither_shown_nor_linked()
    {
        _view.Context = new([], new Dictionary<string, string> { ["note"] = "<b>&#", ["password"] = "hunter2" });

        string html = await Html.RenderAsync<ActivitiesPage>(new ActivitiesModel(_view, "", "", "", "", "", 0));

        Assert.Matches(@"(?s)href=./\?where=note%3D%3Cb%3E%26%23.>note=&lt;b&gt;&amp;#<.*class=.tag.>password=", html);
        Assert.DoesNotContain("hunter2", html, StringComparison.Ordinal);
    }

    private static Dictionary<string, string> Values(string key, string value) => new() { [key] = value };
}
