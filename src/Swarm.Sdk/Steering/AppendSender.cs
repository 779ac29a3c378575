using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Sends what the program adds, one append at a time. What comes during one joins the next. After 20 s without any,
/// an empty append shows that the program is alive.
/// </summary>
internal sealed class AppendSender
{
    private static readonly TimeSpan s_heartbeat = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly ProgramClient _client;
    private readonly Replay _replay;
    private readonly TimeProvider _time;
    private readonly Action<string> _warn;
    private readonly List<ActivitySpec> _steps = [];
    private readonly List<CarriedFile> _files = [];
    private readonly List<LocalFile> _uploads = [];
    private readonly List<string> _canceled = [];
    private readonly List<string> _handled = [];
    private TaskCompletionSource _wake = NewSignal();
    private TaskCompletionSource _stored = NewSignal();
    private CampaignAppend _last;
    private CampaignAppend? _closing;
    private bool _mustTakeOver;
    private bool _keepsSeen;
    private SwarmException? _refusal;
    private bool _mustStop;

    /// <param name="client">The connection.</param>
    /// <param name="last">The campaign, the number of its last append, and this run's number as a writer.</param>
    /// <param name="replay">Holds new steps back.</param>
    /// <param name="time">The clock.</param>
    /// <param name="warn">Receives the agent's warnings.</param>
    internal AppendSender(
        ProgramClient client, CampaignAppend last, Replay replay, TimeProvider time, Action<string> warn)
    {
        (_client, _last, _replay, _time, _warn) = (client, last, replay, time, warn);
        _mustTakeOver = !replay.IsComplete;
    }

    /// <summary>Is told of the steps that are not sent because of a refusal.</summary>
    internal event Action<IEnumerable<string>, SwarmException>? Dropped;

    /// <summary>Begins a safe stop after a refusal, if the program may have to clean up or cannot be mended.</summary>
    internal bool TryStop(SwarmException refusal)
    {
        lock (_lock)
        {
            if (!_keepsSeen || _refusal is not null || _closing is not null || !_replay.IsComplete
                || refusal.Code is ErrorCode.CampaignConflict or ErrorCode.Canceled
                || ExitCode.Of(refusal) == ExitCode.Unreachable || !(CleanUpScan.HasAny || HostedProgram.IsRunning))
            {
                return false;
            }

            (_refusal, _mustStop) = (refusal, true);
            _wake.TrySetResult();
            return true;
        }
    }

    /// <summary>Queues steps with their files, and names to cancel.</summary>
    internal void Add(
        IEnumerable<ActivitySpec> steps,
        IEnumerable<CarriedFile> files,
        IEnumerable<LocalFile> uploads,
        IEnumerable<string> canceled)
    {
        lock (_lock)
        {
            _steps.AddRange(steps);
            _files.AddRange(files);
            _uploads.AddRange(uploads);
            _canceled.AddRange(canceled);
            _wake.TrySetResult();
        }
    }

    /// <summary>Lets the next append name failures that the program has survived, so that the views say so.</summary>
    internal void Excuse(IEnumerable<string> handled)
    {
        lock (_lock)
        {
            _handled.AddRange(handled);
        }
    }

    /// <summary>Appends files whose content is stored. After the last append, that does nothing.</summary>
    internal Task StoreAsync(IEnumerable<CarriedFile> files)
    {
        lock (_lock)
        {
            Add([], _closing is null ? files : [], [], []);
            return _closing is null ? _stored.Task : Task.CompletedTask;
        }
    }

    /// <summary>Makes the next append the last.</summary>
    internal void Close(ProgramState state, string message, IReadOnlyList<string> handled, string[] cleanUps)
    {
        lock (_lock)
        {
            _closing ??= _last with { State = state, Message = message, Handled = handled, CleanUps = cleanUps };
            _wake.TrySetResult();
        }
    }

