using System.Runtime.ExceptionServices;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>A campaign from its program's first await to its end (docs/design/programs.md).</summary>
/// <remarks>
/// After anything but the failure of a step, all further waits fail and the campaign stays open. The program must not
/// decide by what a replay would not show it.
/// </remarks>
internal sealed class OpenCampaign
{
    private const int MaxRefusedWaits = 100;

    private static readonly TimeSpan s_noteInterval = TimeSpan.FromSeconds(10);

    private readonly Campaign _campaign;
    private readonly OpenDraft _draft;
    private readonly Replay _replay;
    private readonly AppendSender? _sender;
    private readonly Rehearsal? _rehearsal;
    private readonly Deliveries _deliveries;
    private readonly HashSet<string> _warned = [];
    private readonly List<CarriedFile> _files = [];
    private readonly List<LocalFile> _uploads = [];
    private readonly Task _sending;
    private volatile Exception? _stop;
    private int _refusedWaits;

    /// <param name="campaign">The campaign.</param>
    /// <param name="opening">What its opening has made and found.</param>
    internal OpenCampaign(Campaign campaign, Opening opening)
    {
        (_campaign, _draft, _replay, Run) = (campaign, opening.Draft, opening.Replay, opening.Run);
        _rehearsal = opening.Rehearsal;
        CaughtFailures.Watch();
        TimeProvider time = Run.Client.Connection.Time;
        ProgramClient client = new(Run.Client, opening.Last.Campaign);
        _warned.UnionWith(Run.Warnings);
        _sender = opening.IsOpen ? new(client, opening.Last, _replay, time, Warn) : null;
        _deliveries = new(campaign.Scheduler, _replay, Stop);
        Ends = new(_deliveries, () => _draft.Graph!, new(opening.Known, () => _draft.Graph!));
        Ends.Spare(_draft.Graph!.Activities.Where(step => step.OutlastsStop).Select(step => step.Name));
        _sender?.Dropped += Ends.Refuse;
        Seen = new(client, _replay, files => _sender?.StoreAsync(files) ?? Task.CompletedTask);
        _sending = StopOnFailureAsync(_sender?.RunAsync(default) ?? Task.CompletedTask);
        Background = Task.WhenAll(StopOnFailureAsync(FollowAsync()), ExplainReplayAsync(time));
        ProgramExit.Add(this);
        campaign.Scheduler.Serve(_deliveries);
        if (opening.Repeated is { } first)
        {
            Guard(() => Send(first));
        }
    }

    internal CampaignRun Run { get; }

    /// <summary>Whether <see cref="CloseAsync"/> has been called.</summary>
    internal bool IsClosed { get; private set; }

    /// <summary>The steps that the program has sent.</summary>
    internal CampaignGraph Graph => _draft.Graph!;

    internal StepEnds Ends { get; }

    internal SeenFiles Seen { get; }

    /// <summary>Ends with the campaign, or when it is stopped.</summary>
    internal Task Background { get; }

