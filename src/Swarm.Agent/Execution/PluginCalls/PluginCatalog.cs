using Swarm.Plugins;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>This agent's plugins by name, each wrapped in a <see cref="GuardedPlugin"/>.</summary>
internal sealed class PluginCatalog : IAsyncDisposable
{
    private readonly SortedDictionary<string, IActivityPlugin> _plugins = new(StringComparer.Ordinal);
    private bool _isDisposed;

    /// <summary>Registers the plugins.</summary>
    /// <exception cref="SwarmException">Two plugins have the same name.</exception>
    internal PluginCatalog(IEnumerable<IActivityPlugin> plugins)
    {
        foreach (IActivityPlugin plugin in plugins.Select(GuardedPlugin.Of))
        {
            if (!_plugins.TryAdd(plugin.Name, plugin))
            {
                throw new SwarmException(
                    ErrorCode.PluginFailed, $"two plugins are called '{Printable.Of(plugin.Name)}'; remove one");
            }
        }
    }

    /// <summary>The names, in order.</summary>
    internal IReadOnlyList<string> Names => [.. _plugins.Keys];

    /// <summary>The plugins, in order of their names.</summary>
    internal IEnumerable<IActivityPlugin> Plugins => _plugins.Values;

    /// <summary>The plugin of this name, or null.</summary>
    internal IActivityPlugin? Find(string name) => _plugins.GetValueOrDefault(name);

    /// <summary>Disposes of the plugins.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        foreach (IAsyncDisposable plugin in _plugins.Values.OfType<IAsyncDisposable>())
        {
            await plugin.DisposeAsync();
        }
    }

    /// <summary>Initializes each plugin with its site.</summary>
    internal void Begin(PluginSite site)
    {
        foreach (IActivityPlugin plugin in _plugins.Values)
        {
            plugin.Begin(site);
        }
    }

    /// <summary>Has each plugin probe this machine. One that throws is reported as unusable.</summary>
    internal async ValueTask<IReadOnlyDictionary<string, PluginReport>> ReportAsync(CancellationToken cancellationToken)
    {
        (string, PluginReport)[] reports = await Task.WhenAll(
            _plugins.Select(async plugin => (plugin.Key, await plugin.Value.ReportAsync(cancellationToken))));
        return reports.ToDictionary(StringComparer.Ordinal);
    }
}