    /// <summary>Sends until the campaign is closed.</summary>
    /// <exception cref="SwarmException">An append is refused, or no agent has answered in time.</exception>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource? stored = null;
        try
        {
            _keepsSeen = (await _client.PersistAsync(token => _client.ReadAsync(true, token), cancellationToken)
                .ConfigureAwait(false))?.KeepsSeen == true;
            if (_keepsSeen && CleanUpScan.HasAny)
            {
                _mustTakeOver = true;
                Add([], [], [], []);
            }

            while (_last.State == ProgramState.Running)
            {
                bool isSilent = !await WakesAsync(cancellationToken).ConfigureAwait(false);
                if (Take(isSilent) is (var append, var uploads, var done))
                {
                    stored = done;
                    await SendAsync(append, uploads, cancellationToken).ConfigureAwait(false);
                    done.SetResult();
                }
            }
        }
        catch (Exception failure)
        {
            lock (_lock)
            {
                stored?.TrySetException(failure);
                _stored.TrySetException(failure);
            }

            throw;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task SendAsync(CampaignAppend append, LocalFile[] uploads, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<string> warnings =
                await _client.AppendAsync(append, uploads, cancellationToken).ConfigureAwait(false);
            _last = new(append.Campaign, append.Number, append.Writer) { State = append.State };
            Array.ForEach([.. warnings], _warn);
        }
        catch (SwarmException refusal) when (append.Activities.Count > 0)
        {
            if (!TryStop(refusal))
            {
                throw;
            }

            // The steps that clean up may need the same files.
            Add([], append.Files, uploads, []);
            Dropped?.Invoke(append.Activities.Select(step => step.Name), refusal);
        }
    }

    private ActivitySpec[] TakeSteps()
    {
        ActivitySpec[] steps = Drain(_steps);
        if (_refusal is not null || _closing?.State == ProgramState.Failed)
        {
            ILookup<bool, ActivitySpec> isSpared = steps.ToLookup(step => step.OutlastsStop);
            steps = [.. isSpared[true]];
            if (_refusal is not null)
            {
                Dropped?.Invoke(isSpared[false].Select(step => step.Name), _refusal);
            }
        }

        return _keepsSeen ? steps : Array.ConvertAll(steps, step => step with { Horizon = 0, Awaited = [] });
    }

    private static T[] Drain<T>(List<T> queue)
    {
        T[] all = [.. queue];
        queue.Clear();
        return all;
    }

    private async Task<bool> WakesAsync(CancellationToken cancellationToken)
    {
        Task wake = Volatile.Read(ref _wake).Task;
        await wake.WaitAsync(s_heartbeat, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return wake.IsCompleted;
    }

    private (CampaignAppend, LocalFile[], TaskCompletionSource)? Take(bool isSilent)
    {
        lock (_lock)
        {
            _wake = NewSignal();
            bool isFree = _replay.IsComplete;
            if (_files.Count == 0 && !(isFree
                && (isSilent || _mustTakeOver || _mustStop || _closing is not null
                    || _steps.Count + _canceled.Count > 0)))
            {
                return null;
            }

            CampaignAppend append = (_closing ?? _last) with
            {
                Number = _last.Number + 1,
                Files = Drain(_files),
                Activities = isFree ? TakeSteps() : [],
                Canceled = isFree ? Drain(_canceled) : [],
                Handled = _closing?.Handled ?? (isFree ? Drain(_handled) : []),
                HasCleanUp = _keepsSeen && CleanUpScan.HasAny,
                CleanUps = _keepsSeen ? _closing?.CleanUps ?? [] : [],
                Stops = _mustStop,
                Message = _mustStop ? _refusal!.Message.ReplaceLineEndings(" ") : _closing?.Message ?? "",
            };
            (TaskCompletionSource stored, _stored) = (_stored, NewSignal());
            (_mustTakeOver, _mustStop) = (_mustTakeOver && !isFree, false);
            return (append, Drain(_uploads), stored);
        }
    }
}
