namespace Swarm.Agent.Execution.Keeping;

/// <summary>The kinds of message between an agent and a keeper. Each has a call number, and then its fields.</summary>
internal enum KeeperMessage : byte
{
    /// <summary>The keeper's first message: its version, each group's settings and status, and its last kind.</summary>
    Hello = 0,

    /// <summary>Starts a program or follows the one with its key: folder, optional settings, program.</summary>
    Run = 1,

    /// <summary>Terminates the program of a call.</summary>
    Cancel = 2,

    /// <summary>Kills and forgets the group of a folder. Call 0 gets no reply.</summary>
    End = 3,

    /// <summary>The agent has got SIGTERM.</summary>
    Terminated = 4,

    /// <summary>Ends a call: the group's status, and for <see cref="Run"/> the program's end.</summary>
    Reply = 5,

    /// <summary>Asks for the usage samples of a folder's group, which are all that the reply has.</summary>
    Samples = 6,
}
