using Microsoft.Extensions.Logging;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Loop;

/// <summary>
/// The agent's event loop: takes inputs from the mailbox one at a time, steps the core and dispatches its effects. All
/// other components only post inputs.
/// </summary>
internal sealed class AgentLoop : IAsyncDisposable
{
    private const int MaxBurst = 256;

    private static readonly TimeSpan s_idleTick = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_biddingTick = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_busyTick = TimeSpan.FromMilliseconds(10);

    private readonly AgentCore _core;
    private readonly AgentMailbox _mailbox;
    private readonly EffectRunner _effects;
    private readonly ILogger _logger;
    private readonly Outbox _outbox = new();
    private readonly InputHistory _history = new();
    private readonly InputRecorder? _recorder;
    private readonly CancellationTokenSource _ending = new();
    private readonly CoreQueryQueue _queries;
    private readonly EntryOutcomes _outcomes;
    private readonly ITimer _ticker;
    private TimeSpan _tick = s_idleTick;
    private Instant _tickedAt;
    private Func<bool>? _isOverloaded;
    private Task _running = Task.CompletedTask;

    public AgentLoop(
        RecordedCore deciding,
        AgentMailbox mailbox,
        CoreQueryQueue queries,
        EntryOutcomes outcomes,
        EffectRunner effects,
        TimeProvider time,
        ILogger<AgentLoop> logger)
    {
        (_core, _recorder) = deciding;
        _mailbox = mailbox;
        _effects = effects;
        _logger = logger;
        _queries = queries;
        _outcomes = outcomes;
        _ticker = time.CreateTimer(_ => _mailbox.PostTick(), null, Timeout.InfiniteTimeSpan, s_idleTick);
    }

    /// <summary>Completes when the loop ends; faulted if it failed.</summary>
    internal Task Running => _running;

    /// <summary>Starts the loop and its ticks.</summary>
    /// <param name="isOverloaded">Whether the process is too short of CPU time for fast ticks to gain any.</param>
    internal void Start(Func<bool>? isOverloaded = null)
    {
        _isOverloaded = isOverloaded;
        _queries.Start();
        _running = RunAsync(_ending.Token);
        _ticker.Change(s_idleTick, s_idleTick);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_ending.IsCancellationRequested)
        {
            return;
        }

        await _ticker.DisposeAsync();
        _mailbox.Close();
        await _ending.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _queries.Close();
        _recorder?.Dispose();
        _ending.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.Yield();
        try
        {
            while (await _mailbox.Reader.WaitToReadAsync(cancellationToken))
            {
                bool hasDeferredWork = false;
                for (int i = 0; i < MaxBurst && _mailbox.TryTake(out AgentInput? input); i++)
                {
                    // A query posts Idle only to wake the loop.
                    if (input is not AgentInput.Idle)
                    {
                        Step(input);
                        hasDeferredWork = true;
                    }
                }

                if (hasDeferredWork)
                {
                    Step(AgentInput.Idle.Instance);
                }

                _queries.RunPending(_core);
                AdjustTickRate();
            }
        }
        catch (OperationCanceledException)
        {
            // Normal shutdown.
        }
        catch (Exception bug)
        {
            Log.LoopEnded(_logger, bug, _history.ToString());
            _recorder?.Flush();
            throw;
        }
    }

    private void Step(AgentInput input)
    {
        Instant now = _queries.Now;
        _tickedAt = input is AgentInput.Tick ? now : _tickedAt;
        _history.Add(input);
        _recorder?.Add(input, now);
        _outbox.Clear();
        _core.Step(input, now, _outbox);
        _recorder?.SetEffectCount(_outbox.Effects.Count);
        _outcomes.OnStep(input, _outbox.Effects);
        foreach (Effect effect in _outbox.Effects)
        {
            _effects.Dispatch(effect);
        }
    }

    // Ticks faster during consensus, to detect lost messages and silent proposers sooner. Changing the rate never
    // delays the next tick beyond the idle interval; otherwise steady work would starve ticks and heartbeats.
    private void AdjustTickRate()
    {
        TimeSpan wanted = !_core.IsDeciding || _isOverloaded?.Invoke() == true ? s_idleTick
            : _core.IsOnlyBidding ? s_biddingTick : s_busyTick;
        if (wanted != _tick)
        {
            _tick = wanted;
            TimeSpan left = s_idleTick - TimeSpan.FromMicroseconds(_queries.Now.Since(_tickedAt));
            TimeSpan due = left < wanted ? left : wanted;
            _ticker.Change(due > TimeSpan.Zero ? due : TimeSpan.Zero, wanted);
        }
    }
}
