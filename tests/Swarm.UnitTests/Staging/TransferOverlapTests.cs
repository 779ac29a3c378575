using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

/// <summary>Requests overlap, so that distance does not limit the rate, and nothing is fetched twice.</summary>
public sealed class TransferOverlapTests
{
    [Fact]
    public async Task Two_holders_get_eight_requests_before_either_answers()
    {
        TaskCompletionSource allAsked = new();
        int asked = 0;
        DataOffer offer = new(AgentId.Parse("a"), "a:1", 32 << 20, default, 0);
        await using StripedStream stream = new([offer, offer], 0, async (_, _, length, token) =>
        {
            if (Interlocked.Increment(ref asked) == 8)
            {
                allAsked.SetResult();
            }

            await allAsked.Task.WaitAsync(token);
            return new MemoryStream(new byte[length]);
        });

        await stream.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(32, asked);
    }

    [Fact]
    public async Task A_batch_leaves_out_the_keys_of_another_and_waits_even_for_its_failure()
    {
        BatchFlight<int> flights = new();
        TaskCompletionSource slow = new();
        List<int> taken = [];
        Task TakeAsync(int[] own)
        {
            taken.AddRange(own);
            return Task.CompletedTask;
        }

        Task first = flights.RunAsync([1, 2], _ => slow.Task, default);
        Task second = flights.RunAsync([2, 3], TakeAsync, default);
        Assert.False(second.IsCompleted);
        slow.SetException(new IOException());
        await second;
        await flights.RunAsync([1], TakeAsync, default);

        await Assert.ThrowsAsync<IOException>(() => first);
        Assert.Equal([3, 1], taken);
    }
}
