namespace Swarm.Cli.Agent;

/// <summary>Finds the command that starts this executable again.</summary>
internal static class SelfExecutable
{
    /// <summary>The executable and the arguments that precede a subcommand.</summary>
    /// <exception cref="HostConfigurationException">The executable's path is unknown.</exception>
    internal static IReadOnlyList<string> CommandPrefix()
    {
        string self = Environment.ProcessPath
            ?? throw new HostConfigurationException("This program does not know its own path.");
        return Path.GetFileNameWithoutExtension(self) == "dotnet"
            ? [self, "exec", Path.Combine(AppContext.BaseDirectory, "swarm.dll")] : [self];
    }
}
