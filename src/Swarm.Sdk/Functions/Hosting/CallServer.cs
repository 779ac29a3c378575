using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// The process that runs functions. It runs the call that its variables describe, or as a warm host one for each
/// request. Any failure ends it.
/// </summary>
internal static class CallServer
{
    private const int DuplicateAndCloseOnExec = 1030;
    private const short PeerClosed = 0x2000;

    /// <summary>Runs the process, and ends it whichever threads a function has left.</summary>
    internal static int Run(string[] args)
    {
        Graph.NestedSteps.IsFunctionHost = true;
        bool isWarm = args is [FunctionCalls.Serve];
        CodeContext code = new(loadsFiles: !isWarm);
        Environment.Exit(isWarm ? Serve(code) : RunOnce(code));
        throw new UnreachableException();
    }

    private static int RunOnce(CodeContext code)
    {
        if (Environment.GetEnvironmentVariable(FunctionCalls.DebuggerVariable) == "1")
        {
            Console.Error.WriteLine($"Waiting for a debugger to attach to process {Environment.ProcessId} …");
            SpinWait.SpinUntil(() => Debugger.IsAttached);
        }

        int exitCode = CallRun.Run(code, null, null, out object? service);
        if (service is not null && !OperatingSystem.IsWindows())
        {
            new ServiceServer(code, service).Run();
        }

        return exitCode;
    }

    private static int Serve(CodeContext code)
    {
        using FileStream link = TakeStandardInput();
        using BinaryReader requests = new(link);
        int descriptor = (int)link.SafeFileHandle.DangerousGetHandle();
        new Thread(() => EndWith(descriptor)) { IsBackground = true }.Start();
        using FileStream answers =
            new(new SafeFileHandle(link.SafeFileHandle.DangerousGetHandle(), false), FileAccess.Write, 0);
        BackgroundWork background = new();
        long keptBytes = 0;
        while (true)
        {
            string[] request = Read(requests);
            string[][] variables = [.. request.Skip(1).Select(variable => variable.Split('=', 2))];
            Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], variable[1]));
            Environment.CurrentDirectory = request[0];

            // What goes on running would write into the folder of the next call.
            using AnswerStream? value =
                Environment.GetEnvironmentVariable(FunctionCalls.AnswerVariable) is null ? null : new();
            int exitCode = CallRun.Run(code, value);
            if (exitCode != 0 || !background.HasEnded())
            {
                value?.Spill();
                Environment.Exit(exitCode);
            }

            Environment.CurrentDirectory = "/";
            Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], null));
            keptBytes = FreeGarbage(keptBytes);
            answers.Write(value?.Answer ?? [0]);
        }
    }

    // A collection takes time in proportion to what stays, such as a model, so it waits for a growth by half.
    private static long FreeGarbage(long keptBytes)
    {
        if (Environment.WorkingSet <= Math.Max(FunctionCalls.SmallHostBytes, keptBytes * 3 / 2))
        {
            return keptBytes;
        }

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        return Environment.WorkingSet;
    }

    private static string[] Read(BinaryReader requests)
    {
        try
        {
            return Encoding.UTF8.GetString(requests.ReadBytes(requests.ReadInt32())).Split('\0');
        }
        catch (IOException)
        {
            Process.GetCurrentProcess().Kill();
            throw;
        }
    }

    // The host never outlives the process that started it, also during a call. A request does not wake this thread.
    private static void EndWith(int link)
    {
        PollRequest request = new(link, PeerClosed, 0);
        while (Poll(ref request, 1, -1) <= 0)
        {
            // A signal has interrupted it.
        }

        Process.GetCurrentProcess().Kill();
    }

    // Functions and the programs that they start read an empty input, as in a process of their own.
    private static FileStream TakeStandardInput()
    {
        SafeFileHandle link = new(Control(0, DuplicateAndCloseOnExec, 3), ownsHandle: true);
        using SafeFileHandle nothing = File.OpenHandle("/dev/null");
        _ = Duplicate((int)nothing.DangerousGetHandle(), 0);
        return new FileStream(link, FileAccess.Read);
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, nint argument);

    [DllImport("libc", EntryPoint = "dup2")]
    private static extern int Duplicate(int from, int to);

    [DllImport("libc", EntryPoint = "poll")]
    private static extern int Poll(ref PollRequest request, nuint count, int timeoutMillis);

    private readonly record struct PollRequest(int Descriptor, short Events, short Happened);
}
