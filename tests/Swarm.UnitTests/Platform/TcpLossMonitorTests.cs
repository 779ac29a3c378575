using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

/// <summary>A connection is lossy by its retransmissions, and idle when no data moves in either direction.</summary>
public sealed class TcpLossMonitorTests
{
    private readonly TcpLossMonitor _monitor = new();
    private TcpCounts _counts;

    [Fact]
    public void Five_percent_loss_is_never_lossy_at_any_volume() =>
        Check.QuickThrowOnFailure(Prop.ForAll(
            Gen.Choose(0, 100_000_000).ToArbitrary(),
            lost =>
            {
                // The kernel's counters wrap around during the test.
                Sample(sent: 20 * (uint)lost, resent: (uint)lost);
                return !_monitor.IsLossy;
            }));

    [Fact]
    public void Two_losses_make_a_connection_lossy_until_they_age_out()
    {
        Sample(sent: 2, resent: 1);
        Assert.False(_monitor.IsLossy);

        Sample(sent: 2, resent: 1);
        Assert.True(_monitor.IsLossy);

        for (int sample = 0; sample < 5; sample++)
        {
            Sample(sent: 1);
        }

        Assert.False(_monitor.IsLossy);
    }

    [Fact]
    public void A_busy_peer_is_idle_but_not_lossy()
    {
        for (int sample = 0; sample < 40; sample++)
        {
            Sample(sent: 1, ackedBytes: 28);
        }

        Assert.Equal((false, 40), (_monitor.IsLossy, _monitor.IdleSamples));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(10_000, 0)]
    public void A_received_byte_or_a_large_upload_resets_idleness(int ackedBytes, int receivedBytes)
    {
        Sample();
        Sample(ackedBytes: ackedBytes, receivedBytes: receivedBytes);

        Assert.Equal(0, _monitor.IdleSamples);
    }

    [Fact]
    public void A_slow_upload_is_never_idle_for_long()
    {
        for (int sample = 0; sample < 100; sample++)
        {
            Sample(sent: 2, resent: 1, ackedBytes: 500);
            Assert.InRange(_monitor.IdleSamples, 0, 4);
        }
    }

    [Fact]
    public void A_new_connection_inherits_the_losses_but_not_the_idleness()
    {
        Sample(sent: 100, resent: 30, receivedBytes: 1_000);
        Sample();

        _monitor.Reset();
        _counts = default;
        _monitor.Sample(null);
        Assert.Equal((true, 0), (_monitor.IsLossy, _monitor.IdleSamples));

        Sample(sent: 3, receivedBytes: 1);
        Assert.Equal((true, 0), (_monitor.IsLossy, _monitor.IdleSamples));
    }

    private void Sample(uint sent = 0, uint resent = 0, int ackedBytes = 0, int receivedBytes = 0)
    {
        _counts = new TcpCounts(
            unchecked(_counts.Sent + sent),
            unchecked(_counts.Resent + resent),
            _counts.AckedBytes + ackedBytes,
            _counts.ReceivedBytes + receivedBytes);
        _monitor.Sample(_counts);
    }
}
