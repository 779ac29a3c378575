using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Lines;

/// <summary>A connection is lossy by its retransmissions, and idle when no data moves in either direction.</summary>
public sealed class LineQualityTests
{
    private readonly TcpLossMonitor _line = new();
    private TcpCounts _counts;

    [Fact]
    public void A_line_that_loses_one_in_twenty_is_never_lossy_however_much_it_carries() =>
        Check.QuickThrowOnFailure(Prop.ForAll(
            Gen.Choose(0, 100_000_000).ToArbitrary(),
            lost =>
            {
                // The kernel's counters wrap around during the test.
                Look(sent: 20 * (uint)lost, resent: (uint)lost);
                return !_line.IsLossy;
            }));

    [Fact]
    public void One_loss_is_chance_and_two_are_a_lossy_line_until_they_are_forgotten()
    {
        Look(sent: 2, resent: 1);
        Assert.False(_line.IsLossy);

        Look(sent: 2, resent: 1);
        Assert.True(_line.IsLossy);

        for (int look = 0; look < 5; look++)
        {
            Look(sent: 1);
        }

        Assert.False(_line.IsLossy);
    }

    [Fact]
    public void A_busy_host_is_still_and_not_lossy()
    {
        for (int look = 0; look < 40; look++)
        {
            Look(sent: 1, ackedBytes: 28);
        }

        Assert.Equal((false, 40), (_line.IsLossy, _line.IdleSamples));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(10_000, 0)]
    public void A_byte_that_comes_or_much_that_goes_ends_the_stillness(int ackedBytes, int receivedBytes)
    {
        Look();
        Look(ackedBytes: ackedBytes, receivedBytes: receivedBytes);

        Assert.Equal(0, _line.IdleSamples);
    }

    [Fact]
    public void An_upload_that_creeps_is_never_still_for_long()
    {
        for (int look = 0; look < 100; look++)
        {
            Look(sent: 2, resent: 1, ackedBytes: 500);
            Assert.InRange(_line.IdleSamples, 0, 4);
        }
    }

    [Fact]
    public void The_next_connection_inherits_the_losses_and_not_the_stillness()
    {
        Look(sent: 100, resent: 30, receivedBytes: 1_000);
        Look();

        _line.Reset();
        _counts = default;
        _line.Sample(null);
        Assert.Equal((true, 0), (_line.IsLossy, _line.IdleSamples));

        Look(sent: 3, receivedBytes: 1);
        Assert.Equal((true, 0), (_line.IsLossy, _line.IdleSamples));
    }

    private void Look(uint sent = 0, uint resent = 0, int ackedBytes = 0, int receivedBytes = 0)
    {
        _counts = new TcpCounts(
            unchecked(_counts.Sent + sent),
            unchecked(_counts.Resent + resent),
            _counts.AckedBytes + ackedBytes,
            _counts.ReceivedBytes + receivedBytes);
        _line.Sample(_counts);
    }
}
