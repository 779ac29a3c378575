using Swarm.Agent.Execution.Context;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Execution.Services;

/// <summary>One attempt of a service, as a call sees it. Only the log says that it has ended.</summary>
/// <param name="call">The call's attempt.</param>
/// <param name="turn">What the log said when that began.</param>
internal sealed class ServiceProcess(AttemptScope call, ServiceTurn turn)
{
    private static readonly TimeSpan s_maxPause = TimeSpan.FromMilliseconds(100);

    internal ServiceTurn Turn => turn;

    /// <summary>Null until its attempt has started on this agent, or has been adopted.</summary>
    internal IServicePlace? Place => Running?.Place;

    private RunningService? Running => call.Services.FindService!(turn.Service);

    internal static async Task<T> QueryAsync<T>(
        AttemptScope call, Func<ServiceQueries, T> query, CancellationToken cancellationToken) =>
        (T)(await call.Services.QueryServices!(core => query(core), cancellationToken))!;

    /// <summary>Waits until it is free for a call. Making its object may take minutes.</summary>
    /// <returns>Null if it has ended.</returns>
    internal async Task<ServiceLink?> OpenAsync(RunOrder order, CancellationToken cancellationToken)
    {
        int tries = 0;
        do
        {
            if (Place is { } place && await ServiceLink.TryOpenAsync(place, order, cancellationToken) is { } link)
            {
                return link;
            }
        }
        while (await StaysOpenAsync(++tries, cancellationToken));
        return null;
    }

    /// <summary>Kills it, and waits until the log no longer gives calls to it.</summary>
    /// <param name="why">What its history says in place of the signal.</param>
    internal async Task KillAsync(string why, CancellationToken cancellationToken)
    {
        int tries = 0;
        do
        {
            Running?.EndedFor = why;
            await (Place?.KillAsync(cancellationToken) ?? Task.CompletedTask);
        }
        while (await StaysOpenAsync(++tries, cancellationToken));
    }

    private async Task<bool> StaysOpenAsync(int tries, CancellationToken cancellationToken)
    {
        await Task.Delay(s_maxPause * Math.Min(1, tries / 50.0), call.Services.Time, cancellationToken);
        return await QueryAsync(call, core => core.MayGoOn(turn.Service, call.Services.Agent), cancellationToken);
    }
}
