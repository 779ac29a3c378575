using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>Keeps the lookups that outlast a request, such as of a huge file, for the requester's next one.</summary>
internal sealed class SlowLookups(TaskSet tasks, TimeProvider time, CancellationToken stopping)
{
    // Well within the 1.2 s after which a requester takes silence for absence.
    private static readonly TimeSpan s_replyLimit = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan s_lifetime = TimeSpan.FromMinutes(2);

    private readonly Dictionary<(MemberKey, long), Task<DataOffer?>> _slow = [];

    /// <summary>The result of a lookup, or <paramref name="pending"/> while that goes on.</summary>
    internal async Task<DataOffer?> AnswerAsync(
        MemberKey requester, long waitId, Func<Task<DataOffer?>> lookUp, DataOffer pending)
    {
        Task<DataOffer?> lookup;
        lock (_slow)
        {
            lookup = _slow.GetValueOrDefault((requester, waitId)) ?? Task.Run(lookUp, stopping);
        }

        try
        {
            return await lookup.WaitAsync(s_replyLimit, time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            lock (_slow)
            {
                if (_slow.TryAdd((requester, waitId), lookup))
                {
                    tasks.Start(ExpireAsync);
                }
            }

            return pending;
        }

        async Task ExpireAsync()
        {
            await Task.WhenAny(lookup);
            await Task.Delay(s_lifetime, time, stopping);
            lock (_slow)
            {
                _slow.Remove((requester, waitId));
            }
        }
    }
}
