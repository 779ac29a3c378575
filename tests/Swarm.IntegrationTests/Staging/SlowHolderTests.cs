using System.Reflection;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>It runs alone, because it keeps this process from hashing.</summary>
[Collection(nameof(ProcessSettings))]
[Trait("Tier", "Full")]
public sealed class SlowHolderTests
{
    [Fact]
    public async Task A_holder_that_is_still_hashing_is_waited_for_beyond_the_timeout_for_offers()
    {
        await using TestNet net = TestNet.Create();
        TestSite holder = net.Add("alpha");
        TestSite reader =
            net.Add("beta", fabric: new FabricOptions { Root = "unused", OfferTimeout = TimeSpan.FromSeconds(4) });
        holder.Write("raw/huge", new string('x', 1 << 20));
        SemaphoreSlim slots = (SemaphoreSlim)typeof(FileHasher)
            .GetField("s_slots", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null)!;
        await Task.WhenAll(Enumerable.Range(0, Environment.ProcessorCount).Select(_ => slots.WaitAsync()));
        Task<ActivityOutcome> end =
            reader.Start(Orders.Single(Orders.Sh("read", "test -s raw/huge").Reads("alpha://raw")));
        try
        {
            await Until.HoldsAsync(
                () => holder.Seen.Count(one => one is AgentInput.DataLookupCompleted { Offer.IsPending: true }) > 10,
                TimeSpan.FromMinutes(1),
                "the holder has said so for longer than the timeout");
        }
        finally
        {
            slots.Release(Environment.ProcessorCount);
        }

        Assert.IsType<ActivityOutcome.Succeeded>(await end);
    }
}
