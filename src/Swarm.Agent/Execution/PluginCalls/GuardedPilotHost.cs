using Swarm.Plugins;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>
/// The error boundary around a plugin that also submits pilots. An exception becomes a refusal or an unknown result.
/// </summary>
internal sealed class GuardedPilotHost(IActivityPlugin plugin, IPilotHost host) : GuardedPlugin(plugin), IPilotHost
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    public IReadOnlyList<string> CheckPilot(PilotOrder order) => Invoke<string[]>(() => [.. host.CheckPilot(order)]);

    /// <inheritdoc/>
    void IPilotHost.SetBlocking(string group, bool isBlocking) => host.SetBlocking(group, isBlocking);

    /// <inheritdoc/>
    public async ValueTask<string> SubmitPilotAsync(
        PilotOrder order, Action<string> onWaiting, CancellationToken cancellationToken)
    {
        try
        {
            return await host.SubmitPilotAsync(order, why => onWaiting(why ?? ""), cancellationToken)
                ?? throw new InvalidOperationException("it returned no job id");
        }
        catch (Exception failure) when (failure is not SwarmException && IsFault(failure, cancellationToken))
        {
            throw new SwarmException(ErrorCode.PluginFailed, Describe(failure), failure);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PilotJob>?> PilotsAsync(string prefix, CancellationToken cancellationToken)
    {
        try
        {
            return await host.PilotsAsync(prefix, cancellationToken).AsTask().WaitAsync(cancellationToken) is { } jobs
                ? [.. jobs.Where(job => job.Id is not null && job.Name.StartsWith(prefix, StringComparison.Ordinal))]
                : null;
        }
        catch (Exception failure) when (IsFault(failure, cancellationToken))
        {
            // The caller asks again at once.
            await Task.Delay(s_pause, Time, cancellationToken);
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> EndPilotsAsync(IReadOnlyCollection<string> ids, TimeSpan limit)
    {
        try
        {
            return await host.EndPilotsAsync(ids, limit).AsTask().WaitAsync(limit + s_grace, Time);
        }
        catch (Exception failure) when (IsFault(failure, CancellationToken.None))
        {
            return false;
        }
    }
}
