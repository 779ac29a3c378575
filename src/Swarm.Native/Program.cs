using Swarm.Cli;
using Swarm.Cli.Output;

namespace Swarm.Native;

/// <summary>The entry point of the native <c>swarm</c>, which hands what it lacks over to the one on .NET.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        ChildSignal.Restore();
        return Cli.Program.IsKeeper(args) ? await Cli.Program.KeepAsync(args)
            : CommandHost.HasCommandFor(args) ? await Cli.Program.RunCommandAsync(args)
            : FailureReporter.Report(Handover.ToManaged(), Terminal.OfProcess(Environment.GetEnvironmentVariable));
    }
}
