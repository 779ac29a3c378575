using System.Diagnostics.CodeAnalysis;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Swarm.Agent.Configuration;
using Swarm.Agent.Hosting;
using Swarm.Cli.Output;
using Swarm.Model;

namespace Swarm.Cli.Agent;

/// <summary>Builds an agent's host and runs it until it is stopped.</summary>
internal static class AgentHost
{
    /// <summary>The options type that defines all settings.</summary>
    internal static Type Options => typeof(AgentOptions);

    /// <summary>Runs an agent.</summary>
    /// <param name="program">Lets its work outlive this process; null if no other will follow.</param>
    /// <exception cref="SwarmException">This host cannot run it as configured.</exception>
    internal static async Task RunAsync(
        IConfiguration configuration, Terminal terminal, IAgentProgram? program, CancellationToken cancellationToken)
    {
        AgentOptions options = Resolve(OptionsOf(configuration));
        // An empty builder uses less memory and ignores settings files in the current directory.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.Services.AddRoutingCore();
        AddConsole(builder.Logging, options.LogFormat);
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        builder.Logging.SetMinimumLevel(options.LogLevel);
        TelemetrySettings telemetry = TelemetrySettings.Read(ResolvedAgentConfig.Variables());
        foreach (string warning in telemetry.Warnings)
        {
            terminal.WriteMessage($"Warning: {warning}");
        }

        if (telemetry.IsEnabled)
        {
            AgentTelemetry.AddTo(builder, telemetry, options.Name);
        }

        builder.Services.AddSwarmAgent(options, Sdk.SelfExecutable.CommandPrefix());
        if (program is not null)
        {
            builder.Services.AddSingleton(program);
        }

        if (telemetry.Metrics || options.Metrics.Port is not null)
        {
            builder.Services.AddSwarmMonitoring();
        }

        OwnerOnly.CreateFolder(Path.GetDirectoryName(options.Socket)!);
        File.Delete(options.Socket);
        using StateSocket? second = StateSocket.Prepare(options, Sdk.AgentLocator.Default, terminal);
        if (second is not null)
        {
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(second.Location));
        }

