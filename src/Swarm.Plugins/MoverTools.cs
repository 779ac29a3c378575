namespace Swarm.Plugins;

/// <summary>The services that movers use.</summary>
/// <param name="Processes">Starts programs.</param>
/// <param name="StallTimeout">How long a transfer may make no progress before it fails.</param>
/// <param name="Time">The clock.</param>
public sealed record MoverTools(IProcessRunner Processes, TimeSpan StallTimeout, TimeProvider Time)
{
    /// <summary>
    /// The folder for file lists and other temporary files, which may not exist yet. An agent names one below its root,
    /// and removes it at each start. Default: the system's temporary folder.
    /// </summary>
    public string TemporaryFolder { get; init; } = Path.GetTempPath();

    /// <summary>Whether every user's programs run in a sandbox, which hides the account's credentials.</summary>
    internal bool SandboxesAll { get; init; }

    /// <summary>An unused path in <see cref="TemporaryFolder"/>, which is created if necessary.</summary>
    internal string NewTemporaryPath(string purpose)
    {
        Directory.CreateDirectory(
            TemporaryFolder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return Path.Combine(TemporaryFolder, $"swarm-{purpose}-{Guid.NewGuid():N}");
    }
}
