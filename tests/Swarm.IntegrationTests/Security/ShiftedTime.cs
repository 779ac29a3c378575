namespace Swarm.IntegrationTests.Security;

/// <summary>The system clock with an offset.</summary>
internal sealed class ShiftedTime : TimeProvider
{
    public TimeSpan By { get; set; }

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + By;
}
