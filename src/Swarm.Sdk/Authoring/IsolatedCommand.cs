using System.Diagnostics;

namespace Swarm.Sdk.Authoring;

/// <summary>Runs the installed <c>swarm</c> with temporary folders for its state and settings.</summary>
/// <param name="workingDirectory">Where relative paths start.</param>
internal sealed class IsolatedCommand(string workingDirectory) : IDisposable
{
    private const string StateVariable = "XDG_STATE_HOME";
    private const string SettingsVariable = "XDG_CONFIG_HOME";

    private readonly string _state = Directory.CreateTempSubdirectory("swarm-test-").FullName;
    private bool _isKept;

    /// <summary>Where a plan leaves its campaign.</summary>
    internal string GraphPath => Path.Combine(_state, "graph");

    /// <summary>Runs a command, and returns its exit code and all that it printed.</summary>
    /// <exception cref="SwarmException">Swarm is not installed.</exception>
    internal async Task<(int Code, string Output)> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        using Process process = new();
        process.StartInfo = new ProcessStartInfo(Locate(), arguments)
        {
            WorkingDirectory = workingDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                [StateVariable] = _state,
                [SettingsVariable] = _state,
                [CampaignFile.GraphVariable] = GraphPath,
            },
        };
#pragma warning disable RS0030 // The name is a path.
        process.Start();
#pragma warning restore RS0030
        try
        {
            (string output, string error) = await process.ReadAllTextAsync(cancellationToken).ConfigureAwait(false);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return (process.ExitCode, (error + output).TrimEnd());
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>Keeps the state after disposal, and returns the shell's assignments that select it.</summary>
    internal string Keep()
    {
        _isKept = true;
        return $"{StateVariable}={ShellWords.Quote(_state)} {SettingsVariable}={ShellWords.Quote(_state)}";
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            if (!_isKept)
            {
                Directory.Delete(_state, recursive: true);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A leftover in the temporary folder must not fail the user's test.
        }
    }

    // Process.Start would prefer a file in the current folder.
    private static string Locate() => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, "swarm")).FirstOrDefault(File.Exists)
        ?? throw new SwarmException(
            ErrorCode.CannotStart, "There is no 'swarm' on PATH. Install Swarm, or add its folder to PATH.");
}
