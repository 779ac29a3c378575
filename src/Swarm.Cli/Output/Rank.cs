namespace Swarm.Cli.Output;

/// <summary>The importance of a column. A narrow terminal drops the lowest rank first, from right to left.</summary>
internal enum Rank
{
    /// <summary>A detail.</summary>
    Low = -1,

    /// <summary>The default.</summary>
    Normal = 0,

    /// <summary>What the table is read for.</summary>
    High = 1,

    /// <summary>A value that users copy, such as a path. It is never dropped or cut.</summary>
    Whole = 2,
}
