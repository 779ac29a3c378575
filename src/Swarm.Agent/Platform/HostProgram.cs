using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Agent.Platform;

/// <summary>
/// Starts a tool of the host. <c>Process.Start</c> looks for a bare name in the current folder before
/// <c>PATH</c>, and would run whatever file of that name a data set or another user has left there.
/// </summary>
public static class HostProgram
{
    private const int NoSuchFile = 2;
    private const string DefaultPath = "/usr/bin:/bin";

    private static readonly Lock s_gate = new();
    private static readonly List<(int Pid, long Start)> s_started = [];

    /// <summary>Starts a program that is named by a path, or is beside this one or on <c>PATH</c>.</summary>
    /// <exception cref="Win32Exception">There is no such program, or it cannot be run.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        Process process = new() { StartInfo = start };
        Start(process);
        return process;
    }

    /// <summary>Starts such a program in a process object that the caller has prepared.</summary>
    /// <exception cref="Win32Exception">There is no such program, or it cannot be run.</exception>
    public static void Start(Process process)
    {
        process.StartInfo.FileName = Locate(process.StartInfo.FileName);
        lock (s_gate)
        {
            s_started.RemoveAll(one => !Directory.Exists($"/proc/{one.Pid}"));
#pragma warning disable RS0030 // The name is a path now.
            process.Start();
#pragma warning restore RS0030
            s_started.Add((process.Id, ProcessStat.Read(process.Id)?.Start ?? 0));
        }
    }

    /// <summary>Runs such a program to its end. A cancellation kills it, with all that it has started.</summary>
    /// <exception cref="Win32Exception">There is no such program, or it cannot be run.</exception>
    /// <exception cref="TimeoutException">It has not ended within the limit.</exception>
    public static async Task<ProcessTextOutput> RunAsync(
        ProcessStartInfo start, TimeSpan limit, CancellationToken cancellationToken)
    {
        // Process.RunAndCaptureTextAsync would hide the child from HasStarted.
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using Process process = Start(start);
        try
        {
            (string output, string error) =
                await process.ReadAllTextAsync(cancellationToken).WaitAsync(limit, cancellationToken);
            ProcessExitStatus exit =
                await process.WaitForExitStatusAsync(cancellationToken).WaitAsync(limit, cancellationToken);
            return new ProcessTextOutput(exit, output, error, process.Id);
        }
        catch (Exception stopped) when (stopped is OperationCanceledException or TimeoutException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>Whether a child was started here. The runtime aborts if anything else reaps such a one.</summary>
    internal static bool HasStarted(int pid, long start)
    {
        lock (s_gate)
        {
            return s_started.Contains((pid, start));
        }
    }

    /// <summary>The folders of a <c>PATH</c>, without the empty and relative ones.</summary>
    internal static string[] FoldersOf(string path) => [.. path.Split(':').Where(Path.IsPathRooted)];

    /// <summary>The path of such a program.</summary>
    /// <exception cref="Win32Exception">There is no such program.</exception>
    private static string Locate(string program)
    {
        if (program.Contains('/'))
        {
            return program;
        }

        string path = Environment.GetEnvironmentVariable("PATH") ?? DefaultPath;
        return FoldersOf($"{Path.GetDirectoryName(Environment.ProcessPath)}:{path}")
            .Select(folder => Path.GetFullPath(Path.Combine(folder, program)))
            .FirstOrDefault(file => File.Exists(file) && Libc.Access(file, Libc.ExecuteAccess) == 0)
            ?? throw new Win32Exception(NoSuchFile);
    }
}
