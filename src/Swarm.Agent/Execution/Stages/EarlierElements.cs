using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Discards the finished map elements or project jobs of earlier attempts whose inputs were changed.</summary>
internal sealed class EarlierElements(AttemptScope attempt)
{
    private IEnumerable<Workspace> Workspaces => attempt.ResumedWorkspace is { } resumed
        ? attempt.EarlierWorkspaces.Prepend(resumed) : attempt.EarlierWorkspaces;

    /// <summary>Makes the check that an agent may have been killed before.</summary>
    internal async ValueTask CheckSharedInputsAsync()
    {
        foreach (InputWatch watch in Workspaces.Where(earlier => earlier.CanBeContinued)
            .Select(attempt.Services.Staging.WatchFor))
        {
            watch.Resume();
            await watch.EndAsync(isJobRunning: false);
        }
    }

    /// <summary>Finds elements that have edited or removed an input, which the new inputs would undo.</summary>
    internal async ValueTask CompareInputsAsync(StagedInputs inputs, CancellationToken cancellationToken)
    {
        foreach (Workspace earlier in Workspaces.Where(earlier => earlier.HasElements))
        {
            foreach (PlannedFile file in inputs.Plans.SelectMany(files => files).Where(file => !file.IsDirectory))
            {
                if (!inputs.Layout.IsMounted(attempt.Workspace.PathOf(file.Target))
                    && !await IsUnchangedAsync(earlier.PathOf(file.Target), file, cancellationToken))
                {
                    earlier.DiscardElements();
                    break;
                }
            }
        }
    }

    private async ValueTask<bool> IsUnchangedAsync(string old, PlannedFile file, CancellationToken cancellationToken)
    {
        string placed = attempt.Workspace.PathOf(file.Target);
        try
        {
            return FileCalls.Stat(old, follow: true) is { IsFile: true } then
                && FileCalls.Stat(placed, follow: true) is { } now && then.SizeBytes == now.SizeBytes
                && (then.Inode == now.Inode || await HashAsync(old) == (file.Digest ?? await HashAsync(placed)));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false;
        }

        async Task<Digest> HashAsync(string path) => (await FileHasher.HashAsync(path, cancellationToken)).Digest;
    }
}
