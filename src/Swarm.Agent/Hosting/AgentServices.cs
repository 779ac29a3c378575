using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swarm.Agent.Advising;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Platform;
using Swarm.Agent.Rpc;
using Swarm.Agent.Runtime;
using Swarm.Agent.Workers.Allocations;

namespace Swarm.Agent.Hosting;

/// <summary>Adds an agent to a web host, and runs it.</summary>
public static class AgentServices
{
    private static readonly TimeSpan s_connectionDrain = TimeSpan.FromSeconds(2);

    /// <summary>Adds the agent's components, hosted services and endpoints.</summary>
    /// <param name="services">The services of a web host that uses Kestrel.</param>
    /// <param name="options">The configuration, which is validated when the host starts.</param>
    /// <param name="command">The words with which a worker's job starts this program; null for <c>swarm</c>.</param>
    public static IServiceCollection AddSwarmAgent(
        this IServiceCollection services, AgentOptions options, IReadOnlyList<string>? command = null)
    {
        services.AddSingleton<IValidateOptions<AgentOptions>, AgentOptionsValidator>();
        services.AddSingleton<IOptionsFactory<AgentOptions>>(provider =>
            new GivenOptionsFactory(options, provider.GetServices<IValidateOptions<AgentOptions>>()));
        services.AddOptions<AgentOptions>().ValidateOnStart();
        services.AddSingleton(provider => provider.GetRequiredService<IOptions<AgentOptions>>().Value);
        services.AddSingleton<TimeProvider>(new CoalescingTime(TimeProvider.System));
        services.AddSingleton<AgentLifetime>();
        services.TryAddSingleton<ISystemdNotifier, SystemdNotifier>();
        services.AddSingleton(new WorkerCommand(command ?? ["swarm"]));
        AgentComponents.AddTo(services, options);

        services.AddSingleton<PolicyJournal>();
        if (options.Lab is { PolicyCommand.Count: > 0 } lab)
        {
            services.AddSingleton(provider => new PolicyProcess(
                lab.PolicyCommand, lab.PolicyTimeout, provider.GetRequiredService<PolicyJournal>().Add,
                provider.GetRequiredService<TimeProvider>()));
        }

        // They start in this order, followed by the web server. They stop in reverse, followed by the web server.
        services.AddDeferred<IdentityService>();
        services.AddDeferred<ReplicationService>();
        services.AddDeferred<EventLogService>();
        services.AddDeferred<PluginService>();
        services.AddDeferred<WorkerService>();
        services.AddDeferred<ArchiveService>();
        services.AddDeferred<GatewayService>();
        services.AddDeferred<CoreService>();
        services.AddDeferred<CertificateService>();
        services.AddDeferred<RelayService>();
        services.AddDeferred<PathService>();
        services.AddDeferred<DepartureService>();
        services.AddDeferred<TriggerService>();
        services.AddDeferred<CopyService>();
        services.AddDeferred<LogLocatorService>();
        services.AddDeferred<AddressService>();
        services.AddDeferred<BackupService>();
        services.AddDeferred<PlannerService>();
        services.AddDeferred<RebuildService>();
        services.AddDeferred<StandbyService>();
        services.AddDeferred<HousekeepingService>();
        if (options.Adviser.Endpoint is not null)
        {
            services.AddSingleton<AdviserRunner>().AddDeferred<AdviserService>();
        }

        services.AddDeferred<HostSampleService>();
        services.AddDeferred<HeapTrimService>();
        services.AddDeferred<ReadinessService>();

        // The caller reports a failed start with its remedy; the host would add a stack trace.
        services.Configure<LoggerFilterOptions>(log => log.AddFilter("Microsoft.Extensions.Hosting", LogLevel.None));
        services.Configure<HostOptions>(host => host.ShutdownTimeout = s_connectionDrain);
        services.Configure<SocketTransportOptions>(sockets => sockets.CreateBoundListenSocket = OwnerSocket.Bind);
        services.AddSingleton<IConnectionListenerFactory>(provider => provider.GetRequiredService<ProgramChannels>());
        services.AddSingleton<IConfigureOptions<KestrelServerOptions>, AgentEndpoints>();
        services.AddSingleton<IStartupFilter, AgentEndpoints>();
        services.AddGrpcReflection();
        AgentHealthCheck.AddTo(services);
        return services.AddGuardedGrpc();
    }

    /// <summary>
    /// Adds the gauges and <see cref="AgentHealth"/> to an agent. Call it after <see cref="AddSwarmAgent"/>, and only
    /// if something reads them, since they sample the core periodically.
    /// </summary>
    public static IServiceCollection AddSwarmMonitoring(this IServiceCollection services)
    {
        services.AddSingleton<AgentHealth>().AddSingleton<AgentGauges>().AddDeferred<MonitoringService>();
        return services;
    }

    /// <summary>
    /// Starts the agent, waits until it should end and stops it. After a failure nothing is stopped in order: the
    /// caller exits or disposes the host, and the other members treat the agent as crashed.
    /// </summary>
    /// <exception cref="SwarmException">The agent cannot run as configured; the message names the remedy.</exception>
    public static async Task RunSwarmAgentAsync(this IHost host, CancellationToken cancellationToken)
    {
        AgentLifetime lifetime = host.Services.GetRequiredService<AgentLifetime>();
        await using CancellationTokenRegistration signal = cancellationToken.Register(lifetime.Interrupt);
        try
        {
            await host.StartAsync(cancellationToken);
        }
        catch
        {
            // A child broker would otherwise keep running with no agent that knows of it.
            await StopBrokerAsync(host);
            throw;
        }

        await ((Task)lifetime.Ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await lifetime.WhenExitAllowedAsync();
        await lifetime.Ended;
        if (lifetime.Restarting.IsCancellationRequested)
        {
            await host.Services.GetRequiredService<AgentRestart>().RunAsync();
        }

        await host.Services.GetRequiredService<AgentSuspension>().RunAsync();
        await (host.HasLeftWork() ? StopBrokerAsync(host) : host.StopAsync(CancellationToken.None));
    }

    /// <summary>Whether an agent has ended, and left attempts to its next process. Do not dispose its host.</summary>
    public static bool HasLeftWork(this IHost host) => host.Services.GetRequiredService<AgentLifetime>().HasLeftWork;

    /// <summary>Whether a started agent has attempts, which disposing the host would end.</summary>
    public static bool HasAttempts(this IHost host) => host.Services.GetRequiredService<ICoreReader>().IsRunning
        && host.Services.GetRequiredService<ActivityRunner>().PendingTasks > 0;

    /// <summary>The error for a component that is resolved before the service that produces it has started.</summary>
    internal static InvalidOperationException NotStarted(IHostedService service) =>
        new($"{service.GetType().Name} has not started; check the order of the hosted services.");

    private static Task StopBrokerAsync(IHost host) => host.Services.GetServices<IHostedService>()
        .OfType<DeferredService<ReplicationService>>().Single().StoppingAsync(CancellationToken.None);

    private static void AddDeferred<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this IServiceCollection services)
        where TService : class, IHostedService =>
        services.AddSingleton<TService>().AddHostedService<DeferredService<TService>>();

    private sealed class GivenOptionsFactory(AgentOptions given, IEnumerable<IValidateOptions<AgentOptions>> validators)
        : OptionsFactory<AgentOptions>([], [], validators)
    {
        protected override AgentOptions CreateInstance(string name) => given;
    }
}
