using Swarm.Sdk;

namespace Swarm.Lab.Nodes;

/// <summary>The running <c>swarm</c> program.</summary>
internal static class ThisProgram
{
    /// <summary>The command line that runs it.</summary>
    internal static IReadOnlyList<string> Command { get; } = SelfExecutable.CommandPrefix();

    /// <summary>The broker that was installed with the program, or else the host's; null if there is none.</summary>
    internal static string? Broker => Directory.EnumerateFiles(AppContext.BaseDirectory, "nats-server").FirstOrDefault()
        ?? SystemTool.Find("nats-server");
}
