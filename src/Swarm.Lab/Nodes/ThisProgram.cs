using Swarm.Sdk;

namespace Swarm.Lab.Nodes;

/// <summary>The running <c>swarm</c> program.</summary>
internal static class ThisProgram
{
    /// <summary>The command line that runs it.</summary>
    internal static IReadOnlyList<string> Command { get; } = SelfExecutable.CommandPrefix();

    /// <summary>The host's broker, or else the one that was deployed with the program; null if there is none.</summary>
    internal static string? Broker => SystemTool.Find("nats-server")
        ?? Directory.EnumerateFiles(AppContext.BaseDirectory, "nats-server").FirstOrDefault();
}
