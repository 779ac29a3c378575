using Swarm.Analysis.Statistics;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Sizes and durations as the terminal, the dashboard and the findings show them.</summary>
public sealed class QuantitiesTests
{
    [Theory]
    [InlineData(0L, "0 B")]
    [InlineData(1023L, "1023 B")]
    [InlineData(1536L, "1.5 KiB")]
    [InlineData(1280L << 20, "1.2 GiB")] // The JSON value of an agent's resources has this text.
    [InlineData(long.MaxValue, "8192 PiB")]
    public void Bytes_have_their_unit(long sizeBytes, string text) => Assert.Equal(text, Quantities.Bytes(sizeBytes));

    [Theory]
    [InlineData(0, "0 s")]
    [InlineData(12, "12 µs")]
    [InlineData(250, "250 µs")]
    [InlineData(1_250, "1.3 ms")]
    [InlineData(12_000, "12 ms")]
    [InlineData(999_600, "1 s")]
    [InlineData(1_500_000, "1.5 s")]
    [InlineData(12_340_000, "12.3 s")]
    [InlineData(59_970_000, "1 min")]
    [InlineData(62_000_000, "1 min 2 s")]
    [InlineData(90_000_000, "1 min 30 s")]
    [InlineData(120_000_000, "2 min")]
    [InlineData(3_723_000_000, "1 h 2 min")]
    [InlineData(3_900_000_000, "1 h 5 min")]
    [InlineData(90_000_000_000, "25 h")]
    [InlineData(180_000_000_000, "2 d 2 h")]
    [InlineData(long.MaxValue, "106751991 d 4 h")]
    public void Durations_have_at_most_two_units(long micros, string text) =>
        Assert.Equal(text, Quantities.Duration(micros));
}
