using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Builds the plugins that an agent's configuration lists.</summary>
public static class OfferedPlugins
{
    private const string BuiltIn = "built-in";

    /// <summary>
    /// The named built-in plugins, and those in the listed files. An empty list, or the entry <c>built-in</c>, names
    /// all built-in ones. Every list includes <c>expand</c>, which starts no program.
    /// </summary>
    /// <exception cref="SwarmException">A name is unknown, or a file is not a plugin.</exception>
    public static IReadOnlyList<IActivityPlugin> Of(IReadOnlyList<string> wanted)
    {
        IReadOnlyList<IActivityPlugin> all = BuiltInPlugins.All();
        string[] names = [.. wanted.Where(word => word != BuiltIn && !PluginFile.IsFile(word))];
        if (names.FirstOrDefault(name => all.All(plugin => plugin.Name != name)) is { } unknown)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                $"plugins: there is no plugin '{Printable.Of(unknown, 60)}'; use one of "
                + $"{string.Join(", ", all.Select(plugin => plugin.Name).Order())}, or the path of a plugin file");
        }

        return
        [
            .. all.Where(plugin => wanted.Count == 0 || wanted.Contains(BuiltIn) || names.Contains(plugin.Name)
                || plugin.Name == Expansion.Plugin),
            .. wanted.Where(PluginFile.IsFile).SelectMany(PluginFile.Load),
        ];
    }
}
