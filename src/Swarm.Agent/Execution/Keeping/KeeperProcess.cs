using System.Collections;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>Starts a keeper, and is its entry point. Its standard output is its listening socket.</summary>
public static class KeeperProcess
{
    /// <summary>The first argument of a keeper.</summary>
    public const string Verb = "__keeper";

    private const int Listener = 1;
    private const int BadUsage = 2;

    /// <summary>Runs a keeper. Call it on the main thread, whose children must all be orphans.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args is not [Verb, var version, var socket, var log, var output, var grace, var memory, var pin, var job]
            || Number(version) != KeeperCodec.Version)
        {
            return BadUsage;
        }

        ExecutionOptions options = new()
        {
            MaxLogBytes = Number(log),
            MaxOutputBytes = Number(output),
            KillGrace = new TimeSpan(Number(grace)),
            MemoryLimits = (MemoryLimits)Number(memory),
            PinCores = bool.Parse(pin),
        };
        using PidRegistry records = new(KeeperFiles.RecordsOf(socket));
        records.Clear();
        TimeProvider time = TimeProvider.System;
        using ProcessRunner runner = new(options, records, time)
        {
            Skew = new SignalSkew(bool.Parse(job), time),
            ContinuesInline = true,
        };
        using UnixSocket listener = new(Listener);
        KeeperServer server = new(runner, listener, socket);
        using PosixSignalRegistration terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            server.OnTerminated();
        });
        await server.ServeAsync();
        FileCalls.TryDelete(socket);
        FileCalls.TryDelete(KeeperFiles.RecordsOf(socket));
        return 0;
    }

    /// <summary>Starts a keeper with the limits of a runner, and returns its process id.</summary>
    /// <param name="command">The words that start <c>swarm</c>.</param>
    /// <exception cref="IOException">It cannot be started.</exception>
    internal static int Start(IReadOnlyList<string> command, string socket, ProcessRunner runner)
    {
        Dictionary<string, string> variables = new(StringComparer.Ordinal);
        foreach (DictionaryEntry pair in Environment.GetEnvironmentVariables())
        {
            variables[(string)pair.Key] = (string)pair.Value!;
        }

        // No diagnostic threads and files, and 4 MiB of garbage where an agent allows 32.
        variables["DOTNET_EnableDiagnostics"] = "0";
        variables["DOTNET_GCgen0MaxBudget"] = "400000";
        ExecutionOptions options = runner.Options;
        ProcessSpec keeper = new()
        {
            FileName = command[0],
            Arguments =
            [
                .. command.Skip(1), Verb, $"{KeeperCodec.Version}", socket, $"{options.MaxLogBytes}",
                $"{options.MaxOutputBytes}", $"{options.KillGrace.Ticks}", $"{(int)options.MemoryLimits}",
                $"{options.PinCores}", $"{runner.Skew is { IsPreemptible: true }}",
            ],
            WorkingDirectory = "/",
            Environment = variables,
        };
        string folder = Path.GetDirectoryName(socket)!;
        DurableFile.CreateFolder(folder);

        // Whoever reaches the socket can run programs and read secrets.
        FileCalls.SetMode(folder, FileStat.PrivateFolder);
        using SafeFileHandle errors = File.OpenHandle(
            Path.Combine(folder, "errors.log"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        using UnixSocket listener = UnixSocket.Listen(socket);
        using Spawner spawner = new();
        SpawnDescriptors ends =
            new(listener.Descriptor, (int)errors.DangerousGetHandle(), SpawnDescriptors.InheritCgroup);
        return spawner.Start(command[0], keeper, ends, out int pid) is not 0 and int refused
            ? throw new IOException($"'{command[0]}': {Marshal.GetPInvokeErrorMessage(refused)}") : pid;
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
