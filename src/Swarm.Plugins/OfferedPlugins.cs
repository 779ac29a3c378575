using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Builds the plugins that an agent's configuration lists.</summary>
public static class OfferedPlugins
{
    /// <summary>The named built-in plugins (all of them if the list is empty) and those in the listed files.</summary>
    /// <exception cref="SwarmException">A name is unknown, or a file is not a plugin.</exception>
    public static IReadOnlyList<IActivityPlugin> Of(IReadOnlyList<string> wanted)
    {
        IReadOnlyList<IActivityPlugin> all = BuiltInPlugins.All();
        string[] names = [.. wanted.Where(word => !PluginFile.IsFile(word))];
        if (names.FirstOrDefault(name => all.All(plugin => plugin.Name != name)) is { } unknown)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                $"plugins: there is no plugin '{Printable.Of(unknown, 60)}'; use one of "
                + $"{string.Join(", ", all.Select(plugin => plugin.Name).Order())}, or the path of a plugin file");
        }

        return
        [
            .. all.Where(plugin => wanted.Count == 0 || names.Contains(plugin.Name)),
            .. wanted.Where(PluginFile.IsFile).SelectMany(PluginFile.Load),
        ];
    }
}
