using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Makes the files that another host wrote in a workspace visible on this one. A network file system caches sizes, and
/// that a name does not exist, for up to a minute.
/// </summary>
internal sealed class LateOutputs(Workspace workspace, InputLayout inputs, TimeSpan limit, TimeProvider time)
{
    // The longest that NFS caches attributes by default.
    private static readonly TimeSpan s_defaultWait = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>How long an agent waits for a file.</summary>
    internal static TimeSpan LimitFor(ExecutionOptions options, AgentFolders folders) =>
        options.OutputWait ?? (folders.FileSystem.MayBeShared ? s_defaultWait : TimeSpan.Zero);

    /// <summary>Those of a workspace; null if this host sees every file at once.</summary>
    internal static LateOutputs? Of(
        InputLayout inputs, ExecutionOptions options, AgentFolders folders, TimeProvider time) =>
        LimitFor(options, folders) is var wait && (wait > TimeSpan.Zero || folders.FileSystem.MayBeShared)
            ? new LateOutputs(inputs.Workspace, inputs, wait, time) : null;

    /// <summary>Revalidates the logs and the workspace; returns a name that is listed but not visible yet.</summary>
    internal string? Refresh()
    {
        string? late = null;
        Stack<string> paths = new([workspace.Root]);
        foreach (string log in new[] { workspace.OutputLog, workspace.ErrorLog })
        {
            late = !SharedFiles.Revalidate(log) && List(Path.GetDirectoryName(log)!).Contains(log) ? log : late;
        }

        while (paths.TryPop(out string? path))
        {
            // A name that is not UTF-8 never becomes visible.
            late = !SharedFiles.Revalidate(path) && path != workspace.Root && !path.Contains('\uFFFD') ? path : late;
            if (FileCalls.Stat(path, follow: false) is { IsFolder: true })
            {
                Array.ForEach(List(path), paths.Push);
            }
        }

        return Path.GetFileName(late);
    }

    /// <summary>Waits until every file is visible, or the limit has passed.</summary>
    /// <param name="hasSucceeded">Whether to wait for the required outputs too.</param>
    /// <param name="waiting">Receives the name of a file that is still missing.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    internal async Task WaitAsync(bool hasSucceeded, Action<string> waiting, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while ((Refresh() ?? (hasSucceeded ? new OutputFinder(workspace, inputs).FirstMissing() : null)) is { } name
            && time.GetElapsedTime(began) < limit)
        {
            waiting(name);
            await Task.Delay(s_interval, time, cancellationToken);
        }
    }

    private static string[] List(string folder)
    {
        try
        {
            return Directory.GetFileSystemEntries(folder);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // If it is an output, collecting it reports that.
            return [];
        }
    }
}
