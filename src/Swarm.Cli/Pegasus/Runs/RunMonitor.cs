using System.Collections.Concurrent;
using Swarm.Cli.Local;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>The background process of a run: saves the outputs, and records progress in the submit directory.</summary>
/// <remarks>The campaign does not depend on it. After a signal the state stays Running, for another monitor.</remarks>
internal sealed class RunMonitor(SubmitFolder folder, CommandContext context)
{
    /// <summary>Its name for <c>swarm pegasus exec</c>.</summary>
    internal const string Name = "monitor";

    private const int MaxListed = 100;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, CampaignEvent> _latest = [];
    private RunState _state = folder.ReadState();

    // Scripts delete a submit directory and plan again at its path, even while the workflow runs.
    private bool OwnsFolder => folder.IsPlanned && folder.ReadState().Uuid == _state.Uuid;

    internal async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        using FileLock own = await folder.LockAsync(folder.MonitorLock, context.Time, cancellationToken);
        _state = folder.ReadState();
        try
        {
            return _state.Phase != RunPhase.Running ? ExitCode.Done
                : await RunAgent.UseAsync(_state, LocalUse.Read, context, WorkAsync, cancellationToken);
        }
        catch (Exception failure) when (RunAgent.IsExpected(failure))
        {
            End(_state.Failed(failure.Message));
            throw;
        }

        async Task<int> WorkAsync(CommandContext agent, CancellationToken token)
        {
            using SwarmClient client = agent.Connect();
            End(await FollowAsync(client, token));

            // The next run need not wait until the local agent has stopped.
            own.Dispose();
            return ExitCode.Done;
        }
    }

    private async Task<RunState> FollowAsync(SwarmClient client, CancellationToken cancellationToken)
    {
        StoredPlan plan = folder.ReadPlan();
        string id = _state.Campaigns[^1];
        _state = _state with { Monitor = Environment.ProcessId };
        folder.Write(_state, context.Time);
        await using StageOut stageOut =
            new(client, id, GraphOf(plan), folder.Path, plan.Outputs, () => OwnsFolder, cancellationToken);
        Task watching = WatchAsync(client, id, cancellationToken);
        while (!watching.IsCompleted)
        {
            await watching.WaitAsync(s_interval, context.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!OwnsFolder)
            {
                // Its outputs would replace those of the run that has taken its place.
                await client.CancelCampaignAsync(id, "its submit directory was deleted or moved", cancellationToken);
                return _state;
            }

            RecordProgress();
        }

        await watching;
        RecordProgress();
        CampaignSummary summary = await client.SummaryOfAsync(id, cancellationToken);
        await stageOut.FinishAsync(context.Terminal, cancellationToken);
        if (OwnsFolder)
        {
            folder.Register(stageOut.Saved.Where(file => plan.Outputs.IsRegistered(file.Activity, file.Name))
                .Select(file => (file.Name, file.Path)));
        }

        RunState ended = _state with { Warnings = [.. stageOut.Warnings] };
        return summary.State switch
        {
            ActivityState.Completed =>
                ended.Succeeded([.. _latest.Values.Where(change => change.State == ActivityState.Failed)]),
            ActivityState.Canceled => ended with { Phase = RunPhase.Failure, Problem = "The workflow was removed." },

            // The outputs of the jobs that succeeded have been saved.
            _ => ended with { Phase = RunPhase.Failure, Jobs = ended.Jobs.WithOutputsSaved() },
        };
    }

    // A monitor may lack the secrets. It then asks the agent which activities have results.
    private CampaignGraph? GraphOf(StoredPlan plan) =>
        plan.Campaign.Offsets.Count == 0 ? plan.Campaign.Restore(context.Variable) : null;

    private async Task WatchAsync(SwarmClient client, string id, CancellationToken cancellationToken)
    {
        await foreach (CampaignEvent change in client.WatchAsync(id, 0, cancellationToken))
        {
            if (change.Activity is { } activity)
            {
                _latest[activity] = change;
            }
        }
    }

    private void RecordProgress()
    {
        ILookup<ActivityState, CampaignEvent> all = _latest.Values.ToLookup(change => change.State);
        CampaignEvent[] active =
            [.. all[ActivityState.Running], .. all[ActivityState.StagingIn], .. all[ActivityState.Assigned]];
        JobCounts jobs = new(
            Math.Max(_state.Jobs.Total, _latest.Count + 1), all[ActivityState.Queued].Count(), active.Length,
            _latest.Values.Count(change => JobCounts.IsDone(change.State, change.Code)),
            all[ActivityState.Failed].Count());
        RunState.RunningJob[] running =
            [.. active.Take(MaxListed).Select(one => new RunState.RunningJob(one.Activity!, one.Agent, one.Time))];
        if (jobs == _state.Jobs && running.SequenceEqual(_state.Running))
        {
            return;
        }

        _state = _state with { Jobs = jobs, Running = running };
        try
        {
            if (OwnsFolder)
            {
                folder.Write(_state, context.Time);
            }
        }
        catch (IOException)
        {
            // The outputs may be on a disk that is not full.
        }
    }

    private void End(RunState state)
    {
        if (OwnsFolder)
        {
            folder.Write(state, context.Time);
        }

        new RunRegistry(context).Remove(state.Uuid);
    }
}
