using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

// The steps that only wait.
public sealed partial class StepBuilder
{
    /// <summary>
    /// Adds the activity as one that waits, holding no core, until the owner runs <c>swarm activity approve</c> or
    /// <c>reject</c>. Awaiting a rejected one throws a <see cref="StepException"/>.
    /// </summary>
    /// <remarks>
    /// Only the owner can approve, but an operator can also reject. After a rejection, <c>swarm campaign retry</c> asks
    /// again.
    /// </remarks>
    public Activity Approval() => Add(_campaign.Approval);

    /// <summary>
    /// Adds the activity as a pause, which holds no core and outlasts restarts. Order it with
    /// <see cref="Activity.After"/>, or await it.
    /// </summary>
    /// <remarks>
    /// A pause uses the clock of the swarm's log. <c>--resume</c> reuses a finished pause unless its time has changed
    /// or a dependency runs again, and begins an unfinished one anew.
    /// </remarks>
    /// <param name="length">The time from when it is sent and its dependencies have completed.</param>
    public Activity Delay(TimeSpan length) => AddPause(new(length.Ticks / TimeSpan.TicksPerMicrosecond, 0));

    /// <summary>Adds the activity as a pause until a time, which may have passed. See <see cref="Delay"/>.</summary>
    public Activity DelayUntil(DateTimeOffset time) =>
        AddPause(new(0, (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond));

    /// <summary>Adds the activity as one that takes or releases a hold.</summary>
    internal Activity Change(InstrumentUse use) =>
        Add(name => _campaign.Add(new ActivityDraft(name, "noop") { Instrument = use }));

    private Activity AddPause(Pause pause) =>
        Add(name => _campaign.Add(new ActivityDraft(name, "noop") { Pause = pause }));
}
