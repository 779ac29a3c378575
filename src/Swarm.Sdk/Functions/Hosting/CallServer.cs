using System.Collections.Concurrent;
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

    /// <summary>Runs the process, and ends it whichever threads a function has left.</summary>
    internal static int Run(string[] args)
    {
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

        return CallRun.Run(code);
    }

    private static int Serve(CodeContext code)
    {
        using FileStream link = TakeStandardInput();
        using BlockingCollection<string[]> requests = new BlockingCollection<string[]>(1);
        new Thread(() => Read(link, requests.Add)) { IsBackground = true }.Start();
        using FileStream answers =
            new(new SafeFileHandle(link.SafeFileHandle.DangerousGetHandle(), false), FileAccess.Write, 0);
        BackgroundWork background = new();
        long keptBytes = 0;
        while (true)
        {
            string[] request = requests.Take();
            string[][] variables = [.. request.Skip(1).Select(variable => variable.Split('=', 2))];
            Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], variable[1]));
            Environment.CurrentDirectory = request[0];

            // What goes on running would write into the folder of the next call.
            int exitCode = CallRun.Run(code);
            if (exitCode != 0 || !background.HasEnded())
            {
                Environment.Exit(exitCode);
            }

            Environment.CurrentDirectory = "/";
            Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable[0], null));
            keptBytes = FreeGarbage(keptBytes);
            answers.WriteByte(0);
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

    // It goes on reading during a call, so that the host never outlives the process that started it.
    private static void Read(Stream link, Action<string[]> add)
    {
        try
        {
            using BinaryReader reader = new(link);
            while (true)
            {
                add(Encoding.UTF8.GetString(reader.ReadBytes(reader.ReadInt32())).Split('\0'));
            }
        }
        catch (IOException)
        {
            Process.GetCurrentProcess().Kill();
        }
    }

    // Functions and the programs that they start read an empty input, as in a process of their own.
    private static FileStream TakeStandardInput()
    {
        SafeFileHandle link = new(Control(0, DuplicateAndCloseOnExec, 3), ownsHandle: true);
        using SafeFileHandle nothing = File.OpenHandle("/dev/null");
        _ = Duplicate((int)nothing.DangerousGetHandle(), 0);
        return new FileStream(link, FileAccess.Read, 0);
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, nint argument);

    [DllImport("libc", EntryPoint = "dup2")]
    private static extern int Duplicate(int from, int to);
}
