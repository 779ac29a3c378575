using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Swarm.Cli.Local;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Steering;

namespace Swarm.Cli.Compilation;

/// <summary>
/// Runs a compiled program in place of a command, so that it gets the runtime and the precompiled code of <c>swarm</c>.
/// </summary>
internal static partial class ProgramHost
{
    /// <summary>The first argument; the assembly, its source file and the program's arguments follow.</summary>
    internal const string Verb = "run-compiled";

    /// <summary>
    /// Like <see cref="Verb"/>, but standard error goes to standard output. A reader of two pipes could not tell the
    /// order of their lines.
    /// </summary>
    internal const string OneStreamVerb = "run-compiled-one-stream";

    private const int StandardOutput = 1;
    private const int StandardError = 2;

    // A timer stops when it is collected.
    private static ITimer? s_commandCheck;

    /// <summary>Calls the entry point and returns the exit code. Exceptions stay unhandled.</summary>
    [StackTraceHidden]
    internal static int Run(string verb, string assembly, string source, string[] arguments)
    {
        if (verb == OneStreamVerb)
        {
            // If this fails, the command still reads both pipes.
            _ = Duplicate(StandardOutput, StandardError, flags: 0);
        }

        EndWithCommand();
        bool plans = Environment.GetEnvironmentVariable(CampaignNotice.ModeVariable) == CampaignNotice.PlanMode;
        StartupProfile.StartUntilExit(plans ? "program-plan" : "program-run");

        // In a context of its own, the program may have the name of an installed assembly. It is loaded from memory,
        // so that the cache can be deleted while it runs.
        byte[] image = File.ReadAllBytes(assembly);
        Assembly program = new AssemblyLoadContext("campaign").LoadFromStream(new MemoryStream(image));
        CodeBundle.Hosted = (program, image);
        return WaitUntilReleased() ? CallMain(program, source, arguments) : ExitCode.Interrupted;
    }

    /// <summary>The file that a command locks to hold its program back until the launch request is written.</summary>
    internal static string HoldOf(string request) => request + ".lock";

    /// <summary>Calls the entry point of the program of the activity that this process is.</summary>
    [StackTraceHidden]
    internal static int RunInSwarm()
    {
        (Assembly program, string source, string[] arguments) = HostedProgram.Enter();
        return CallMain(program, source, arguments);
    }

    [StackTraceHidden]
    private static int CallMain(Assembly program, string source, string[] arguments)
    {
        AppContext.SetData("EntryPointFilePath", source);
        AppContext.SetData("EntryPointFileDirectoryPath", Path.GetDirectoryName(source));
        Assembly.SetEntryAssembly(program);

        // Unlike Invoke, a delegate adds no frames to a stack trace.
        MethodInfo main = program.EntryPoint!;
        bool takesArguments = main.GetParameters().Length > 0;
        if (main.ReturnType == typeof(int))
        {
            Environment.ExitCode = takesArguments
                ? main.CreateDelegate<Func<string[], int>>()(arguments) : main.CreateDelegate<Func<int>>()();
        }
        else if (takesArguments)
        {
            main.CreateDelegate<Action<string[]>>()(arguments);
        }
        else
        {
            main.CreateDelegate<Action>()();
        }

        ProgramExit.AwaitWork();
        return Environment.ExitCode;
    }

    // Meanwhile a second core prepares the methods of the start-up profile. False if the command has ended instead.
    private static bool WaitUntilReleased()
    {
        if (Environment.GetEnvironmentVariable(LaunchRequest.Variable) is not { } request)
        {
            return true;
        }

        if (File.Exists(HoldOf(request)))
        {
            FileLock.WaitForRelease(HoldOf(request));
        }

        return File.Exists(request);
    }

    // Otherwise a program whose command was killed would go on adding steps, unseen.
    private static void EndWithCommand()
    {
        (int command, TimeSpan interval) = (ParentId(), TimeSpan.FromSeconds(1));
        s_commandCheck ??= TimeProvider.System.CreateTimer(_ => Check(), null, interval, interval);

        void Check()
        {
            if (ParentId() != command)
            {
                using Process self = Process.GetCurrentProcess();
                self.Kill();
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int ParentId();

    [LibraryImport("libc", EntryPoint = "dup3")]
    private static partial int Duplicate(int from, int to, int flags);
}
