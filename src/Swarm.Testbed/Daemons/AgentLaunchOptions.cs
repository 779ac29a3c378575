namespace Swarm.Testbed;

/// <summary>How an agent process is launched.</summary>
/// <param name="Prefix">A wrapper command that execs the agent, such as <c>ip netns exec NAME</c>.</param>
/// <param name="Variables">Extra environment variables, which the agent's tasks inherit.</param>
/// <param name="Flags">Flags of <c>swarm agent start</c>, used on every restart.</param>
internal sealed record AgentLaunchOptions(
    IReadOnlyList<string> Prefix, IReadOnlyList<KeyValuePair<string, string?>> Variables, IReadOnlyList<string> Flags)
{
    /// <summary>No wrapper, variables or flags.</summary>
    internal static AgentLaunchOptions Default { get; } = new([], [], []);
}
