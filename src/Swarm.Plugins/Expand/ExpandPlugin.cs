using Swarm.Model;

namespace Swarm.Plugins.Expand;

/// <summary>
/// Stands for dynamic campaigns among an agent's plugins, so that <c>execution.refuseGenerated</c> and <c>allow</c>
/// decide about them. The agent runs generators and joins itself, because they work on the campaign and not on files.
/// </summary>
internal sealed class ExpandPlugin : IActivityPlugin
{
    /// <inheritdoc/>
    public string Name => Expansion.Plugin;

    /// <inheritdoc/>
    public string Description => "adds activities to a running campaign; an agent without it refuses generated work";

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginReport(true, "built in", ["works everywhere"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
        activity.Inputs.All(input => input.Ref is DataRef.Output) && activity.Outputs.Count == 0
            ? []
            : ["it reads only outputs of activities, and declares none; use Expand, ForEachFile, If or Repeat"];

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginOutcome(ErrorCode.PluginRefused, "use Expand, ForEachFile, If or Repeat"));
}
