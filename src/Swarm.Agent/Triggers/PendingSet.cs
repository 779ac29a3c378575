namespace Swarm.Agent.Triggers;

/// <summary>One version of a data set that has not fired.</summary>
/// <param name="set">The set.</param>
/// <param name="since">The timestamp since which it is known to be unchanged.</param>
internal sealed class PendingSet(DataSet set, long since)
{
    internal DataSet Set => set;

    internal long Since => since;

    /// <summary>Whether it was examined on its own after the current listing began.</summary>
    internal bool IsNewerThanListing { get; set; }

    /// <summary>When it was last examined on its own, and how long that took.</summary>
    internal (long At, TimeSpan Cost) Examined { get; set; }

    /// <summary>Why no campaign could be made of it, when, and with which definition; or null.</summary>
    internal (string Why, long At, Digest Definition)? Refusal { get; set; }

    /// <summary>Why it is skipped; null if it is not.</summary>
    internal string? Fault => set.Fault ?? Refusal?.Why;

    /// <summary>A file that was open for writing when the set was last due; null if none was.</summary>
    internal string? OpenFile { get; set; }

    /// <summary>Why it is incomplete; null if it is complete.</summary>
    internal string? Missing =>
        set.Missing ?? (OpenFile is null ? null : $"'{RefPath.BaseName(OpenFile)}' is open for writing");

    internal bool IsUsable => set.IsUsable && Refusal is null;

    internal bool IsLogged { get; set; }
}
