using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>Reports and limits an attempt's wait for a batch system that cannot take its job.</summary>
internal sealed class ControllerWait(IBatchSystem system, ActivityContext context, TimeProvider time)
{
    private readonly Outage _outage = Outage.BusyServer with { Name = system.Title };
    private DateTimeOffset? _until;

    /// <exception cref="SwarmException">The activity's limit on waiting has passed.</exception>
    internal void OnSilent(string why) => Report($"it is not responding: {why}");

    /// <inheritdoc cref="OnSilent"/>
    internal void OnRefused(string why, bool isUserLimit)
    {
        if (!isUserLimit)
        {
            Report($"it is not accepting jobs: {why}");
            return;
        }

        // Waiting for the user's other jobs is queueing, which has no limit.
        _until = null;
        Show($"{system.Title} is not accepting jobs: {why}", null);
    }

    private void Report(string why)
    {
        TimeSpan limit = _outage.LimitFor(context.Spec);
        _until ??= time.GetUtcNow() + limit;
        if (time.GetUtcNow() >= _until)
        {
            throw new SwarmException(ErrorCode.WaitExpired, _outage.Expiry(limit, why))
            {
                Facts = StatusFacts.Of(new Wait(WaitKind.BatchSystem, system.Title)),
            };
        }

        Show(_outage.Note(_until.Value, why), _outage.WaitUntil(_until.Value) with { Kind = WaitKind.BatchSystem });
    }

    private void Show(string line, Wait? wait) =>
        context.Progress.Report(new ActivityProgress(line) { IsWaiting = true, Wait = wait });
}
