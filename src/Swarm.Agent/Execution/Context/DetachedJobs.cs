using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// External jobs that may still be running for an earlier attempt, started by a previous process or before this one was
/// removed from the view. Each is taken once: to be resumed by the next attempt here, or canceled because the activity
/// was reassigned or has finished.
/// </summary>
internal sealed class DetachedJobs
{
    private readonly SortedDictionary<ActivityId, Job> _jobs = [];
    private readonly SortedDictionary<ActivityId, Task> _expected = [];
    private readonly Lock _gate = new();

    /// <summary>Loads the jobs recorded below an agent's root.</summary>
    internal DetachedJobs(AgentFolders folders)
    {
        if (!Directory.Exists(folders.Runs))
        {
            return;
        }

        foreach (string folder in Directory.EnumerateDirectories(folders.Runs)
            .SelectMany(campaign => Directory.EnumerateDirectories(campaign))
            .Where(SavedJobHandle.IsIn))
        {
            if (SavedJobHandle.Read(folder) is { } run && AgentFolders.AttemptOf(folder) is { } job)
            {
                Job found = new(job.Activity, job.Attempt, folder, run);
                if (_jobs.TryGetValue(found.Activity, out Job? other))
                {
                    (found, other) = other.Attempt > found.Attempt ? (other, found) : (found, other);
                    Stale.Add(other);
                }

                _jobs[found.Activity] = found;
            }
        }
    }

    /// <summary>Jobs superseded by a later attempt of the same activity, which must be canceled.</summary>
    internal List<Job> Stale { get; } = [];

    /// <summary>Whether an attempt has a detached job.</summary>
    internal bool Has(ActivityId activity, Attempt attempt)
    {
        lock (_gate)
        {
            return _jobs.TryGetValue(activity, out Job? job) && job.Attempt == attempt;
        }
    }

    /// <summary>Registers a run that is ending and may leave a job behind.</summary>
    internal void Expect(ActivityId activity, Task settled)
    {
        lock (_gate)
        {
            _expected[activity] = settled;
        }
    }

    /// <summary>Completes when no ending run can still add a job for the activity.</summary>
    internal Task WhenSettled(ActivityId activity)
    {
        lock (_gate)
        {
            if (!_expected.TryGetValue(activity, out Task? settled))
            {
                return Task.CompletedTask;
            }

            if (settled.IsCompleted)
            {
                _expected.Remove(activity);
            }

            return settled;
        }
    }

    /// <summary>Takes the job of an activity, or null.</summary>
    internal Job? Take(ActivityId activity)
    {
        lock (_gate)
        {
            return _jobs.Remove(activity, out Job? job) ? job : null;
        }
    }

    /// <summary>Adds a job for the next attempt here, because it could not be canceled or should continue.</summary>
    internal void Return(Job job)
    {
        lock (_gate)
        {
            _jobs.TryAdd(job.Activity, job);
        }
    }

    /// <summary>Takes the job that a campaign change makes obsolete, or null.</summary>
    internal Job? TakeObsolete(CampaignChange change, AgentId self)
    {
        lock (_gate)
        {
            ActivityId activity = new(change.Campaign, change.Activity);
            bool isObsolete = _jobs.TryGetValue(activity, out Job? job)
                && (change.State.IsFinal()
                    ? change.Attempt >= job.Attempt
                    : change.State == ActivityState.Assigned && change.Attempt > job.Attempt && change.Agent != self);
            return isObsolete && _jobs.Remove(activity) ? job : null;
        }
    }

    /// <summary>Takes the jobs of campaigns that the log does not know.</summary>
    internal IReadOnlyList<Job> TakeUnknown(Func<CampaignId, bool> isKnown)
    {
        lock (_gate)
        {
            Job[] unknown = [.. _jobs.Values.Where(job => !isKnown(job.Activity.Campaign))];
            Array.ForEach(unknown, job => _jobs.Remove(job.Activity));
            return unknown;
        }
    }

    /// <summary>A detached job.</summary>
    /// <param name="Activity">The activity.</param>
    /// <param name="Attempt">The attempt that started it.</param>
    /// <param name="Folder">That attempt's workspace, in which the job runs.</param>
    /// <param name="Run">Its saved handle.</param>
    internal sealed record Job(ActivityId Activity, Attempt Attempt, string Folder, SavedJobHandle Run);
}
