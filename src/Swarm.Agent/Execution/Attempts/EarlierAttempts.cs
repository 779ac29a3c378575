using System.Collections.Concurrent;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Holds the programs and the inputs of the attempts that earlier processes have recorded, until each is adopted or
/// turns out to be closed.
/// </summary>
internal sealed class EarlierAttempts(
    DataFabric fabric, RunRecords records, Keepers keepers, WorkspaceRetention kept, TaskSet tasks,
    Action<RunRecord> endOnWorker)
{
    private readonly HashSet<ActivityId> _activities = [.. records.Found.Select(record => record.Activity)];
    private readonly ConcurrentDictionary<ActivityId, Task> _ending = [];
    private readonly ConcurrentDictionary<RunRecord, ContentPins.Scope> _pins =
        new(records.Found.Select(record => KeyValuePair.Create(record, Pin(fabric, record))));

    /// <summary>Ends those of an activity up to an attempt, unless they are adopted.</summary>
    internal void End(ActivityId activity, Attempt last)
    {
        if (_activities.Contains(activity))
        {
            End(record => record.Activity == activity && record.Attempt <= last);
        }
    }

    /// <summary>Ends those that are not adopted and fulfil a condition. Called only by the event loop.</summary>
    internal void End(Func<RunRecord, bool> isClosed)
    {
        foreach (RunRecord record in records.Found.Where(isClosed))
        {
            string folder = fabric.Folders.Run(record.Activity, record.Attempt);
            records.Take(folder);
            TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _ending[record.Activity] = Task.WhenAll(WhenEndedAsync(record.Activity), ended.Task);
            bool hasOwner = PublishItem.IsIn(folder) || SavedJobHandle.IsIn(folder);
            tasks.Start(async () =>
            {
                await ReleaseAsync(record);
                records.Free(record.Slot);
                ended.SetResult();
                if (!hasOwner)
                {
                    kept.Keep(folder);
                }
            });
        }
    }

    /// <summary>Completes when the programs of an activity's closed attempts are gone.</summary>
    internal Task WhenEndedAsync(ActivityId activity) => _ending.GetValueOrDefault(activity, Task.CompletedTask);

    /// <summary>Ends the programs of one, unless an executor has taken them, and unpins its inputs.</summary>
    internal async Task ReleaseAsync(RunRecord record)
    {
        if (record.Worker is not null)
        {
            endOnWorker(record);
        }

        await keepers.EndAsync(fabric.Folders.Run(record.Activity, record.Attempt));
        _pins.TryRemove(record, out ContentPins.Scope? pins);
        pins?.Dispose();
    }

    private static ContentPins.Scope Pin(DataFabric fabric, RunRecord record)
    {
        ContentPins.Scope pins = fabric.BeginPinScope();
        Array.ForEach([.. record.Content], pins.Pin);
        return pins;
    }
}
