namespace Swarm.Agent.Execution.Context;

/// <summary>The first byte of each later section of a <see cref="RunRecord"/>. Readers skip unknown kinds.</summary>
internal enum RecordSection : byte
{
    /// <summary>The boot in which the programs ended, and the <see cref="RunEnd"/>.</summary>
    End = 0,

    /// <summary>The modes and times of the outputs before they were stored.</summary>
    OutputStatus = 1,

    /// <summary>What the programs have written is on disk.</summary>
    Flushed = 2,

    /// <summary>What the result waits for, or nothing, and since when. The last one counts.</summary>
    Wait = 3,
}
