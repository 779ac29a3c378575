using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Map;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Plugins;

public sealed class PluginValidationTests
{
    [Theory]
    [InlineData("map", "a\n1\t2", "x", "element 0 does not have one value")]
    [InlineData("map", "learning-rate\n1", "{learning-rat}", "its elements have {learning-rate}, {index}")]
    [InlineData("map", "a\n1", "{b} {c}", "uses {b}, {c}; its elements have {a}, {index}")]
    [InlineData("dask", "a", "x", "it has 0 elements")]
    public void An_invalid_map_is_reported_with_the_remedy(string plugin, string each, string word, string expected)
    {
        string problem = Assert.Single(Check(plugin, word, ("each", each)));

        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Map_elements_get_the_declared_values()
    {
        Campaign campaign = new("c");
        campaign.Step("search").Run("x", "{index}", "--lr={learning-rate}", "{flag}", "{}").By("map")
            .ForEach("index", [7, 8]).ForEach("learning-rate", [0.1]).ForEach("flag", ["--fast", ""]);
        campaign.Step("flags").Run("{index}{flag}").By("map").ForEach("flag", ["", "--fast", ""]);
        campaign.Step("files").Run("{index}{file}").By("map").With("each", "file\na\nb\n");
        List<string> problems = [];

        string[][] words =
        [
            .. (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities.Select(activity =>
            {
                ElementTable table = ElementTable.Read(activity, problems);
                return Enumerable.Range(0, table.Count)
                    .Select(i => string.Join(' ', table.Fill(activity.Arguments, i))).ToArray();
            }),
        ];

        Assert.Empty(problems);
        Assert.Equal(
            ["x 7 --lr=0.1 --fast {}", "x 7 --lr=0.1  {}", "x 8 --lr=0.1 --fast {}", "x 8 --lr=0.1  {}"], words[0]);
        Assert.Equal(["0", "1--fast", "2"], words[1]);
        Assert.Equal(["0a", "1b"], words[2]);
    }

    [Theory]
    [InlineData("map", "count", "10", 0)]
    [InlineData("map", "count", "x", 1)]
    [InlineData("dask", "count", "10", 0)]
    [InlineData("dask", "scheduler", "tcp://host:8786", 0)]
    [InlineData("python", "venv", "/opt/lab", 0)]
    [InlineData("python", "vnev", "/opt/lab", 1)]
    [InlineData("function", "venv", "/opt/lab", 2)]
    [InlineData("snakemake", "cores", "2", 1)]
    public void Plugins_validate_their_options(string plugin, string key, string value, int problems) =>
        Assert.Equal(problems, Check(plugin, "x{}{{", (key, value)).Count);

    [Fact]
    public void Venv_and_conda_are_mutually_exclusive() =>
        Assert.Contains("choose one", Assert.Single(Check("python", "x", ("venv", "/a"), ("conda", "b"))),
            StringComparison.Ordinal);

    private static IReadOnlyList<string> Check(
        string plugin, string word, params (string Key, string Value)[] options) =>
        BuiltInPlugins.All().Single(one => one.Name == plugin).Check(new ActivitySpec
        {
            Name = "x",
            Plugin = plugin,
            Arguments = [word],
            Options = options.ToDictionary(option => option.Key, option => option.Value),
        });
}
