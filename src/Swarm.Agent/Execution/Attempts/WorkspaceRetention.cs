using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Retains a bounded number of finished workspaces for inspection. The oldest pass to
/// <see cref="ResumableWorkspaces"/>, which deletes them unless a task array or a Snakemake project can continue there.
/// </summary>
internal sealed class WorkspaceRetention
{
    // A previous process's results are published or deleted once the log is read. Only those unknown to the log, for
    // example of a deleted swarm, reach this age.
    private static readonly TimeSpan s_unpublished = TimeSpan.FromDays(30);

    private readonly ExecutionOptions _options;
    private readonly ResumableWorkspaces _resumable;
    private readonly LeftoverStore _leftovers;
    private readonly Queue<string> _kept = new();
    private readonly HashSet<string> _inherited = [];
    private readonly Lock _gate = new();

    /// <summary>Loads the workspaces of previous processes, oldest first.</summary>
    internal WorkspaceRetention(
        ExecutionOptions options,
        AgentFolders folders,
        RunRecords records,
        ResumableWorkspaces resumable,
        LeftoverStore leftovers,
        TimeProvider time)
    {
        _options = options;
        _resumable = resumable;
        _leftovers = leftovers;
        if (Directory.Exists(folders.Runs))
        {
            DateTime old = time.GetUtcNow().UtcDateTime - s_unpublished;
            foreach (DirectoryInfo left in new DirectoryInfo(folders.Runs).EnumerateDirectories()
                .SelectMany(campaign => campaign.EnumerateDirectories())
                .Where(run => records.Find(run.FullName) is null)
                .Where(run => run.LastWriteTimeUtc < old
                    || !(PublishItem.IsIn(run.FullName) || SavedJobHandle.IsIn(run.FullName)))
                .OrderBy(run => run.LastWriteTimeUtc))
            {
                if (IrreplaceableWork.TryRescue(left.FullName, leftovers))
                {
                    _kept.Enqueue(left.FullName);
                }
            }

            DropAllBut(options.MaxKeptWorkspaces);
            _inherited = [.. _kept, .. records.Found.Select(record => folders.Run(record.Activity, record.Attempt))];
            foreach (string campaign in Directory.EnumerateDirectories(folders.Runs))
            {
                FileCalls.TryRemoveEmpty(campaign);
            }
        }
    }

    /// <summary>Appends the workspace's location to the message of a failure whose workspace is kept.</summary>
    internal ActivityOutcome WithLocation(Workspace workspace, ActivityOutcome outcome, AgentId agent) =>
        outcome is ActivityOutcome.Failed failed && workspace.IsCreated && Keeps(workspace, outcome)
            && _options.MaxKeptWorkspaces > 0
            ? failed with
            {
                Message = $"{failed.Message}\n{MessageLayout.Workspace}{agent}"
                    + (workspace.Order.Worker is { } worker ? $" from worker {worker}" : "")
                    + $": {workspace.WorkingDir}",
            }
            : outcome;

    /// <summary>Finalizes an attempt: releases its pins, and keeps or deletes its workspace.</summary>
    internal void Settle(AttemptScope attempt, ActivityOutcome outcome)
    {
        attempt.Release();
        Workspace workspace = attempt.Workspace;
        bool full = outcome is ActivityOutcome.Failed { Code: ErrorCode.DiskFull };
        if (!workspace.IsCreated)
        {
            return;
        }

        if (full)
        {
            // On a full disk, running work takes priority over debugging.
            DropAllBut(0);
            attempt.Services.Staging.Leftovers.Clear();
            attempt.Services.Fabric.Store.Shared.RemoveUnused(TimeSpan.Zero);
        }

        // A program that only says so may have meant another disk.
        if (full && outcome.Outage is not { Kind: OutageKind.Disk, IsConfirmed: false })
        {
            _resumable.Clear();
        }

        if (outcome is ActivityOutcome.Succeeded && _options.KeepWorkspaces != KeepWorkspaces.Always)
        {
            RemoveInherited(workspace);
        }

        if (workspace.Order.Spec.StartsOnce && !IrreplaceableWork.TryRescue(workspace.Root, _leftovers))
        {
            return;
        }

        if (Keeps(workspace, outcome))
        {
            if (outcome is ActivityOutcome.Succeeded)
            {
                FileCalls.TryDelete(workspace.JobsKeyFile);
            }

            Keep(workspace.Root);
        }
        else
        {
            workspace.Remove();
        }
    }

    /// <summary>Keeps the workspace of an attempt whose external jobs have all ended.</summary>
    internal void Keep(string folder)
    {
        SavedJobHandle.Delete(folder);
        if (!IrreplaceableWork.TryRescue(folder, _leftovers))
        {
            return;
        }

        if (_options.KeepWorkspaces == KeepWorkspaces.Never)
        {
            FolderRemoval.Remove(folder);
            return;
        }

        lock (_gate)
        {
            _kept.Enqueue(folder);
        }

        DropAllBut(_options.MaxKeptWorkspaces);
    }

    /// <summary>Deletes the workspace of an earlier process, once its irreplaceable files are leftovers.</summary>
    internal void Remove(string folder)
    {
        if (IrreplaceableWork.TryRescue(folder, _leftovers))
        {
            FolderRemoval.Remove(folder);
        }
    }

    private bool Keeps(Workspace workspace, ActivityOutcome outcome) =>
        outcome is not (ActivityOutcome.Failed { Code: ErrorCode.DiskFull } or { Outage: not null })
        && (_options.KeepWorkspaces == KeepWorkspaces.Always
            || (_options.KeepWorkspaces == KeepWorkspaces.Failed
                && (outcome is ActivityOutcome.Failed
                    || (outcome is ActivityOutcome.Released && workspace.CanBeContinued))));

    // What a killed process left of this activity holds copies of its inputs. Names end in the attempt number.
    private void RemoveInherited(Workspace workspace)
    {
        foreach (string earlier in Enumerable.Range(0, workspace.Order.Attempt.Number).Skip(1)
            .Select(number => Path.ChangeExtension(workspace.Root, $"{number}")).Where(_inherited.Contains))
        {
            FolderRemoval.Remove(earlier);
        }
    }

    private void DropAllBut(int count)
    {
        List<string> dropped = [];
        lock (_gate)
        {
            while (_kept.Count > count)
            {
                dropped.Add(_kept.Dequeue());
            }
        }

        bool mayStay = _options is { KeepWorkspaces: not KeepWorkspaces.Never, MaxKeptWorkspaces: > 0 };
        dropped.ForEach(old => _resumable.Retire(old, mayStay));
    }
}
