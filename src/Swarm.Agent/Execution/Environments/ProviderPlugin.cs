using Swarm.Agent.Configuration;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// Stands for a kind of environment among an agent's plugins, so that only agents that can provide it bid for its
/// activities, and <c>allow</c> decides about it. It runs no activity itself.
/// </summary>
public sealed class ProviderPlugin(string name, string method, string description, Func<string?> getProblem)
    : IActivityPlugin
{
    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Description => $"{description}, for activities with {method}";

    private string Refusal => $"plugin '{name}' runs no activity itself; use {method}";

    /// <summary>Adds the three to an agent's plugins, except where a site's own plugin has the name.</summary>
    public static IEnumerable<IActivityPlugin> AddTo(IEnumerable<IActivityPlugin> plugins, ExecutionOptions options)
    {
        IActivityPlugin[] others = [.. plugins];
        ProviderPlugin[] all =
        [
            new(EnvironmentOptions.CondaPlugin, ".Conda(...)", "builds conda environments",
                () => EnvironmentTools.GetCondaProblem(options)),
            new(EnvironmentOptions.ModulesPlugin, ".Modules(...)", "loads environment modules",
                () => EnvironmentTools.GetModulesProblem(options)),
            new(EnvironmentOptions.RegistryPlugin, ".Container(\"docker://...\")", "pulls images",
                () => EnvironmentTools.GetRegistryProblem(options)),
        ];
        return others.Concat(all.Where(one => Array.TrueForAll(others, other => other.Name != one.Name)));
    }

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) => ValueTask.FromResult(
        getProblem() is { } problem ? new PluginReport(false, "", [problem]) : new PluginReport(true, "", []));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) => [Refusal];

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginOutcome(ErrorCode.PluginRefused, Refusal));
}
