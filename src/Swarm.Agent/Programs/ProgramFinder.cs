using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Programs;

/// <summary>Resolves program names on PATH, and explains why a program could not start.</summary>
internal static class ProgramFinder
{
    private const string UsualPath = "/usr/local/bin:/usr/bin:/bin";

    /// <summary>The file to execute, or null when no folder on the program's own PATH has it.</summary>
    internal static string? Find(ProcessSpec process)
    {
        if (process.FileName.Contains('/'))
        {
            return Path.GetFullPath(process.FileName, process.WorkingDirectory);
        }

        foreach (string folder in PathOf(process).Split(':'))
        {
            string candidate = Path.Combine(process.WorkingDirectory, folder, process.FileName);
            if (Libc.Access(candidate, Libc.ExecuteAccess) == 0 && !Directory.Exists(candidate))
            {
                return candidate;
            }
        }

        return null;
    }

    /// <summary>
    /// The path of a tool that the agent relies on. It uses the agent's PATH, because an activity's is untrusted.
    /// </summary>
    internal static string FindOwn(string name, ExecutionOptions options) => Find(new ProcessSpec
    {
        FileName = name,
        WorkingDirectory = "/",
        Environment = RunEnvironment.Read(options, []),
    }) ?? Path.Combine("/usr/bin", name);

    /// <summary>The error for a program that is not on PATH.</summary>
    internal static (StatusCause Cause, string Text) NotFound(ProcessSpec process) =>
        process.FileName.Length == 0
            ? (StatusCause.None, "the program's name is empty; write a name or a path")
            : File.Exists(Path.Combine(process.WorkingDirectory, process.FileName))
            ? ScriptHints.NotOnPath(process.FileName)
            : (StatusCause.MissingProgram,
                $"'{Show(process.FileName)}' is not on PATH ({Printable.Of(PathOf(process), 200)}); install it on this "
                + "host, or write its path");

    /// <summary>The error for a failed spawn.</summary>
    internal static (StatusCause Cause, string Text) Explain(
        int error, string path, ProcessSpec process) => error switch
        {
            Libc.NoEntry => ExplainMissing(path, process),
            Libc.AccessDenied when Directory.Exists(path) =>
                (StatusCause.NotExecutable, $"'{Show(process.FileName)}' is a folder; name a program"),
            Libc.AccessDenied when FileCalls.Stat(path, follow: true) is { IsExecutable: false } =>
                ScriptHints.NotExecutable(process.FileName),
            Libc.AccessDenied => (StatusCause.NotExecutable,
                $"'{Show(process.FileName)}' is not executable for the agent's user; check its mode, and that its file "
                + "system is not mounted noexec"),
            Libc.NoExec => (StatusCause.WrongArchitecture,
                $"'{Show(process.FileName)}' is not an executable for this machine; a script must begin with a line "
                + "such as #!/bin/sh"),
            Libc.TooBig => (StatusCause.None,
                $"its arguments and environment have {SizeOf(process)} bytes, more than this system allows; "
                + "put them in a file and .Reads(...) that"),
            Libc.TryAgain or Libc.NoMemory => (StatusCause.None,
                $"this machine cannot start more processes (errno {error}); raise 'ulimit -u' or the memory limit"),
            _ => (StatusCause.None, $"'{Show(process.FileName)}' cannot be started: "
                + System.Runtime.InteropServices.Marshal.GetPInvokeErrorMessage(error) + $" (errno {error})"),
        };

    private static (StatusCause Cause, string Text) ExplainMissing(string path, ProcessSpec process)
    {
        string name = Show(process.FileName);
        if (!Directory.Exists(process.WorkingDirectory))
        {
            return (StatusCause.None, $"the working directory '{Show(process.WorkingDirectory)}' does not exist");
        }

        if (!File.Exists(path))
        {
            return (StatusCause.MissingProgram,
                $"'{name}' does not exist; .Reads(...) it, or write a path this agent has");
        }

        return InterpreterOf(path) switch
        {
            null => (StatusCause.MissingLibrary,
                $"'{name}' needs a loader that does not exist here; build it for this machine"),
            [.., '\r'] => ScriptHints.Crlf(process.FileName),
            var interpreter => (StatusCause.MissingProgram,
                $"'{name}' names in its #! line the interpreter '{Show(interpreter)}', which does not exist here; "
                + "fix that line or install it on this host"),
        };
    }

    private static string? InterpreterOf(string path)
    {
        Span<byte> head = stackalloc byte[256];
        try
        {
            using FileStream file = File.OpenRead(path);
            string line = System.Text.Encoding.UTF8.GetString(head[..file.Read(head)]).Split('\n')[0];
            return line.StartsWith("#!", StringComparison.Ordinal) ? line[2..].Trim(' ').Split(' ')[0] : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string PathOf(ProcessSpec process) =>
        process.Environment.TryGetValue("PATH", out string? path) && path.Length > 0 ? path : UsualPath;

    private static long SizeOf(ProcessSpec process) =>
        process.Arguments.Sum(argument => (long)System.Text.Encoding.UTF8.GetByteCount(argument) + 1)
        + process.Environment.Sum(pair => (long)System.Text.Encoding.UTF8.GetByteCount(pair.Key + pair.Value) + 2);

    private static string Show(string text) => Printable.Of(text);
}