    /// <summary>Sends the steps so far, and waits for some activities.</summary>
    /// <exception cref="SwarmException">The steps are invalid, or the campaign has been stopped.</exception>
    internal void Wait(Func<Waiter> create, CancellationToken cancellationToken)
    {
        if (_stop is { } stop && ++_refusedWaits > MaxRefusedWaits && ProgramScheduler.OfProcess is not null)
        {
            Console.Error.WriteLine($"{stop.Message} The program ignores that, so it ends here.");
            ProgramExit.Exit(ExitCode.Of(stop));
        }

        SendNewSteps();
        Waiter waiter = create();
        if (waiter.Activities.FirstOrDefault(name => !_draft.Graph!.TryFind(name, out _)) is { } unknown)
        {
            throw new SwarmException(
                ErrorCode.UnknownActivity, $"'{Printable.Of(unknown, 60)}' is not a step of this campaign.");
        }

        if (!IsClosed && waiter.Activities is [var only] && _draft.Graph!.TryFind(only, out int index)
            && _draft.Graph.Activities[index].Hook is { IsClosing: true })
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(only, 60)}' is a hook of the campaign's end, which comes after the program's. "
                + "Call 'await campaign.DispatchAsync()' before you wait for it.");
        }

        _draft.NoteRead(waiter.Wanted == Wanted.End ? [] : waiter.Activities);
        Ends.Add(waiter);
        _deliveries.DeliverIfRepeated(waiter);
        waiter.AbandonOn(() => _deliveries.Release(waiter), cancellationToken);
    }

    /// <summary>Sends the steps so far, and cancels the activities of one.</summary>
    /// <exception cref="SwarmException">The steps are invalid, or the campaign has been stopped.</exception>
    internal void Cancel(Activity step)
    {
        SendNewSteps();
        _sender?.Add([], [], [], Ends.Of(step.Name) is null ? step.Draft.SentAs! : []);
    }

    /// <summary>Sends the remaining steps, and lets the campaign end after them.</summary>
    /// <param name="failure">Why the program has failed; null if it has not.</param>
    /// <param name="fatal">Its unhandled exception; null for none.</param>
    /// <exception cref="SwarmException">The steps are invalid, or the campaign has been stopped.</exception>
    internal async Task CloseAsync(string? failure, Exception? fatal)
    {
        ProgramExit.Remove(this);
        lock (_campaign.Gate)
        {
            if (failure is not null && (_deliveries.HasSeenStop || _campaign.Unsent.Any(one => one.Draft.RunsEachTime)))
            {
                SendNewSteps();
            }
            else if (failure is null)
            {
                SendNewSteps();
                Array.ForEach([.. _draft.UnusedOptions()], Warn);
                if (Ends.FindIgnored() is { } ignored)
                {
                    Warn($"the program has not caught the exception of '{Printable.Of(ignored.Cause, 60)}', so the "
                        + "campaign fails; to handle a failure, await its own task inside 'try'");
                }
            }

            if (!_replay.IsComplete)
            {
                Stop(_replay.Divergence());
            }

            ThrowIfStopped();
            IsClosed = true;
            if (_rehearsal is not null)
            {
                EndRehearsal(exits: fatal is not null);
            }

            IEnumerable<CarriedFile> marks = ProgramReads.MarksOf(_deliveries.TakeAwaited());
            _sender?.Add([], marks.Where(mark => !_replay.Files.ContainsKey(mark.Path)), [], []);
            ProgramState end = failure is null ? ProgramState.Completed : ProgramState.Failed;
            _sender?.Close(end, failure ?? "", Ends.Handled(fatal), _campaign.AddedOnTheWayOf(fatal));
        }

        await _sending.ConfigureAwait(false);
        _deliveries.Close();
        ThrowIfStopped();
    }

    /// <summary>Sends the steps so far.</summary>
    /// <exception cref="SwarmException">They are invalid, or the campaign has been stopped.</exception>
    internal void SendNewSteps() => Guard(() =>
    {
        if (_campaign.Unsent.Count == 0)
        {
            return;
        }

        Send(IsClosed ? throw Campaign.AddedTooLate(_campaign.Unsent[0].Name) : _draft.Freeze(Run.Client));
    });

    private void Send(FrozenCampaign frozen)
    {
        CampaignGraph graph = frozen.Graph;
        ActivitySpec[] latest =
        [
            .. graph.Latest.Select(step => step with
            {
                Horizon = _deliveries.Seen + 1,
                IsCleanUp = _deliveries.HasSeenStop && !step.StartsOnce,
            }),
        ];
        Ends.Spare(latest.Where(step => step.OutlastsStop).Select(step => step.Name));
        if (_rehearsal?.Check(latest, Ends) == true)
        {
            EndRehearsal(exits: true);
        }

        ActivitySpec[] steps = _rehearsal is null ? _replay.FindNew(latest) : [];
        AwaitedStep[] awaited = _deliveries.TakeAwaited();
        if (steps is [var first, ..] && first.Name == graph.Latest[0].Name)
        {
            steps[0] = first with { Awaited = awaited };
        }

        Array.ForEach([.. frozen.Warnings], Warn);
        DispatchRecord.Extend(frozen);

        // A step that is known may now have other generated files, which a later one shares.
        _files.AddRange(graph.LatestFiles.Where(file => !_replay.Files.ContainsKey(file.Path)));
        _uploads.AddRange(frozen.Files.Where(file => !_replay.Files.ContainsKey(file.Carried.Path)));
        _sender?.Excuse(Ends.TakeHandled());
        _sender?.Add(steps, steps.Length == 0 ? [] : _files, steps.Length == 0 ? [] : _uploads, []);
        if (steps.Length > 0)
        {
            _files.Clear();
            _uploads.Clear();
        }
    }

    private void EndRehearsal(bool exits)
    {
        ProgramExit.Remove(this);
#pragma warning disable VSTHRD002 // The program must not go on.
        CampaignNotice.ReportAsync(_rehearsal!.Report()).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        if (exits)
        {
            ProgramExit.Exit(ExitCode.Done);
        }
    }

    private void ThrowIfStopped()
    {
        if (_stop is { } stop)
        {
            ExceptionDispatchInfo.Throw(stop);
        }
    }

    private void Guard(Action work)
    {
        ThrowIfStopped();
        try
        {
            work();
        }
        catch (SwarmException refusal)
        {
            if (!IsClosed && _sender?.TryStop(refusal) == true)
            {
                _draft.Discard();
                _deliveries.HasSeenStop = true;
            }
            else
            {
                Stop(refusal);
            }

            throw;
        }
    }

    private void Stop(Exception cause)
    {
        _stop ??= cause;
        _deliveries.Stop();
        Ends.Stop(_stop);
    }

    private void Warn(string warning)
    {
        lock (_warned)
        {
            if (_warned.Add(warning) && _rehearsal is null)
            {
                Run.Client.Connection.OnNote?.Invoke($"Warning: {warning}.");
            }
        }
    }

    private async Task StopOnFailureAsync(Task work)
    {
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!work.IsCompletedSuccessfully)
        {
            Stop(work.Exception?.InnerException ?? new TaskCanceledException(work));
        }
    }

    private async Task FollowAsync()
    {
        ActivityState state = default;
        await foreach (CampaignEvent change in Run.ReadEventsAsync(0, withValues: true).ConfigureAwait(false))
        {
            if (_rehearsal?.Shows(change) != false)
            {
                Ends.OnEvent(change);
            }

            state = change.State;
            if (change.Number >= _rehearsal?.Recorded.LastChange)
            {
                Ends.Stop(new SwarmException(ErrorCode.Canceled, "The awaited step has not finished."));
                return;
            }
        }

        Ends.Stop(new SwarmException(ErrorCode.Canceled, $"Campaign {Run.Id} was {$"{state}".ToLowerInvariant()}."));
    }

    // Nothing tells a long sleep from a wait that will never end.
    private async Task ExplainReplayAsync(TimeProvider time)
    {
        while (_replay.Expected is { } expected && _stop is null)
        {
            await Task.Delay(s_noteInterval, time).ConfigureAwait(false);
            if (_replay.Expected == expected && _stop is null)
            {
                Run.Client.Connection.OnNote?.Invoke(
                    $"Note: nothing new runs until the program has added '{Printable.Of(expected.Name, 60)}' again. "
                    + "If it neither sleeps nor computes, it has taken another path; stop it, and use --continue.");
                return;
            }
        }
    }
}
