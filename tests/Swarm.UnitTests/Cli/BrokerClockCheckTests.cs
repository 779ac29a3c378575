using Swarm.Cli.Agent;
using Swarm.Cli.Output;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The doctor's check of clock skew between this host and the broker.</summary>
public sealed class BrokerClockCheckTests
{
    [Theory]
    [InlineData(0, "0 s apart")]
    [InlineData(2, "2 s apart")]
    [InlineData(-2, "2 s apart")]
    public void Clocks_up_to_two_seconds_apart_are_fine(int seconds, string words)
    {
        DoctorFinding finding = BrokerClockCheck.Evaluate(TimeSpan.FromSeconds(seconds));

        Assert.Equal(Tone.Good, finding.Verdict);
        Assert.Contains(words, finding.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3_600, "1 h ahead of")]
    [InlineData(-2.1, "2.1 s behind")]
    public void Larger_skew_gives_a_note_with_the_remedy(double seconds, string words)
    {
        DoctorFinding finding = BrokerClockCheck.Evaluate(TimeSpan.FromSeconds(seconds));

        Assert.Equal("note", finding.VerdictText);
        Assert.Contains(words, finding.What, StringComparison.Ordinal);
        Assert.Contains("chrony", finding.What, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_broker_there_is_nothing_to_compare() =>
        Assert.Equal(Tone.Good, BrokerClockCheck.Evaluate(null).Verdict);
}
