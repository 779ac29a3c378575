namespace Swarm.Model;

/// <summary>A bound on how many of one owner's activities run at a time, on all agents together.</summary>
/// <param name="Name">Activities with the same name here count together, in all campaigns of the owner.</param>
/// <param name="Max">The activity starts only while fewer than this many of them run.</param>
public sealed record ConcurrencyLimit(string Name, int Max)
{
    /// <summary>The most limits that one activity can have.</summary>
    public const int MaxPerActivity = 8;
}
