namespace Swarm.Simulation.Byzantine;

/// <summary>Splits recipients into groups that a Byzantine member treats differently.</summary>
internal static class RecipientGroups
{
    /// <summary>The number of groups.</summary>
    internal const int Count = 4;

    /// <summary>The fixed group of an agent.</summary>
    internal static int Of(AgentId agent) => agent.Text[^1] % Count;
}
