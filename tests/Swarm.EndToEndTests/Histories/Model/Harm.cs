namespace Swarm.EndToEndTests.Histories;

/// <summary>What happens to an agent.</summary>
internal enum Harm
{
    /// <summary>It is killed and started again.</summary>
    Kill,

    /// <summary>It is stopped and started again.</summary>
    Stop,

    /// <summary>It is killed for good, and a new agent with its tag joins.</summary>
    Lose,

    /// <summary>It is retired, which must lose nothing, and a new agent with its tag joins.</summary>
    Retire,

    /// <summary>Its worker is killed, and a new one connects.</summary>
    KillWorker,
}
