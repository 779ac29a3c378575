using System.ComponentModel;
using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Compilation;

/// <summary>Runs <see cref="BuiltInCompiler"/> for the native program, in a child on .NET.</summary>
/// <remarks>Both ends are of one build. They use no JSON, whose code the child would have to compile first.</remarks>
internal static class CompilerProcess
{
    /// <summary>The child's only argument. It reads the sources from its input, and writes the result.</summary>
    internal const string Verb = "compile-campaign";

    /// <summary>Compiles a program, which is named after the first file.</summary>
    /// <exception cref="HostConfigurationException">The compiler does not start, or crashes.</exception>
    internal static async Task<CompilerOutput> CompileAsync(
        IReadOnlyList<CSharpSource> sources, CancellationToken cancellationToken)
    {
        using Process child = Start();
        await using CancellationTokenRegistration kill = cancellationToken.Register(child.Kill);
        using MemoryStream reply = new();
        Task<string> errors = child.StandardError.ReadToEndAsync(cancellationToken);
        Send(sources, child.StandardInput.BaseStream);
        await Task.WhenAll(errors, child.StandardOutput.BaseStream.CopyToAsync(reply, cancellationToken));
        await child.WaitForExitAsync(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return child.ExitCode switch
        {
            ExitCode.Done => Receive(reply.ToArray()),

            // Ctrl-C may reach the child first.
            ExitCode.Interrupted => throw new OperationCanceledException(),
            ExitCode.HostUnfit => throw new HostConfigurationException(await errors),
            int code => throw new HostConfigurationException(
                $"The compiler exited with {code}. {Printable.Of(await errors, 400)}".TrimEnd()),
        };
    }

    /// <summary>Does the child's work, and returns its exit code.</summary>
    internal static int Serve()
    {
        using StartupProfile? profile = StartupProfile.Start(Verb);
        using BinaryReader request = new(Console.OpenStandardInput());
        CSharpSource[] sources = new CSharpSource[request.ReadInt32()];
        for (int i = 0; i < sources.Length; i++)
        {
            sources[i] = new CSharpSource(request.ReadString(), request.ReadBytes(request.ReadInt32()));
        }

        try
        {
            Reply(BuiltInCompiler.CompileProgram(sources, CancellationToken.None));
            return ExitCode.Done;
        }
        catch (HostConfigurationException incomplete)
        {
            Console.Error.Write(incomplete.Message);
            return ExitCode.HostUnfit;
        }
    }

    private static Process Start()
    {
        IReadOnlyList<string> self = SelfExecutable.ManagedPrefix();
        try
        {
            return HostProgram.Start(new ProcessStartInfo(self[0], [.. self.Skip(1), Verb])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,

                // A kill would leave their sockets behind.
                Environment = { ["DOTNET_EnableDiagnostics"] = "0" },
            });
        }
        catch (Win32Exception missing)
        {
            throw new HostConfigurationException(
                $"'{self[0]}' cannot be started: {missing.Message}. Install Swarm again.", missing);
        }
    }

    private static void Send(IReadOnlyList<CSharpSource> sources, Stream input)
    {
        try
        {
            using BinaryWriter request = new(input);
            request.Write(sources.Count);
            foreach (CSharpSource source in sources)
            {
                request.Write(source.Path);
                request.Write(source.Content.Length);
                request.Write(source.Content);
            }
        }
        catch (IOException)
        {
            // The child has ended, and its exit code says why.
        }
    }

    private static void Reply(CompilerOutput output)
    {
        using BinaryWriter reply = new(Console.OpenStandardOutput());
        reply.Write(output.Image?.Length ?? 0);
        reply.Write(output.Image ?? []);
        reply.Write(output.SdkReason ?? "");
        reply.Write(output.Messages.Count);
        foreach (string message in output.Messages)
        {
            reply.Write(message);
        }
    }

    private static CompilerOutput Receive(byte[] bytes)
    {
        using BinaryReader reply = new(new MemoryStream(bytes));
        byte[] image = reply.ReadBytes(reply.ReadInt32());
        string reason = reply.ReadString();
        string[] messages = [.. Enumerable.Range(0, reply.ReadInt32()).Select(_ => reply.ReadString())];
        return new CompilerOutput(image.Length > 0 ? image : null, messages, reason.Length > 0 ? reason : null);
    }
}
