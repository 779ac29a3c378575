namespace Swarm.Model;

/// <summary>What an activity does with its function. The names are stored in campaigns.</summary>
internal enum CallMode
{
    /// <summary>Calls it once.</summary>
    Call,

    /// <summary>Calls it for each item, and writes the list of results.</summary>
    Map,

    /// <summary>Combines the items into one value.</summary>
    Reduce,

    /// <summary>The same, but writes a list, which is empty if there are no items.</summary>
    ReducePart,

    /// <summary>Divides a list into parts, and has no function.</summary>
    Split,

    /// <summary>Joins some lists into one, and has no function.</summary>
    Merge,
}
