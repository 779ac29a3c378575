using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Mcp.Processes;
using Swarm.Cli.Output;

// This must precede any console I/O, which makes .NET capture the terminal and the signal handlers.
ChildSignal.Restore();
Daemonizer.DetachIfRequested();
CommandSession.StartIfRequested();
using StartupProfile? profile = StartupProfile.Start(args);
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
