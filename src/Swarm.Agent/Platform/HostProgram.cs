using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Agent.Platform;

/// <summary>
/// Starts a tool of the host. <see cref="Process.Start()"/> looks for a bare name in the current folder before
/// <c>PATH</c>, and would run whatever file of that name a data set or another user has left there.
/// </summary>
public static class HostProgram
{
    private const int NoSuchFile = 2;
    private const string DefaultPath = "/usr/bin:/bin";

    /// <summary>Starts a program that is named by a path, or is beside this one or on <c>PATH</c>.</summary>
    /// <exception cref="Win32Exception">There is no such program, or it cannot be run.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        start.FileName = Locate(start.FileName);
        return Process.Start(start)!;
    }

    /// <summary>The path of such a program.</summary>
    /// <exception cref="Win32Exception">There is no such program.</exception>
    public static string Locate(string program)
    {
        if (program.Contains('/'))
        {
            return program;
        }

        string path = Environment.GetEnvironmentVariable("PATH") ?? DefaultPath;
        return $"{Path.GetDirectoryName(Environment.ProcessPath)}:{path}"
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.GetFullPath(Path.Combine(folder, program)))
            .FirstOrDefault(file => File.Exists(file) && Libc.Access(file, Libc.ExecuteAccess) == 0)
            ?? throw new Win32Exception(NoSuchFile);
    }
}
