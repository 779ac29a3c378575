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
    internal void Close(ProgramState state, string message, IReadOnlyList<string> handled)
    {
        lock (_lock)
        {
            _closing ??= _last with { State = state, Message = message, Handled = handled };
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
            while (_last.State == ProgramState.Running)
            {
                bool isSilent = !await WakesAsync(cancellationToken).ConfigureAwait(false);
                if (Take(isSilent) is (var append, var uploads, var done))
                {
                    stored = done;
                    IReadOnlyList<string> warnings =
                        await _client.AppendAsync(append, uploads, cancellationToken).ConfigureAwait(false);
                    _last = new(append.Campaign, append.Number, append.Writer) { State = append.State };
                    done.SetResult();
                    Array.ForEach([.. warnings], _warn);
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

    private ActivitySpec[] Storable(ActivitySpec[] steps) =>
        _keepsSeen ? steps : Array.ConvertAll(steps, step => step with { Horizon = 0, Awaited = [] });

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
                && (isSilent || _mustTakeOver || _closing is not null || _steps.Count + _canceled.Count > 0)))
            {
                return null;
            }

            CampaignAppend append = (_closing ?? _last) with
            {
                Number = _last.Number + 1,
                Files = Drain(_files),
                Activities = isFree && _closing?.State != ProgramState.Failed ? Storable(Drain(_steps)) : [],
                Canceled = isFree ? Drain(_canceled) : [],
                Handled = _closing?.Handled ?? (isFree ? Drain(_handled) : []),
            };
            (TaskCompletionSource stored, _stored, _mustTakeOver) = (_stored, NewSignal(), false);
            return (append, Drain(_uploads), stored);
        }

        static T[] Drain<T>(List<T> queue)
        {
            T[] all = [.. queue];
            queue.Clear();
            return all;
        }
    }
}
