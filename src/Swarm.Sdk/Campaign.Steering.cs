using System.Runtime.ExceptionServices;
using Swarm.Sdk.Steering;

namespace Swarm.Sdk;

// What a campaign needs whose program awaits steps without dispatching it.
public sealed partial class Campaign
{
    private int _sent;
    private OpenCampaign? _open;
    private ChangeMarkers? _markers;

    // Its first steps are frozen then, so a second try would open another campaign with only the later ones.
    private ExceptionDispatchInfo? _failedOpening;

    /// <summary>
    /// Applies if its program awaits steps and is handed to the swarm, by <c>--detach</c> or a trigger. Set it before
    /// the first await.
    /// </summary>
    public DetachedProgram Detached { get; set; } = new();

    /// <summary>Guards its steps, since the async methods of a program may go on in any thread.</summary>
    internal Lock Gate { get; } = new();

    /// <summary>Runs its program once that awaits a step.</summary>
    internal ProgramScheduler Scheduler { get; }

    /// <summary>The steps that an open campaign has not sent yet. Those of any other are all of them.</summary>
    internal IReadOnlyList<Activity> Unsent => _sent == 0 ? _activities : _activities[_sent..];

    /// <summary>Whether its program has awaited a step without dispatching it.</summary>
    internal bool IsOpening { get; private set; }

    /// <summary>Whether it was dispatched whole.</summary>
    internal bool IsWhole => !IsOpening && LatestRun is not null;

    /// <summary>Whether it was dispatched whole, or has been closed.</summary>
    internal bool IsDispatched => IsWhole || _open?.IsClosed == true;

    /// <summary>The id that <see cref="Authoring.LaterCampaigns"/> has given it; null for none.</summary>
    internal string? LaterId { get; set; }

    /// <summary>The client through which it opens; null for the default one.</summary>
    internal SwarmClient? Client { get; init; }

    private bool IsToClose => IsOpening || HostedProgram.IsRunning;

    /// <summary>
    /// Runs a step that prepares an instrument, and undoes that when the result is disposed:
    /// <c>await using var shutter = await c.SetUpAsync(open, () => c.Step("close").Run("./close.sh"));</c>
    /// </summary>
    /// <remarks>
    /// Both steps run in each run, also in a resume, where an unchanged set-up invalidates no finished work. A
    /// cancellation does not interrupt them. If the set-up fails, the clean-up runs too.
    /// </remarks>
    /// <param name="setUp">The step, which no await has sent yet.</param>
    /// <param name="cleanUp">Adds the step that undoes it.</param>
    /// <exception cref="StepException">The set-up has failed.</exception>
    public async Task<IAsyncDisposable> SetUpAsync(Activity setUp, Func<Activity> cleanUp)
    {
        if (setUp.Campaign != this)
        {
            throw new ArgumentException("The set-up is a step of another campaign.", nameof(setUp));
        }

        CleanUp undo = new(cleanUp);
#pragma warning disable CA2007 // The steps belong on the program's thread.
        try
        {
            await setUp.EachTime().WaitAsync();
            return undo;
        }
        catch (StepException)
        {
            await undo.DisposeAsync();
            throw;
        }
#pragma warning restore CA2007
    }

    /// <summary>
    /// Marks an edit that must not apply to what has happened: <c>if (c.HasChanged("grid")) { … } else { … }</c>.
    /// </summary>
    /// <remarks>Keep the old code while you continue the campaign. This adds the step <c>changed-NAME</c>.</remarks>
    /// <param name="name">The name of the edit.</param>
    /// <returns>False while the steps from before the edit replay; true afterwards, and in a new run.</returns>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    public bool HasChanged(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        Scheduler.TakeFloor();
        lock (Gate)
        {
            if (_markers is null)
            {
                using ProgramTurn.SdkScope sdk = ProgramTurn.EnterSdk();
                string? id = _open?.Run.Id ?? Authoring.CampaignFreezer.FixedIdOf(this);
#pragma warning disable VSTHRD002 // The program must get no result meanwhile.
                _markers = ChangeMarkers.ReadAsync(this, id).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            }

            return _markers.IsTrue($"changed-{name}", _open?.Graph);
        }
    }

    internal static SwarmException AddedTooLate(string step) => new(
        ErrorCode.UnknownActivity,
        $"'{Printable.Of(step, 60)}' is not in the dispatched campaign. Do not leave it out with --until. To add "
        + "steps while the campaign runs, await them without calling DispatchAsync().");

    /// <summary>Opens the campaign unless it is open, and uses it when no other thread is defining a step.</summary>
    /// <param name="step">The step that the program needs that for.</param>
    /// <param name="use">Sends the steps so far.</param>
    /// <param name="refuse">Receives the reason if that fails.</param>
    internal void WhenOpen(string step, Action<OpenCampaign> use, Action<Exception> refuse)
    {
        if (Parent is not null)
        {
            refuse(new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(step, 60)}' cannot be awaited. It is in the body of a block; await the block's "
                + "output, or write the loop in C#."));
            return;
        }

        IsOpening = true;
        ProgramTurn.Join(Scheduler);
        Scheduler.Send(Gate, () =>
        {
            try
            {
                _failedOpening?.Throw();
                if (_open is null)
                {
                    Functions.Graph.NestedSteps.RefuseInFunctionHost();
                    _open = Open();
                    LatestRun = _open.Run;
                }

                use(_open);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                refuse(failure);
            }
        });
    }

    /// <summary>The activities that the program has added while an exception was on its way through it.</summary>
    internal string[] AddedOnTheWayOf(Exception? fatal) =>
    [
        .. from step in _activities
           where step.Draft is { RunsEachTime: false, StartsOnce: false, AddedAfter: { } thrown } && IsIn(fatal, thrown)
           from name in step.Draft.SentAs ?? []
           select name,
    ];

    internal void MarkSent() => _sent = _activities.Count;

    private static bool IsIn(Exception? outer, Exception thrown) =>
        outer is not null && (outer == thrown || IsIn(outer.InnerException, thrown));

    private OpenCampaign Open()
    {
        try
        {
#pragma warning disable VSTHRD002 // The program must not change the steps meanwhile.
            return new(this, Opening.OfAsync(this, Client).GetAwaiter().GetResult());
#pragma warning restore VSTHRD002
        }
        catch (Exception failure)
        {
            _failedOpening = ExceptionDispatchInfo.Capture(failure);
            throw;
        }
    }

    private async Task<CampaignRun> CloseAsync(CancellationToken cancellationToken)
    {
        // The steps that the program's remaining work waits for may depend on one that has not been sent.
        await UseAsync(open => open.SendNewSteps()).WaitAsync(cancellationToken).ConfigureAwait(false);
        await Scheduler.DrainAsync(countsVoids: false).WaitAsync(cancellationToken).ConfigureAwait(false);
        await _open!.CloseAsync(null, null).WaitAsync(cancellationToken).ConfigureAwait(false);
        return _open.Run;
    }

    private Task UseAsync(Action<OpenCampaign> use)
    {
        TaskCompletionSource used = new(TaskCreationOptions.RunContinuationsAsynchronously);
        WhenOpen(
            Name,
            open =>
            {
                use(open);
                used.SetResult();
            },
            used.SetException);
        return used.Task;
    }
}
