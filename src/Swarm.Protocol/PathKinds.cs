namespace Swarm.Protocol;

/// <summary>The kinds of paths between agents, as health.proto spells them.</summary>
internal static class PathKinds
{
    internal const string Direct = "direct";
    internal const string Reversed = "reversed";
    internal const string Relayed = "relayed";
    internal const string None = "none";

    internal static IReadOnlyList<string> All { get; } = [Direct, Reversed, Relayed, None];
}
