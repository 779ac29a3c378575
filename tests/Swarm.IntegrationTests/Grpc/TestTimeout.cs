namespace Swarm.IntegrationTests.Grpc;

/// <summary>Timeouts that only a failing test reaches.</summary>
internal static class TestTimeout
{
    internal static CancellationToken Seconds => new CancellationTokenSource(TimeSpan.FromSeconds(30)).Token;

    internal static CancellationToken Minutes => new CancellationTokenSource(TimeSpan.FromMinutes(3)).Token;
}
