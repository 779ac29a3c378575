namespace Swarm.Agent.EventLog.Connection;

/// <summary>How the broker's durability is known.</summary>
internal enum BrokerDurabilityKind
{
    /// <summary>This agent proved it when the broker started.</summary>
    Proven,

    /// <summary>The operator of an external broker asserts it.</summary>
    Asserted,

    /// <summary>Taken on trust from an existing member.</summary>
    Reported,

    /// <summary>Not durable or unknown; the operator accepts data loss.</summary>
    LossAccepted,
}
