using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>An activity's state for the progress display, built from its events.</summary>
internal sealed class ActivityDisplayState(string name)
{
    private DateTimeOffset? _ready;
    private DateTimeOffset? _begun;
    private DateTimeOffset? _running;
    private Wait? _released;

    internal string Name { get; } = name;

    internal ActivityState State { get; private set; } = ActivityState.Created;

    internal string Agent { get; private set; } = "";

    /// <summary>The host of its worker; null for none.</summary>
    internal string? Node { get; private set; }

    /// <summary>The number of the last attempt that was assigned; 0 if none was.</summary>
    internal int Attempt { get; private set; }

    internal string Message { get; private set; } = "";

    internal ErrorCode Code { get; private set; }

    /// <summary>The resource usage of the last finished attempt.</summary>
    internal RunFigures Cost { get; private set; } = RunFigures.None;

    internal bool IsReused => State == ActivityState.Completed && Cost.IsReused;

    internal bool AwaitsOutage => Wait.Holds(State, _released);

    /// <summary>The time from ready to started, excluding staging once that is known.</summary>
    internal TimeSpan Waited
    {
        get
        {
            TimeSpan staging = State.IsFinal() ? TimeSpan.FromMicroseconds(Cost.StagingMicros) : TimeSpan.Zero;
            return _ready is { } ready && _begun is { } begun && begun > ready + staging
                ? begun - ready - staging
                : TimeSpan.Zero;
        }
    }

    /// <summary>How long it ran, or has been running.</summary>
    internal TimeSpan RanAt(DateTimeOffset now) => State.IsFinal() ? TimeSpan.FromMicroseconds(Cost.RunMicros)
        : State == ActivityState.Running && _running is { } running && now > running ? now - running
        : TimeSpan.Zero;

    internal void Apply(CampaignEvent change)
    {
        State = change.State;
        Attempt = change.Agent.Length > 0 ? Math.Max(Attempt, change.Attempt) : Attempt;
        Agent = change.Agent.Length > 0 || change.State == ActivityState.Queued ? change.Agent : Agent;
        Node = change.Node;
        Message = change.Message;
        Code = change.Code;
        _released = change.State == ActivityState.Queued ? _released : change.Facts.Wait;
        switch (change.State)
        {
            case ActivityState.Queued:
                _ready = change.Time;
                _begun = _running = null;
                break;
            case ActivityState.StagingIn or ActivityState.Running:
                _begun ??= change.Time;
                _running ??= change.State == ActivityState.Running ? change.Time : null;
                break;
            case ActivityState.Completed or ActivityState.Failed:
                _begun ??= change.Time - TimeSpan.FromMicroseconds(change.Cost.RunMicros + change.Cost.StagingMicros);
                break;
        }

        if (change.Cost != RunFigures.None)
        {
            Cost = change.Cost;
        }
    }
}
