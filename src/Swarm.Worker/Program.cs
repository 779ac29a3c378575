using System.CommandLine;
using System.Runtime.InteropServices;
using Swarm.Cli.Worker;
using Swarm.Model;

namespace Swarm.Worker;

/// <summary><c>swarm worker start</c> as a program of its own, with the same arguments and exit codes.</summary>
internal static class Program
{
    private const int Usage = 2;
    private const int Unreachable = 3;
    private const int NotAllowed = 77;
    private const int HostUnfit = 78;

    private static async Task<int> Main(string[] args)
    {
        Cli.ChildSignal.Restore();

        // A worker trusts one pinned key, and loading the system's authorities would take most of its start. Setting
        // a variable makes .NET copy the environment, so programs still inherit the values from before.
        Environment.SetEnvironmentVariable("SWARM_WORKER", null);
        _ = SetVariable("SSL_CERT_FILE", "/dev/null", 1);
        _ = SetVariable("SSL_CERT_DIR", "/dev/null", 1);
        StartOptions options = new();
        Command command = options.AddTo(new RootCommand(StartOptions.Description));
        command.SetAction((parsed, _) => RunAsync(options, parsed));
        ParseResult parsed = command.Parse(args);
        return parsed.Errors is [var error, ..] ? Fail($"{error.Message} See 'swarm worker start --help'.", Usage)
            : await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    private static async Task<int> RunAsync(StartOptions options, ParseResult parsed)
    {
        using CancellationTokenSource stop = new();
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnSignal);
        try
        {
            return await StartOptions.RunAsync(
                options.Read(parsed), Console.Error.WriteLine, TimeProvider.System, stop.Token);
        }
        catch (FormatException bad)
        {
            return Fail(bad.Message, Usage);
        }
        catch (SwarmException refused)
        {
            return Fail(refused.Message, refused.Code switch
            {
                ErrorCode.PeerUnreachable => Unreachable,
                ErrorCode.NotAllowed => NotAllowed,
                _ => HostUnfit,
            });
        }

        // A second signal ends it at once.
        void OnSignal(PosixSignalContext signal)
        {
            signal.Cancel = !stop.IsCancellationRequested;
            stop.Cancel();
        }
    }

    private static int Fail(string message, int code)
    {
        Console.Error.WriteLine($"swarm: {message}");
        return code;
    }

    [DllImport("libc", EntryPoint = "setenv")]
    private static extern int SetVariable(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string name,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string value,
        int overwrite);
}
