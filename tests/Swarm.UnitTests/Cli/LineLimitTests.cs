using Swarm.Cli.Campaign;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The lines of an open campaign in a pipe.</summary>
public sealed class LineLimitTests
{
    [Fact]
    public void Ten_thousand_rounds_get_few_lines_and_every_failure_gets_one()
    {
        LineLimit limit = new();

        string[] lines = [.. Enumerable.Range(0, 10_000).Select(EndOf).SelectMany(limit.LinesFor)];

        Assert.Equal(10, lines.Count(line => line.Contains("Failed", StringComparison.Ordinal)));
        Assert.Equal(100 + 16, lines.Count(line => line.Contains("Completed", StringComparison.Ordinal)));
        Assert.Single(lines, line => line.Contains("one line a minute", StringComparison.Ordinal));
    }

    private static CampaignEvent EndOf(int round) => new(
        round, DateTimeOffset.UnixEpoch.AddMilliseconds(100 * round), $"step-{round}",
        round % 1000 == 999 ? ActivityState.Failed : ActivityState.Completed, 1, "a",
        round % 1000 == 999 ? ErrorCode.ExitCode : ErrorCode.None, "", RunFigures.None);
}
