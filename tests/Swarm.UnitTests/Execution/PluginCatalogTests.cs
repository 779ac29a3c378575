using Swarm.Agent.Execution.PluginCalls;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class PluginCatalogTests
{
    [Fact]
    public void Plugins_are_found_by_name_and_listed_in_order()
    {
        PluginCatalog catalog = new(BuiltInPlugins.All());

        Assert.Equal(BuiltInPlugins.All().Select(plugin => plugin.Name).Order(StringComparer.Ordinal), catalog.Names);
        Assert.Equal("noop", catalog.Find("noop")!.Name);
        Assert.Null(catalog.Find("nothing"));
    }

    [Fact]
    public void Two_plugins_of_one_name_are_refused()
    {
        SwarmException refused = Assert.Throws<SwarmException>(
            () => new PluginCatalog([.. BuiltInPlugins.All(), new BrokenPlugin()]));

        Assert.Contains("'noop'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_whose_report_throws_is_unusable_with_the_reason()
    {
        IReadOnlyDictionary<string, PluginReport> reports =
            await new PluginCatalog([new BrokenPlugin()]).ReportAsync(CancellationToken.None);

        Assert.False(reports["noop"].IsUsable);
        Assert.Contains("no tool", Assert.Single(reports["noop"].Findings), StringComparison.Ordinal);
    }

    /// <summary>A plugin with a duplicate name whose report throws.</summary>
    private sealed class BrokenPlugin : IActivityPlugin
    {
        public string Name => "noop";

        public string Description => "";

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            throw new InvalidOperationException("no tool");

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
            ValueTask.FromResult(PluginOutcome.Done);
    }
}
