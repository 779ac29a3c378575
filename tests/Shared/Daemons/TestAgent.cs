namespace Swarm.Tests;

/// <summary>An agent daemon of a test, started from the built binary.</summary>
/// <param name="home">The test's home directory.</param>
/// <param name="name">The agent name.</param>
/// <param name="configuration">The configuration file; without one, <c>--name</c> is passed.</param>
/// <param name="launch">Launch options, or null for the defaults.</param>
internal sealed class TestAgent(
    TestHome home, string name, string? configuration = null, AgentLaunchOptions? launch = null)
    : AgentDaemon(name, home.StateOf(name), flags => home.Start(
        launch ?? AgentLaunchOptions.Default,
        [
            "agent", "start", .. configuration is null ? (string[])["--name", name] : ["--config", configuration],
            "--port", "0", .. launch?.Flags ?? [], .. flags,
        ]))
{
    /// <summary>Starts an agent that the swarm will refuse, waits for it to exit and asserts on the reason.</summary>
    internal async Task AssertJoinRefusedAsync(TimeSpan limit, string reason, params string[] flags)
    {
        Launch(flags);
        await WaitForExitAsync(limit);
        Xunit.Assert.Contains(Log, line => line.Contains(reason, StringComparison.Ordinal));
    }
}
