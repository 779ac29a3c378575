namespace Swarm.Agent.EventLog.Connection;

/// <summary>Whether writes that the broker acknowledges survive a power cut.</summary>
/// <param name="Kind">How this is known.</param>
/// <param name="Text">A short description for display.</param>
internal sealed record BrokerDurability(BrokerDurabilityKind Kind, string Text)
{
    /// <summary>Proven by the synchronous attribute of the store.</summary>
    internal static BrokerDurability SynchronousStore(string folder) =>
        new(BrokerDurabilityKind.Proven, $"durable (synchronous attribute on {folder})");

    /// <summary>Proven: the running server reports that it syncs every write.</summary>
    internal static BrokerDurability SyncAlways(Version version) =>
        new(BrokerDurabilityKind.Proven, $"durable (nats-server {version} with sync_interval: always)");

    /// <summary>Taken on trust from the existing member that supplied the broker's address.</summary>
    internal static BrokerDurability ReportedBy(AgentId host) =>
        new(BrokerDurabilityKind.Reported, $"as durable as its host configured it (address supplied by agent {host})");

    /// <summary>Not proven; the operator accepts data loss.</summary>
    internal static BrokerDurability LossAccepted(string reason) =>
        new(BrokerDurabilityKind.LossAccepted, $"not durable ({reason}; data loss accepted)");

    /// <summary>The durability of an external broker.</summary>
    /// <exception cref="SwarmException">The operator neither asserts durability nor accepts data loss.</exception>
    internal static BrokerDurability OfExternal(string url, bool asserted, bool acceptDataLoss) =>
        (asserted, acceptDataLoss) switch
        {
            (true, _) => new(BrokerDurabilityKind.Asserted, "durable (asserted by the operator)"),
            (_, true) => LossAccepted("pool.durable is not set"),
            _ => throw new SwarmException(
                ErrorCode.NotDurable,
                $"it is unknown whether writes to the broker {BrokerAccess.AddressOf(url)} survive a power "
                + "cut: set pool.durable to true if it syncs every write (sync_interval: always), or pass "
                + "--accept-data-loss"),
        };
}
