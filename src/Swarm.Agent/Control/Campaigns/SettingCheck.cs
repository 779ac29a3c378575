using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Map;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Compares the settings of a submitted campaign with the plugins and containers that will run it. What an attempt
/// would refuse is refused now, and what it would ignore gets a warning.
/// </summary>
/// <param name="own">This agent's plugins, one of which may replace a built-in one.</param>
internal sealed class SettingCheck(PluginCatalog own)
{
    // Any other plugin may depend on its host, so only the agent that runs an activity can ask it.
    private readonly Dictionary<string, IActivityPlugin> _plugins = BuiltInPlugins.All().ToDictionary(
        plugin => plugin.Name, plugin => own.Find(plugin.Name) ?? plugin, StringComparer.Ordinal);

    /// <exception cref="CampaignInvalidException">An attempt would refuse a setting.</exception>
    internal void Require(CampaignGraph graph)
    {
        ProblemList problems = new();
        foreach (ActivitySpec spec in graph.Latest.SelectMany(activity => activity.WithBodies()))
        {
            foreach (string objection in ObjectionsTo(spec))
            {
                problems.Add(spec.Name, objection, "");
            }
        }

        if (!problems.IsEmpty)
        {
            throw new CampaignInvalidException(problems.Kept, problems.Unlisted);
        }
    }

    /// <summary>One warning for each kind of setting that has no effect.</summary>
    internal IEnumerable<string> WarningsFor(CampaignGraph graph) =>
        from spec in graph.Latest.SelectMany(activity => activity.WithBodies())
        from ignored in IgnoredIn(spec, PegasusTerms.ApplyTo(graph))
        group (spec.Name, ignored.Call) by ignored.Why into same
        let first = same.First()
        select PegasusTerms.For(graph, $"{first.Call} has no effect on '{Printable.Of(first.Name, 60)}': {same.Key}");

    private static string CallOf(string variable) => $".Env(\"{Printable.Of(variable, 60)}\", ...)";

    private List<string> ObjectionsTo(ActivitySpec spec)
    {
        // The options in a body are complete only when its item is known.
        bool isComplete = !spec.Options.Values.Any(Placeholders.Any.IsMatch);
        List<string> objections = [];
        if (_plugins.TryGetValue(spec.Plugin, out IActivityPlugin? plugin))
        {
            ActivitySpec seen = CommonOptions.Without(spec);
            objections.AddRange(isComplete ? plugin.Check(seen) : []);
            objections.AddRange(isComplete ? MapResumeStore.CheckSubmitted(seen) : []);
            objections.AddRange(StreamSupport.Check(plugin, seen));
        }

        objections.AddRange(isComplete ? EnvironmentRules.ProblemsOf(spec, plugin) : []);
        if (isComplete && (Container.GetRefusalReason(spec) ?? HostMounts.GetRefusalReason(spec)) is { } refusal)
        {
            objections.Add(refusal);
        }

        return objections;
    }

    private IEnumerable<(string Call, string Why)> IgnoredIn(ActivitySpec spec, bool isFromPegasus)
    {
        if (spec.Plugin == Expansion.Plugin && (spec.IsRepeatable || spec.Checkpoint is not null))
        {
            yield return (
                spec.IsRepeatable ? ".Repeatable()" : ".Checkpoint(...)",
                "a block only gathers results; set it on the activities of its body");
        }

        if (spec is { Hook: not null, IsRepeatable: true })
        {
            yield return (".Repeatable()", "a hook runs for each event; remove it");
        }

        if (spec.Plugin is "transfer" or "webhook"
            && CommonOptions.Without(spec).Options.Keys.FirstOrDefault() is { } option)
        {
            yield return ($"the option '{Printable.Of(option, 60)}'", $"plugin '{spec.Plugin}' has none; remove it");
        }

        if (EnvironmentOptions.HasContainer(spec))
        {
            if (spec.Environment.Keys.FirstOrDefault(Container.IsDefinedByImage) is { } name)
            {
                yield return (CallOf(name), "a container has its image's value; set it in the command");
            }

            if (spec.Options.ContainsKey(CommonOptions.Sandbox))
            {
                yield return ("the option sandbox", "it runs in its container, with the host's network; keep one");
            }
        }

        if (_plugins.GetValueOrDefault(spec.Plugin) is { WaitsElsewhere: true })
        {
            if (spec.Environment.Keys.FirstOrDefault(variable => !JobScript.IsName(variable)) is { } name)
            {
                yield return (CallOf(name), "a job's script cannot set it; put 'env NAME=VALUE' before the program");
            }

            if (spec.Checkpoint is { Grace: not null })
            {
                yield return isFromPegasus
                    ? ("the wall time after checkpoint.time", "a job must save its checkpoint within the batch "
                        + "system's delay between SIGTERM and SIGKILL")
                    : ("the grace period", "a job gets that of its batch system; remove it");
            }
        }
    }
}
