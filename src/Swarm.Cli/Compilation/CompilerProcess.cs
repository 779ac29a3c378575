using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using Swarm.Agent.Platform;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Compilation;

/// <summary>
/// Has a <see cref="CompilerServer"/> compile a program: the resident one, or else a new child, which takes its place.
/// </summary>
internal static class CompilerProcess
{
    /// <summary>The child's only argument. It reads the sources from its input, and writes the result.</summary>
    internal const string Verb = "compile-campaign";

    // The child outlives this command, so it gets only the variables that the runtime needs, and no secrets.
    private static readonly string[] s_keptPrefixes = ["DOTNET_", "COMPlus_", "CLR_", "LD_", "OPENSSL_"];

    /// <summary>Compiles a program, which is named after the first file.</summary>
    /// <param name="cacheFolder">Where the resident compiler has its socket; null to have none.</param>
    /// <exception cref="HostConfigurationException">The compiler does not start, or crashes.</exception>
    internal static async Task<CompilerOutput> CompileAsync(
        IReadOnlyList<CSharpSource> sources, string? cacheFolder, TimeProvider time,
        CancellationToken cancellationToken) =>
        (cacheFolder is null ? null : await AskResidentAsync(sources, cacheFolder, time, cancellationToken))
        ?? await AskChildAsync(sources, cacheFolder, cancellationToken);

    // Returns null if there is none, or it does not answer.
    private static async Task<CompilerOutput?> AskResidentAsync(
        IReadOnlyList<CSharpSource> sources, string cacheFolder, TimeProvider time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(CompilerServer.RequestTimeout, time);
        await using CancellationTokenRegistration stop = cancellationToken.Register(limit.Cancel);
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(CompilerServer.SocketIn(cacheFolder)), limit.Token);
            if (!SocketPeer.Of(socket).IsSameUser)
            {
                return null;
            }

            await using NetworkStream stream = new(socket);
            await CompilerMessages.SendRequestAsync(stream, sources, cacheFolder, limit.Token);
            return await CompilerMessages.ReadReplyAsync(stream, limit.Token);
        }
        catch (Exception absent) when (
            absent is SocketException or IOException or ArgumentOutOfRangeException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private static async Task<CompilerOutput> AskChildAsync(
        IReadOnlyList<CSharpSource> sources, string? cacheFolder, CancellationToken cancellationToken)
    {
        using Process child = Start();
        await using CancellationTokenRegistration kill = cancellationToken.Register(child.Kill);
        using StreamReader output = child.StandardOutput;
        using StreamReader error = child.StandardError;
        using CancellationTokenSource answered = new();
        Task<string> errors = error.ReadToEndAsync(answered.Token);
        try
        {
            await using Stream input = child.StandardInput.BaseStream;
            await CompilerMessages.SendRequestAsync(input, sources, cacheFolder, cancellationToken);
            return await CompilerMessages.ReadReplyAsync(output.BaseStream, cancellationToken);
        }
        catch (IOException)
        {
            await child.WaitForExitAsync(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            throw child.ExitCode switch
            {
                // Ctrl-C may reach the child first.
                ExitCode.Interrupted => new OperationCanceledException(),
                ExitCode.HostUnfit => new HostConfigurationException(await errors),
                int code => new HostConfigurationException(
                    $"The compiler exited with {code}. {Printable.Of(await errors, 400)}".TrimEnd()),
            };
        }
        finally
        {
            await answered.CancelAsync();
            await ((Task)errors).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static Process Start()
    {
        IReadOnlyList<string> self = SelfExecutable.ManagedPrefix();
        ProcessStartInfo start = new(self[0], [.. self.Skip(1), Verb])
        {
            WorkingDirectory = "/",
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string name in start.Environment.Keys.Where(name => !IsKept(name)).ToArray())
        {
            start.Environment.Remove(name);
        }

        // A kill would leave their sockets behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        FunctionCalls.OptimiseLate(start.Environment);
        try
        {
            return HostProgram.Start(start);
        }
        catch (Win32Exception missing)
        {
            throw new HostConfigurationException(
                $"'{self[0]}' cannot be started: {missing.Message}. Install Swarm again.", missing);
        }
    }

    private static bool IsKept(string name) =>
        s_keptPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
