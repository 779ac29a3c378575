namespace Swarm.EndToEndTests.Histories;

/// <summary>What happens to an agent, or to the program of a growing campaign.</summary>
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

    /// <summary>It is suspended, so that all its links fall silent, until the others have removed it.</summary>
    Freeze,

    /// <summary>The program is killed, and continued.</summary>
    KillProgram,

    /// <summary>The program's command gets Ctrl-C, and is run again.</summary>
    Interrupt,

    /// <summary>The same, but the second command hands the program to the swarm.</summary>
    HandOver,
}
