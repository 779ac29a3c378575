using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>The site plugin from the README of Swarm.Plugins, loaded from this assembly.</summary>
public sealed class GreetPlugin : IActivityPlugin
{
    public string Name => "greet";

    public string Description => "writes a greeting into its output; option: who";

    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginReport(true, "1.0", ["works everywhere"]));

    public IReadOnlyList<string> Check(ActivitySpec activity) =>
        activity.Outputs.Count == 1 ? [] : ["it writes one output; say which with .Writes(...)"];

    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        string who = context.Spec.Options.GetValueOrDefault("who", "world");
        await File.WriteAllTextAsync(context.OutputPaths[0], $"hello {who}\n", cancellationToken);
        return PluginOutcome.Done;
    }
}
