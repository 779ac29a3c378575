namespace Swarm.EndToEndTests;

/// <summary>Functions that a test calls by name in a copy of this assembly, without its dependencies.</summary>
internal static class PublishedFunctions
{
    internal static int Square(int x) => x * x;
}
