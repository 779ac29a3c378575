using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;

namespace Swarm.Testbed;

/// <summary>A child process, with its output captured line by line.</summary>
internal sealed class ChildProgram : IAsyncDisposable
{
    private const int MaxLines = 1_000_000;

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _error = new();

    private ChildProgram(Process process) => _process = process;

    internal int ProcessId => _process.Id;

    internal bool HasExited => _process.HasExited;

    /// <summary>Standard output so far.</summary>
    internal IReadOnlyList<string> Output => [.. _output];

    /// <summary>Standard error so far.</summary>
    internal IReadOnlyList<string> Error => [.. _error];

    internal static ChildProgram Start(
        IReadOnlyList<string> command,
        IEnumerable<KeyValuePair<string, string?>> variables,
        string? folder = null,
        string? input = null,
        Action? onExit = null)
    {
        // For a bare name the runtime would prefer a file in the current folder.
        string file = command[0].Contains('/') ? command[0] : SystemTool.Find(command[0])
            ?? throw new Win32Exception($"'{command[0]}' is not on PATH; install it");
        ProcessStartInfo start = new(file, command.Skip(1))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            WorkingDirectory = folder ?? "",
        };
        foreach ((string name, string? value) in variables)
        {
            start.Environment[name] = value;
        }

        Process process = new() { StartInfo = start, EnableRaisingEvents = onExit is not null };
        ChildProgram program = new(process);
        process.Exited += (_, _) => onExit?.Invoke();
        process.OutputDataReceived += (_, line) => Keep(program._output, line.Data);
        process.ErrorDataReceived += (_, line) => Keep(program._error, line.Data);
#pragma warning disable RS0030 // This project cannot reference HostProgram; SystemTool has searched PATH.
        process.Start();
#pragma warning restore RS0030
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return program;
    }

    /// <summary>Waits for the process to exit and returns its output and exit code.</summary>
    /// <exception cref="TimeoutException">The process did not exit in time and was killed.</exception>
    internal async Task<CommandResult> WaitAsync(TimeSpan limit)
    {
        using CancellationTokenSource late = new(limit);
        try
        {
            await _process.WaitForExitAsync(late.Token);
        }
        catch (OperationCanceledException)
        {
            _process.Kill(entireProcessTree: true);
            throw new TimeoutException(
                $"'{string.Join(' ', _process.StartInfo.ArgumentList)}' did not end within {limit.TotalSeconds} s; "
                + $"output:\n{string.Join('\n', _output)}\n{string.Join('\n', _error)}");
        }

        return new CommandResult(_process.ExitCode, string.Join('\n', _output), string.Join('\n', _error));
    }

    /// <summary>Sends SIGKILL and waits for the exit.</summary>
    internal async Task KillAsync()
    {
        Signals.Kill(ProcessId);
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();
    }

    private static void Keep(ConcurrentQueue<string> lines, string? line)
    {
        if (line is not null)
        {
            lines.Enqueue(line);
        }

        if (lines.Count > MaxLines)
        {
            lines.TryDequeue(out _);
        }
    }
}
