using Swarm.Core.Local.DataLocation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

public sealed class LinkTableTests
{
    private const long Megabyte = 1_000_000;

    private static readonly AgentId s_holder = AgentId.Parse("holder");

    private readonly LinkTable _links = new(100 * Megabyte);

    [Fact]
    public void Latency_is_paid_once_and_does_not_lower_the_rate()
    {
        Measure(100, 200_000);
        Measure(10 * Megabyte, 1_200_000);

        Assert.Equal(200_000, _links.MicrosFor(s_holder, 0));
        Assert.Equal(100_200_000, _links.MicrosFor(s_holder, 1000 * Megabyte));
    }

    [Fact]
    public void A_relayed_path_costs_more_and_has_its_own_measurements()
    {
        AgentId hub = AgentId.Parse("hub");
        Measure(1000 * Megabyte, 1_000_000);

        _links.OnPath(s_holder, [hub]);
        Assert.Equal(2_000_000, _links.FlowMicros(s_holder, 100 * Megabyte, isOptimistic: true));

        _links.Add(new AgentInput.TransferMeasured(hub, 10 * Megabyte, 1_000_000), default);
        Assert.Equal(10_000_000, _links.MicrosFor(s_holder, 100 * Megabyte));

        Measure(5 * Megabyte, 1_000_000);
        _links.OnPath(s_holder, [hub]);
        Assert.Equal(20_000_000, _links.MicrosFor(s_holder, 100 * Megabyte));

        _links.OnPath(s_holder, []);
        Assert.Equal(1_000_000, _links.MicrosFor(s_holder, 100 * Megabyte));
    }

    [Fact]
    public void A_cold_first_transfer_is_replaced_by_the_next_sample()
    {
        Measure(Megabyte, 1_000_000);
        Assert.Equal(10_000_000, _links.FlowMicros(s_holder, 10 * Megabyte));
        Assert.Equal(100_000, _links.FlowMicros(s_holder, 10 * Megabyte, isOptimistic: true));

        Measure(Megabyte, 20_000);

        Assert.Equal(200_000, _links.FlowMicros(s_holder, 10 * Megabyte));
    }

    [Fact]
    public void A_link_that_is_proven_slow_counts_until_its_samples_are_old()
    {
        Measure(10 * Megabyte, 10_000_000);
        _links.Expire(new Instant(LinkTable.MaxAgeMicros));
        Assert.Equal(1_000_000, _links.FlowMicros(s_holder, Megabyte, isOptimistic: true));
        Assert.Equal(1_000_000, _links.MicrosAtWorst(Megabyte));

        _links.Expire(new Instant(LinkTable.MaxAgeMicros + 1_000_000));

        Assert.Equal(10_000, _links.MicrosFor(s_holder, Megabyte));
        Assert.Equal(10_000, _links.MicrosAtWorst(Megabyte));
    }

    [Fact]
    public void A_link_that_became_slow_loses_its_good_samples()
    {
        Measure(10 * Megabyte, 10_000);
        for (int i = 0; i < 8; i++)
        {
            Measure(10 * Megabyte, 10_000_000);
        }

        Assert.Equal(1_000_000, _links.MicrosFor(s_holder, Megabyte));
    }

    private void Measure(long bytes, long micros) =>
        _links.Add(new AgentInput.TransferMeasured(s_holder, bytes, micros), AgentId.Parse("self"));
}
