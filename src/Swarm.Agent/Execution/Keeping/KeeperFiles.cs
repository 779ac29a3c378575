using System.Runtime.InteropServices;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>The files of keepers in a state folder: a socket each, and the records of its processes.</summary>
public static class KeeperFiles
{
    private const int StaleHandle = 116;
    private const int MaxPolls = 200;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Ends the programs of an agent that is not running; false if it has left no keeper.</summary>
    public static async Task<bool> EndAllAsync(string state, TimeProvider time, CancellationToken cancellationToken)
    {
        string[] sockets = [.. SocketsIn(state).Where(IsOfThisBoot)];
        Array.ForEach(sockets, socket => Remove(socket));
        for (int poll = 0; poll < MaxPolls && !sockets.All(Remove); poll++)
        {
            await Task.Delay(s_pollInterval, time, cancellationToken);
        }

        return sockets.Length > 0;
    }

    internal static string FolderIn(string state) => Path.Combine(state, "keepers");

    internal static string NewSocketIn(string state) =>
        Path.Combine(FolderIn(state), $"{ProcessTable.BootId}-{Random.Shared.Next():x8}.sock");

    internal static string[] SocketsIn(string state) =>
        Directory.Exists(FolderIn(state)) ? Directory.GetFiles(FolderIn(state), "*.sock") : [];

    internal static string RecordsOf(string socket) => Path.ChangeExtension(socket, "pids");

    /// <summary>Whether a socket is gone. A file system that merely fails does not say so.</summary>
    internal static bool IsDeleted(string socket) =>
        Libc.Access(socket, 0) != 0 && Marshal.GetLastPInvokeError() is Libc.NoEntry or StaleHandle;

    /// <summary>Deletes a keeper's files, and kills its programs if it is dead.</summary>
    /// <returns>False if it still runs. It then ends them itself.</returns>
    internal static bool Remove(string socket)
    {
        FileCalls.TryDelete(socket);
        try
        {
            if (IsOfThisBoot(socket) && File.Exists(RecordsOf(socket)))
            {
                using PidRegistry records = new(RecordsOf(socket));
                records.KillLeftovers();
            }
        }
        catch (Exception locked) when (locked is IOException or UnauthorizedAccessException)
        {
            return false;
        }

        FileCalls.TryDelete(RecordsOf(socket));
        return true;
    }

    private static bool IsOfThisBoot(string socket) =>
        Path.GetFileName(socket).StartsWith(ProcessTable.BootId, StringComparison.Ordinal);
}
