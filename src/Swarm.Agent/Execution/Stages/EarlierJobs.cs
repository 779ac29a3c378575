using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Lets a Snakemake project continue with the jobs that its last attempt on this agent has finished.</summary>
internal static class EarlierJobs
{
    /// <summary>Takes those jobs over if the inputs are the same, and offers this attempt's to the next.</summary>
    /// <returns>A note on how the attempt starts; empty if it starts from the project's folder.</returns>
    /// <exception cref="IOException">A file cannot be moved. The next attempt starts anew.</exception>
    internal static string TakeOver(AttemptScope attempt, StagedInputs inputs)
    {
        if (!EngineProjects.ContinuesJobs(attempt.Spec))
        {
            return "";
        }

        // After a power failure a record may be on disk while its output is not.
        string key = $"{inputs.Key} {ProcessTable.BootId}";
        Workspace? earlier = attempt.EarlierWorkspaces.LastOrDefault(one => File.Exists(one.JobsKeyFile)
            && File.ReadAllText(one.JobsKeyFile) == key
            && !File.Exists(Path.Combine(one.Root, ActivityContext.UncollectedMark)));
        string note = "";
        if (earlier is not null)
        {
            File.Delete(earlier.JobsKeyFile);
            if (new FinishedJobs(earlier) is { AreAny: true } jobs)
            {
                IEnumerable<string> staged = inputs.Plans.SelectMany(files => files).Select(file => file.Target);
                HashSet<string> linked = [.. inputs.Watch.Linked.Select(input => attempt.Workspace.PathOf(input.Name))];
                jobs.MoveTo(attempt.Workspace, staged, path => linked.Contains(path) || inputs.Layout.IsMounted(path));
                note = $"continues with the finished jobs of attempt {earlier.Order.Attempt}";
            }
        }

        File.WriteAllText(attempt.Workspace.JobsKeyFile, key);
        return note;
    }
}
