namespace Swarm.Model;

/// <summary>Refuses the settings that a service or one of its calls could not honour.</summary>
internal static class ServiceValidator
{
    internal static IEnumerable<(string What, string Remedy)> ProblemsOf(ActivitySpec activity)
    {
        if (activity.Service is not { } use)
        {
            yield break;
        }

        if (!Enum.IsDefined(use.Role) || !Enum.IsDefined(use.Recovery) || use.IsHost != (use.Name == activity.Name))
        {
            yield return ("it is no valid part of a service", "add it with Campaign.Service");
        }

        if (use.Role != ServiceRole.End && activity.Plugin is not (FunctionCalls.Plugin or "python"))
        {
            yield return (
                "a service or a call of one is no batch job",
                "remove By; for a node of the cluster, add workers and place the service with .On(\"group:NAME\")");
        }

        if (activity is not { Hook: null, IsRepeatable: false, IsIntermediate: false }
            or { Checkpoint.Paths: not [ServiceUse.State] } or { Checkpoint: not null, Service.IsHost: false }
            or not { WorkingDirectory: null, OutputDirectory: null, Automatic: AutomaticLimits.None }
            or not { StandardInput: null, StandardOutput: null, StandardError: null, FailurePatterns: [] })
        {
            yield return (
                "a service or a call of one has no hook, cache, checkpoint, automatic limit, stream or folder to set",
                "remove that setting");
        }

        if (use.IsCall && (activity.Options.Count > 0 || activity.Resources != new Resources(0)
            || activity.Environment.Keys.Any(name => !name.StartsWith("SWARM_", StringComparison.Ordinal))))
        {
            yield return ("a call has the resources, software and variables of its service", "set them there");
        }

        if (use.IsHost && (activity.StartsOnce || activity.Outputs.Count + activity.OutputPatterns.Count > 0))
        {
            yield return ("a service has neither results nor a single start", "set those on its calls");
        }

        if (use is { IsHost: true, Recovery: ServiceRecovery.None } && activity.Retries > 0)
        {
            yield return ("a retry would reset the service's state", "declare it Stateless() or Replayable()");
        }

        if (use is { Role: ServiceRole.Change, Recovery: ServiceRecovery.Replay } && activity.StartsOnce)
        {
            yield return ("a replay of its service would repeat it", "call the instrument through another service");
        }
    }
}
