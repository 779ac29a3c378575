using System.CommandLine;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Programs;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk;

namespace Swarm.Cli.Local;

/// <summary>
/// The process of the local agent, which <see cref="LocalLease"/> starts. It stops by itself when no command uses it
/// and every campaign has ended.
/// </summary>
internal static class ServeCommand
{
    /// <summary>The hidden verb.</summary>
    internal const string Name = "serve-local";

    /// <summary>The exit code when another process is the local agent already (EX_TEMPFAIL).</summary>
    internal const int AlreadyRunning = 75;

    private const string BrokerByUrl = ", or name a running broker with pool.url";

    private static readonly TimeSpan s_idleCheck = TimeSpan.FromSeconds(1);

    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command(Name, "Run the agent behind --local; other commands start it") { Hidden = true },
        _ => 0,
        (_, context, cancellationToken) => RunAsync(context, cancellationToken));

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        LocalFolder folder = LocalFolder.Of(context.Locator, Environment.MachineName);
        AgentSettings SettingsWith(string socket) =>
            LocalSettings.Read(folder, socket, LocalSettings.FileOf(context.Variable), ResolvedAgentConfig.Variables());

        // A handover would release the lock, so it comes first.
        if (!ManagedRuntime.IsPresent)
        {
            Handover.IfNeededBy(AgentHost.OptionsOf(SettingsWith("").Configuration), cancellationToken);
        }

        folder.Prepare();
        using FileLock? own = FileLock.TryExclusive(Path.Combine(folder.Path, "agent.lock"));
        if (own is null)
        {
            return AlreadyRunning;
        }

        PidFile.OfThisProcess.Write(folder.Path);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<FileLock?> idle = StopWhenIdleAsync(folder, stop, context);
        try
        {
            await OrphanedBroker.EndAsync(folder.Path, context.Time, stop.Token);
            folder.ForgetBrokerPort();
            AgentSettings settings = SettingsWith(folder.ChooseSocket());
            AgentOptions options = AgentHost.OptionsOf(settings.Configuration);
            using AgentLeases leases = await AgentLeases.AcquireAsync(options, context, stop.Token);
            CampaignPaths.Enable(folder.Path);
            LocalVariables.Write(folder, options.Execution.PassEnvironment, context.Variable);
            await AgentHost.RunAsync(settings.Configuration, context.Terminal, program: null, stop.Token);
        }
        catch (SwarmException refused) when (refused.Code is ErrorCode.BrokerUnavailable)
        {
            throw new HostConfigurationException(
                refused.Message.Replace(BrokerByUrl, "", StringComparison.Ordinal), refused);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // It was stopped while it was starting.
        }
        finally
        {
            await stop.CancelAsync();
            using FileLock? transition = await idle;
            await OrphanedBroker.EndAsync(folder.Path, context.Time, CancellationToken.None);
            folder.ForgetSocket();
            PidFile.Remove(folder.Path);
        }

        return ExitCode.Done;
    }

    // Returns the transition lock under which it decided to stop: no command may join from then on.
    private static async Task<FileLock?> StopWhenIdleAsync(
        LocalFolder folder, CancellationTokenSource stop, CommandContext context)
    {
        long lastReady = context.Time.GetTimestamp();
        FileLock? transition = null;
        try
        {
            while (true)
            {
                await Task.Delay(s_idleCheck, context.Time, stop.Token);
                transition = FileLock.TryExclusive(folder.TransitionLock);
                if (transition is null || LocalAgentUsage.HasUsers(folder))
                {
                    lastReady = context.Time.GetTimestamp();
                }
                else if (await LocalAgentUsage.UnfinishedAsync(folder, stop.Token) is { } unfinished)
                {
                    lastReady = context.Time.GetTimestamp();
                    if (unfinished.Count == 0)
                    {
                        new CampaignPaths(folder.Path).Clear();
                        context.Terminal.WriteMessage(
                            "No command uses the local agent and nothing is left to run; stopping.");
                        break;
                    }
                }
                else if (context.Time.GetElapsedTime(lastReady) > LocalLease.StartTimeout)
                {
                    context.Terminal.WriteMessage("No command uses the local agent and it is not ready; stopping.");
                    break;
                }

                transition?.Dispose();
                transition = null;
            }
        }
        catch (OperationCanceledException)
        {
            // The agent is stopping for another reason.
        }
        catch (HostConfigurationException lost)
        {
            // The state folder was removed: no command can reach this agent any more.
            context.Terminal.WriteMessage(lost.Message);
        }

        await stop.CancelAsync();
        return transition;
    }
}
