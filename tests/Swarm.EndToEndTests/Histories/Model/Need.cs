namespace Swarm.EndToEndTests.Histories;

/// <summary>Whether the manual has an activity run in a round.</summary>
internal enum Need
{
    MustNot,
    May,
    Must,
}
