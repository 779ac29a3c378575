using System.Runtime.CompilerServices;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk;

/// <summary>
/// A campaign file under test. The <c>swarm</c> command on <c>PATH</c> compiles and runs it as it does for a user, but
/// with a state of its own: the user's agents, campaigns and cached results are neither used nor changed.
/// </summary>
public sealed class CampaignFile
{
    /// <summary>The file in which <c>swarm campaign plan</c> stores the encoded campaign.</summary>
    internal const string GraphVariable = "SWARM_CAMPAIGN_GRAPH";

    private readonly string _folder;
    private readonly string _path;

    /// <summary>Names a campaign file.</summary>
    /// <param name="path">The <c>.cs</c> file. A relative path starts at the folder of the calling source file.</param>
    /// <param name="caller">That source file, supplied by the compiler.</param>
    public CampaignFile(string path, [CallerFilePath] string caller = "")
    {
        // A build that maps its source paths, or ran on another machine, names a folder that does not exist.
        _folder = Path.GetDirectoryName(caller) is { } folder && Directory.Exists(folder)
            ? folder : Environment.CurrentDirectory;
        _path = Path.GetFullPath(path, _folder);
    }

    /// <summary>
    /// What follows the file on the command line, such as parameters and <c>--profile</c>. Relative paths start at the
    /// folder of the calling source file.
    /// </summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Validates the campaign and returns its graph. It needs no agent, and runs no activity.</summary>
    /// <exception cref="SwarmException">It does not compile or is invalid; the message has all problems.</exception>
    public async Task<CampaignGraph> PlanAsync(CancellationToken cancellationToken = default)
    {
        using IsolatedCommand swarm = new(_folder);
        (int code, string output) =
            await swarm.RunAsync(["campaign", "plan", _path, .. Arguments], cancellationToken).ConfigureAwait(false);
        if (code != ExitCode.Done)
        {
            throw new SwarmException(ErrorCode.CampaignInvalid, $"'{_path}' cannot be planned:\n{output}");
        }

        return File.Exists(swarm.GraphPath)
            ? CampaignBytes.Decode(
                await File.ReadAllBytesAsync(swarm.GraphPath, cancellationToken).ConfigureAwait(false))
            : throw new SwarmException(
                ErrorCode.CannotStart,
                $"The 'swarm' on PATH gave no graph of '{_path}'. Name a C# file.");
    }

    /// <summary>Runs the campaign to its end on a new private agent, as <c>--local</c> does.</summary>
    /// <param name="results">The folder that gets the results, as with <c>--results</c>.</param>
    /// <param name="cancellationToken">Stops the campaign and its agent.</param>
    /// <exception cref="SwarmException">
    /// It did not succeed. The message has the summary, and says where the agent's state is kept for debugging.
    /// </exception>
    public async Task RunLocallyAsync(string results, CancellationToken cancellationToken = default)
    {
        using IsolatedCommand swarm = new(_folder);
        string[] run = ["campaign", "run", "--local", "--results", Path.GetFullPath(results, _folder), _path];
        try
        {
            (int code, string output) =
                await swarm.RunAsync([.. run, .. Arguments], cancellationToken).ConfigureAwait(false);
            if (code == ExitCode.Usage)
            {
                throw new SwarmException(ErrorCode.CampaignInvalid, $"'{_path}' cannot be run:\n{output}");
            }

            if (code != ExitCode.Done)
            {
                throw new SwarmException(
                    ErrorCode.ExitCode,
                    $"'{_path}' did not succeed (exit code {code}):\n{output}\nIts state is kept. To reach it with "
                    + $"--local: export {swarm.Keep()}");
            }
        }
        catch (OperationCanceledException)
        {
            // The agent would finish the campaign without its command.
            await swarm.RunAsync(["agent", "stop", "--local", "--now"], CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }
}
