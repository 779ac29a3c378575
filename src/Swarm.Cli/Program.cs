using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Swarm.Agent.Execution.Keeping;
using Swarm.Cli.Agent;
using Swarm.Cli.Compilation;
using Swarm.Cli.Mcp.Processes;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Function;
using Swarm.Sdk.Functions.Hosting;

namespace Swarm.Cli;

/// <summary>The entry point, which runs a command, a keeper, the compiler, a campaign or its functions.</summary>
internal static class Program
{
    // It is not asynchronous, because a task would catch a campaign's unhandled exception.
    [StackTraceHidden]
    private static int Main(string[] args) =>
        ManagedRuntime.IsPresent && IsCampaign(args) ? ProgramHost.Run(args[0], args[1], args[2], args[3..])
        : ManagedRuntime.IsPresent && args is [CompilerProcess.Verb] ? CompilerServer.Run(TimeProvider.System)
        : ManagedRuntime.IsPresent && IsHostedCampaign(args) ? ProgramHost.RunInSwarm()
        : ManagedRuntime.IsPresent && args is [FunctionCalls.Verb, .. var call] ? CallFunction(call)
#pragma warning disable VSTHRD002 // The main thread has nothing else to do.
        : (IsKeeper(args) ? KeepAsync(args) : RunCommandAsync(args)).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    /// <summary>Runs the command line of this process.</summary>
    internal static async Task<int> RunCommandAsync(string[] args)
    {
        // This must precede any console I/O, which makes .NET capture the terminal and the signal handlers.
        ChildSignal.Restore();
        Worker.NativeWorker.ReplaceThisProcess(args);
        Daemonizer.DetachIfRequested();
        CommandSession.StartIfRequested();
        using StartupProfile? profile = ManagedRuntime.IsPresent ? StartupProfile.Start(args) : null;
        using CommandHost host = new(
            Terminal.OfProcess(Environment.GetEnvironmentVariable), Environment.GetEnvironmentVariable);
        try
        {
            return await host.RunAsync(args);
        }
        catch (Exception failure) when (!host.WantsTraces)
        {
            return FailureReporter.Report(failure, host.Terminal);
        }
    }

    internal static bool IsKeeper(string[] args) => args is [KeeperProcess.Verb, ..];

    // Within Main, the native compiler would not see that the guard excludes this pattern's branch.
    private static bool IsCampaign(string[] args) => args is [ProgramHost.Verb or ProgramHost.OneStreamVerb, _, _, ..];

    private static bool IsHostedCampaign(string[] args) => args is [FunctionCalls.Verb, ProgramActivity.Flag];

    [RequiresUnreferencedCode("It loads the campaign.")]
    private static int CallFunction(string[] args) => Environment.GetEnvironmentVariable(FunctionPlugin.MethodVariable)
        is not null ? StartupHook.Call(args) : CallServer.Run(args);

    // A method of its own, so that other commands do not load the agent's assembly.
    [MethodImpl(MethodImplOptions.NoInlining)]
    internal static Task<int> KeepAsync(string[] args) => KeeperProcess.RunAsync(args);
}