        WebApplication app = builder.Build();
        try
        {
            await ServeAsync(app, options, telemetry, cancellationToken);
        }
        finally
        {
            bool hasFailed = program is not null && !cancellationToken.IsCancellationRequested;
            if (app.HasLeftWork() || (hasFailed && app.HasAttempts()))
            {
                // As after a kill, the next process adopts the attempts, so only the log is flushed.
                Array.ForEach([.. app.Services.GetServices<ILoggerProvider>()], log => log.Dispose());
            }
            else
            {
                await app.DisposeAsync();
            }
        }
    }

    private static async Task ServeAsync(
        WebApplication app, AgentOptions options, TelemetrySettings telemetry, CancellationToken cancellationToken)
    {
        if (telemetry.IsEnabled)
        {
            AgentTelemetry.Start(app.Services);
        }

        await using IAsyncDisposable? metrics = options.Metrics.Port is null ? null
            : await MetricsListener.StartAsync(
                options, app.Services.GetRequiredService<AgentHealth>(), cancellationToken);
        await app.RunSwarmAgentAsync(cancellationToken);
        StateSocket.Remove(options.Socket);
    }

    /// <summary>Binds the configuration.</summary>
    /// <exception cref="HostConfigurationException">A setting has an invalid value.</exception>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Reflected.xml keeps the options.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Their lists hold only reference types.")]
    internal static AgentOptions OptionsOf(IConfiguration configuration)
    {
        try
        {
            // The binder assigns every property, so the options cannot tell a setting from a default.
            AgentOptions options = configuration.Get<AgentOptions>() ?? new AgentOptions();
            return configuration[nameof(AgentOptions.Cores)] is null ? options.WithDefaultCores() : options;
        }
        catch (InvalidOperationException unfit)
        {
            throw new HostConfigurationException(
                $"{unfit.Message} Correct that setting; 'swarm agent doctor' lists all of them.", unfit);
        }
    }

    private static void AddConsole(ILoggingBuilder logging, LogFormat format)
    {
        if (format == LogFormat.Json)
        {
            logging.AddJsonConsole(console =>
            {
                console.TimestampFormat = JsonMessageWriter.TimestampFormat;
                console.UseUtcTimestamp = true;
            });
            return;
        }

        logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.ColorBehavior = LoggerColorBehavior.Disabled;
            console.TimestampFormat = JsonMessageWriter.TimestampFormat + " ";
            console.UseUtcTimestamp = true;
        });
    }

    /// <summary>Checks the host and the values of the settings, and returns the address to listen at.</summary>
    internal static IPAddress Validate(AgentOptions options)
    {
        if (SystemVersions.OfThisHost().Problem is { } tooOld)
        {
            throw new HostConfigurationException(tooOld);
        }

        // The host validates them too, but the port and the folders are chosen before it exists.
        if (new AgentOptionsValidator().Validate(null, options).Failures is { } problems)
        {
            throw new HostConfigurationException(string.Join('\n', problems));
        }

        AddressChecks.Require(options, isStrict: false);
        if (HostPort.ReadAddress(options.Listen) is not { } address)
        {
            throw new HostConfigurationException(
                $"The setting 'listen' is '{options.Listen}', which is not an IP address: use an address of this host, "
                + "0.0.0.0 for all interfaces, :: for those with IPv6 too, or 127.0.0.1 for loopback only.");
        }

        return address;
    }

    private static AgentOptions Resolve(AgentOptions options)
    {
        IPAddress address = Validate(options);
        RootRecord.Update(options.State, RootOf(options));
        string root = PrepareRoot(options);
        int port = options.Port == 0 ? AgentPorts.ChooseAndSave(options.State, address) : options.Port;
        AgentPorts.RequireFree(address, port);
        if (options.Metrics.Port is { } metricsPort)
        {
            AgentPorts.RequireFreeForMetrics(options.Metrics.Listen, metricsPort);
        }

        options = HomeAddress.Apply(options with { Port = port });
        return options with
        {
            Advertise = AdvertisedBy(options, address, port),
            Fabric = options.Fabric with { Root = root },
            Record = options.Record is { } record ? RequireNew(Path.GetFullPath(record)) : null,
        };
    }

    /// <summary>The address that peers are given; null if it is the one that the agent listens at.</summary>
    internal static string? AdvertisedBy(AgentOptions options, IPAddress listen, int port) =>
        HomeAddress.Apply(options with { Port = port }).Advertise
        ?? (HostPort.IsWildcard(listen) ? $"{Environment.MachineName}:{port}" : null);

    internal static string RootOf(AgentOptions options) =>
        options.Fabric.Root.Length > 0 ? options.Fabric.Root : Path.Combine(options.State, "data");

    /// <summary>Creates the data root, and returns it.</summary>
    /// <exception cref="HostConfigurationException">It cannot be written.</exception>
    internal static string PrepareRoot(AgentOptions options)
    {
        string root = RootOf(options);
        try
        {
            Directory.CreateDirectory(Path.Combine(root, ".swarm"));
            return root;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"The data root '{root}' cannot be written: {refused.Message.TrimEnd('.')}. Correct 'fabric.root'; "
                + "under systemd, add the folder to ReadWritePaths=.",
                refused);
        }
    }

    // A recording covers one process, and an earlier one must not be overwritten.
    internal static string RequireNew(string recording) =>
        File.Exists(recording)
            ? throw new HostConfigurationException(
                $"The recording '{recording}' already exists. Name another file with --record, or move this one.")
            : Directory.Exists(Path.GetDirectoryName(recording)) ? recording
            : throw new HostConfigurationException(
                $"The folder of the recording '{recording}' does not exist. Create it, or name another with --record.");
}
