using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Hosting;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>Makes the process of a program's activity look like the one that was handed to the swarm.</summary>
internal static class HostedProgram
{
    /// <summary>The input with its <see cref="LaunchRequest"/>.</summary>
    internal const string LaunchFile = ".swarm-launch.json";

    private const int CloseOnExec = 0x80000;

    private static int s_campaigns;
    private static WrittenFiles? s_written;

    /// <summary>Whether this is such a process.</summary>
    internal static bool IsRunning { get; private set; }

    /// <summary>Prepares the process, before anything else of the SDK has run.</summary>
    /// <returns>The program, the path of its source and its arguments.</returns>
    [RequiresUnreferencedCode("It loads the campaign.")]
    internal static (Assembly Program, string Source, string[] Arguments) Enter()
    {
        string work = Environment.CurrentDirectory;
        Environment.SetEnvironmentVariable(LaunchRequest.Variable, Path.Combine(work, LaunchFile));
        LaunchRequest launch = LaunchRequest.OfProcess;
        HostedLaunch hosted = launch.Hosted!;
        (IsRunning, Reconnect.IsSupervised, UserFiles.Root) = (true, true, Path.Combine(work, ProgramFiles.Root));

        // A step may get a file of any of these, and must have the same reference to it at each host.
        Environment.SetEnvironmentVariable("HOME", Create(hosted.Home));
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", Create(hosted.StateHome));
        Environment.SetEnvironmentVariable("TMPDIR", Create("/.tmp"));
        Environment.SetEnvironmentVariable(CampaignFolder.FolderVariable, Create(hosted.Folder));
        Environment.SetEnvironmentVariable(CampaignFreezer.FreshVariable, hosted.IsFresh ? "1" : null);
        Environment.SetEnvironmentVariable(
            CampaignFreezer.IdVariable, Environment.GetEnvironmentVariable("SWARM_CAMPAIGN"));
        Environment.SetEnvironmentVariable(AgentLocator.AgentVariable, FindSocket());
        LocalZone.AdoptForProgram(work);
        CodeContext code = new(loadsFiles: true);
        code.Enter(work);
        Environment.CurrentDirectory = Create(hosted.CurrentFolder);
        s_written = new(
            Environment.GetEnvironmentVariable("SWARM_OUTPUTDIR")!,
            [Create(hosted.CurrentFolder), Create(hosted.Folder)],
            AgentLocator.Default.StateRoot);
        return (
            code.LoadFromAssemblyName(new AssemblyName { Name = hosted.Assembly }),
            UserFiles.InRoot(launch.ProgramFile),
            [.. launch.ProgramArguments]);

        static string Create(string folder) => Directory.CreateDirectory(UserFiles.Root + folder).FullName;
    }

    /// <summary>Counts a campaign that the program opens.</summary>
    /// <exception cref="SwarmException">It is the second.</exception>
    internal static void RequireOnlyCampaign()
    {
        if (Interlocked.Increment(ref s_campaigns) > 1)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                "A program that the swarm runs has one campaign. Add all steps to that, or let a trigger start the "
                + "program anew.");
        }
    }

    /// <summary>Ends such a program in place of a wait for the campaign's end, which follows its own.</summary>
    internal static void ExitIfRunning()
    {
        if (IsRunning)
        {
            Console.Error.WriteLine("The program ends here, because it would wait for the end of its own campaign.");
            Environment.Exit(ExitCode.Done);
        }
    }

    /// <summary>Makes results of the files that such a program has written, once its last steps have them.</summary>
    internal static void CollectFiles() => s_written?.Collect();

    // The path of a socket can have only 107 bytes.
    private static string FindSocket()
    {
        string path = Environment.GetEnvironmentVariable(ProgramActivity.SocketVariable)!;
        return Open(Encoding.UTF8.GetBytes($"{Path.GetDirectoryName(path)}\0"), CloseOnExec) is >= 0 and int folder
            ? $"/proc/self/fd/{folder}/{Path.GetFileName(path)}" : path;
    }

    [DllImport("libc", EntryPoint = "open")]
    private static extern int Open(byte[] path, int flags);
}
