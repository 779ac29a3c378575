using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swarm.Cli.Agent;

/// <summary>Detaches a process from its terminal: starts a new session and redirects output to a log file.</summary>
internal static partial class Daemonizer
{
    private const string LogVariable = "SWARM_DETACHED_LOG";
    private const int Terminate = 15;
    private const int CloseOnExec = 0x80000;
    private const int GetDescriptorFlags = 1;
    private const long MaxLogBytes = 16 << 20;

    private static readonly TimeSpan s_rotationInterval = TimeSpan.FromSeconds(5);

    // A timer stops when it is collected.
    private static ITimer? s_rotation;

    /// <summary>Whether this process has detached.</summary>
    internal static bool IsDetached => s_rotation is not null;

    /// <summary>Sets the variable that makes a child process detach and log to the file.</summary>
    internal static void Request(IDictionary<string, string?> variables, string logFile) =>
        variables[LogVariable] = logFile;

    /// <summary>Sends SIGTERM to a detached process, which Ctrl-C does not reach.</summary>
    internal static void Stop(int processId) => _ = Signal(processId, Terminate);

    /// <summary>Detaches this process if its parent requested that.</summary>
    internal static void DetachIfRequested()
    {
        if (Environment.GetEnvironmentVariable(LogVariable) is { Length: > 0 } logFile)
        {
            Environment.SetEnvironmentVariable(LogVariable, null);
            Detach(logFile);
            s_rotation = TimeProvider.System.CreateTimer(
                _ => RotateInUse(logFile), null, s_rotationInterval, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>
    /// Starts a session, and closes the inherited descriptors other than the standard ones, which may hold a lock or
    /// keep the reader of a pipe waiting.
    /// </summary>
    internal static void LeaveCaller()
    {
        _ = StartSession();

        // All that .NET opens has the flag FD_CLOEXEC, which nothing inherited can have.
        foreach (int descriptor in Descriptors().Where(one => one > 2 && Control(one, GetDescriptorFlags) == 0))
        {
            _ = Close(descriptor);
        }
    }

    private static void Detach(string logFile)
    {
        Rotate(logFile);
        using FileStream log = Open(logFile);
        using FileStream devNull = new("/dev/null", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

        // A process group leader cannot start a session. It then stays in its group, which is harmless.
        _ = StartSession();
        string?[] outputs = [LinkOf(1), LinkOf(2)];
        string[] callers = [.. outputs.OfType<string>().Where(IsPipe)];
        Redirect(devNull, 0);
        Redirect(log, 1);
        Redirect(log, 2);

        // A reader of the command's output blocks until every write end of the pipe is closed, and this process may
        // have inherited several.
        RedirectCopies(callers, devNull);
    }

    private static FileStream Open(string logFile) =>
        new(logFile, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);

    private static void RotateInUse(string logFile)
    {
        try
        {
            // This also starts a new file after another program has moved or deleted the old one.
            Rotate(logFile);
            if (!File.Exists(logFile) && LinkOf(1) is { } old)
            {
                // The console writes to copies of the standard descriptors.
                using FileStream log = Open(logFile);
                RedirectCopies([old], log);
                Redirect(log, 1);
                Redirect(log, 2);
            }
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException or HostConfigurationException)
        {
            // The old file is used until the next check.
        }

        s_rotation?.Change(s_rotationInterval, Timeout.InfiniteTimeSpan);
    }

    private static void RedirectCopies(IReadOnlyCollection<string> targets, FileStream to)
    {
        foreach (int descriptor in Descriptors())
        {
            if (descriptor > 2 && LinkOf(descriptor) is { } link && targets.Contains(link))
            {
                Redirect(to, descriptor);
            }
        }
    }

    private static IEnumerable<int> Descriptors() => Directory.GetFileSystemEntries("/proc/self/fd")
        .Select(entry => int.Parse(Path.GetFileName(entry), CultureInfo.InvariantCulture));

    private static string? LinkOf(int descriptor) => new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget;

    private static bool IsPipe(string link) => link.StartsWith("pipe:", StringComparison.Ordinal);

    /// <summary>Rotates a large log, keeping one old file.</summary>
    private static void Rotate(string logFile)
    {
        if (new FileInfo(logFile) is { Exists: true, Length: > MaxLogBytes })
        {
            File.Move(logFile, logFile + ".1", overwrite: true);
        }
    }

    private static void Redirect(FileStream to, int descriptor)
    {
        int from = to.SafeFileHandle.DangerousGetHandle().ToInt32();
        if (from != descriptor && Duplicate(from, descriptor, descriptor > 2 ? CloseOnExec : 0) < 0)
        {
            throw new HostConfigurationException(
                $"Cannot detach: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}. Start it without "
                    + "--detach.");
        }
    }

    [LibraryImport("libc", EntryPoint = "setsid", SetLastError = true)]
    private static partial int StartSession();

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "dup3", SetLastError = true)]
    private static partial int Duplicate(int from, int to, int flags);
}
