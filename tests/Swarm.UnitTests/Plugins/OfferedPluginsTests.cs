using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Plugins;

public sealed class OfferedPluginsTests
{
    [Fact]
    public void One_entry_names_all_built_in_plugins() => Assert.Equal(
        BuiltInPlugins.All().Select(plugin => plugin.Name),
        OfferedPlugins.Of(["shell", "built-in"]).Select(plugin => plugin.Name));
}
