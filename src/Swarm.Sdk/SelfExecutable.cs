using System.Reflection;

namespace Swarm.Sdk;

/// <summary>Finds the command that starts the running <c>swarm</c> again.</summary>
internal static class SelfExecutable
{
    /// <summary>The name of the program on .NET, where <c>swarm</c> itself is native.</summary>
    internal const string ManagedName = "swarm-managed";

    /// <summary>The executable and the arguments that precede a subcommand.</summary>
    internal static IReadOnlyList<string> CommandPrefix() => Path.GetFileName(Environment.ProcessPath) switch
    {
        "dotnet" => [Environment.ProcessPath!, "exec", Path.Combine(AppContext.BaseDirectory, "swarm.dll")],
        ManagedName or null => [Path.Combine(AppContext.BaseDirectory, "swarm")],
        _ when Assembly.GetEntryAssembly()?.GetName().Name is null or "swarm" or "swarm-native" =>
            [Environment.ProcessPath!],

        // Another program has the command as a library.
        _ => [Path.Combine(AppContext.BaseDirectory, "swarm")],
    };

    /// <summary>The same for work that needs .NET, which the native program would only hand over.</summary>
    internal static IReadOnlyList<string> ManagedPrefix() =>
        Path.Combine(AppContext.BaseDirectory, ManagedName) is var managed && File.Exists(managed)
            ? [managed] : CommandPrefix();
}
