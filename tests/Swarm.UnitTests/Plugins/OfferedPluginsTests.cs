using Swarm.Plugins;
using Swarm.Sdk.Steering;
using Xunit;

namespace Swarm.UnitTests.Plugins;

public sealed class OfferedPluginsTests
{
    [Fact]
    public void One_entry_names_all_built_in_plugins() => Assert.Equal(
        BuiltInPlugins.All().Select(plugin => plugin.Name),
        OfferedPlugins.Of(["shell", "built-in"]).Select(plugin => plugin.Name));

    [Fact]
    public void A_list_does_not_refuse_generated_work() =>
        Assert.Equal(["shell", "expand"], OfferedPlugins.Of(["shell"]).Select(plugin => plugin.Name));

    [Fact]
    public void A_detached_program_may_use_every_built_in_plugin() =>
        Assert.Empty(BuiltInPlugins.All().Select(plugin => plugin.Name).Except(SignedBounds.BuiltIn));
}
