namespace Swarm.Model;

/// <summary>What an activity does to its campaign's hold of an instrument.</summary>
internal enum HoldChange
{
    None = 0,

    /// <summary>The campaign keeps the instrument once the activity has completed.</summary>
    Take = 1,

    /// <summary>The activity waits for the hold's steps at the instrument, and its end frees that.</summary>
    Release = 2,
}
