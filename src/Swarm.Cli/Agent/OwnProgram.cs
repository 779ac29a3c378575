namespace Swarm.Cli.Agent;

/// <summary>Finds the command that starts this executable again.</summary>
internal static class OwnProgram
{
    /// <summary>The executable and the arguments that precede a subcommand.</summary>
    /// <exception cref="HostUnfitException">The executable's path is unknown.</exception>
    internal static IReadOnlyList<string> Words()
    {
        string self = Environment.ProcessPath
            ?? throw new HostUnfitException("This program does not know its own path.");
        return Path.GetFileNameWithoutExtension(self) == "dotnet"
            ? [self, "exec", Path.Combine(AppContext.BaseDirectory, "swarm.dll")] : [self];
    }
}
