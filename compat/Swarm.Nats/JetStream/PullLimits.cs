namespace Swarm.Nats.JetStream;

/// <summary>The most messages and bytes that a reader buffers.</summary>
internal readonly record struct PullLimits(int MaxMsgs, int MaxBytes)
{
    internal static PullLimits Default { get; } = new(1_000, 8 * 1024 * 1024);
}
