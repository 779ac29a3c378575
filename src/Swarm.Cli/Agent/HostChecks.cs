using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Health;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;
using Swarm.Analysis.Statistics;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>Checks that this host can run an agent.</summary>
internal sealed class HostChecks(ResolvedAgentConfig config, CommandContext context)
{
    private const long LittleSpaceBytes = 1L << 30;
    private const int DefaultPort = 7411;

    private static readonly TimeSpan s_toolTimeout = TimeSpan.FromSeconds(10);
    private static readonly DateTimeOffset s_plausible = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private AgentOptions Options { get; } = AgentHost.OptionsOf(config.Settings.Configuration);

    /// <summary>Runs all checks.</summary>
    internal async Task<IReadOnlyList<DoctorFinding>> RunAsync(CancellationToken cancellationToken) =>
        Directory.Exists(Path.GetTempPath()) ? await RunAllAsync(cancellationToken)
        : [DoctorFinding.Error("temporary folder", $"{Path.GetTempPath()} does not exist; correct TMPDIR")];

    private async Task<IReadOnlyList<DoctorFinding>> RunAllAsync(CancellationToken cancellationToken) =>
    [
        .. (new AgentOptionsValidator().Validate(null, Options).Failures ?? [])
            .Select(problem => DoctorFinding.Error("settings", problem)),
        .. AddressChecks.Of(Options).Select(one => one.IsFatal
            ? DoctorFinding.Error("settings", one.Text)
            : DoctorFinding.Problem("settings", $"{one.Text} Until then 'swarm agent restart' is refused.")),
        Folder(),
        Space("disk", config.StateFolder),
        .. Options.Fabric.Root.Length > 0 ? [DataRoot()] : Array.Empty<DoctorFinding>(),
        Socket(),
        Running(),
        Port(),
        .. AgentPorts.GetBrokerErrors(Options).Select(error => DoctorFinding.Error("broker port", error)),
        await BrokerAsync(cancellationToken),
        await DotnetAsync(cancellationToken),
        Clock(),
        Versions(SystemVersions.OfThisHost()),
        await new BrokerClockCheck(config, context).RunAsync(cancellationToken),
        .. File.Exists(config.Socket) ? await RunningAgentChecks.RunAsync(config, context, cancellationToken) : [],
        .. File.Exists(config.Socket) && Sdk.AgentLocator.IsListening(config.Socket) ? []
            : await SeedsAsync(cancellationToken),
        .. PidFile.Read(config.StateFolder)?.IsAlive() == true ? [] : Certificate(),
        Memory(HostLimits.MemoryGroups, HostLimits.HasVersion2Alone),
        .. await new ExecutionChecks(Options.Execution, context.Time).RunAsync(cancellationToken),
        .. await new SiteChecks(config, context).RunAsync(cancellationToken),
        .. await MoversAsync(cancellationToken),
    ];

    /// <summary>
    /// Reports how memory limits are enforced: by cgroups if there is a cgroup folder, or else by polling.
    /// </summary>
    internal static DoctorFinding Memory(string? folder, bool isVersion2) => folder is not null
        ? DoctorFinding.Ok("memory limits", $"enforced by the kernel, in cgroups below {folder}")
        : DoctorFinding.Note(
            "memory limits", "enforced by polling four times a second; for kernel limits, " + (isVersion2
            ? "start the agent in its own cgroup: with Delegate=yes in its unit, "
                + "or by 'systemd-run --user --scope -p Delegate=yes swarm agent start'"
            : "let the agent write to its memory cgroup (version 1)"));

    // Movers are optional: an agent without any still transfers data within the swarm.
    private async Task<IReadOnlyList<DoctorFinding>> MoversAsync(CancellationToken cancellationToken)
    {
        MoverOptions options = Options.Movers;
        List<DoctorFinding> findings = [];
        foreach (IDataMover mover in await OfferedMovers.OfAsync(
            options, new MoverTools(new HostProcessRunner(), s_toolTimeout, context.Time), cancellationToken))
        {
            PluginReport report = await mover.ReportAsync(cancellationToken);
            string what = string.Join("; ", report.Findings);
            findings.Add(report.IsUsable
                ? DoctorFinding.Ok($"data by {mover.Name}", what)
                : DoctorFinding.Note($"data by {mover.Name}", what));
        }

        return findings;
    }

    private static DoctorFinding Versions(SystemVersions versions) => versions.Problem is { } problem
        ? DoctorFinding.Error("system", problem) : DoctorFinding.Ok("system", versions.ToString());

    private DoctorFinding Folder()
    {
        try
        {
            StateFolder.Prepare(config.StateFolder);
            FileSystemKind kind = FileSystemKind.Of(config.StateFolder);
            string found = $"{config.StateFolder} is writable ({kind.Name})";
            return kind.MayBeShared && StateFolder.IsOfFounder(Options)
                ? DoctorFinding.Note(
                    "state folder", $"{found}, but may be refused for the log: {SharedStore.Remedy}")
                : DoctorFinding.Ok("state folder", found);
        }
        catch (HostConfigurationException unfit)
        {
            return DoctorFinding.Error("state folder", unfit.Message);
        }
    }

    // It is not created, because the agent may run as another user.
    private DoctorFinding DataRoot()
    {
        string folder = Path.GetFullPath(Options.Fabric.Root);
        folder = Directory.Exists($"{folder}/.swarm") ? $"{folder}/.swarm" : folder;
        while (!Path.Exists(folder))
        {
            folder = Path.GetDirectoryName(folder)!;
        }

        try
        {
            File.Create(Path.Combine(folder, $".swarm-{Guid.NewGuid():N}"), 1, FileOptions.DeleteOnClose).Dispose();
            return Space("data root", folder);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return DoctorFinding.Error("data root", $"{folder} cannot be written; correct 'fabric.root'");
        }
    }

    private static DoctorFinding Space(string check, string folder)
    {
        try
        {
            DriveInfo disk = new(folder);
            long free = disk.AvailableFreeSpace;
            return free >= LittleSpaceBytes && !DiskCheck.IsLow(free, disk.TotalSize)
                ? DoctorFinding.Ok(check, $"{Quantities.Bytes(free)} free")
                : DoctorFinding.Note(check, $"only {Quantities.Bytes(free)} free; outputs may not fit");
        }
        catch (Exception unknown) when (unknown is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return DoctorFinding.Note(check, $"cannot be checked: {unknown.Message}");
        }
    }

    private async Task<DoctorFinding[]> SeedsAsync(CancellationToken cancellationToken) =>
        await SeedCheck.RunAsync(Options, config.StateFolder, context.Time, cancellationToken) is var (isReached, what)
            ? [isReached ? DoctorFinding.Ok("link", what) : DoctorFinding.Problem("link", what)] : [];

    private DoctorFinding Socket() => config.SocketPathError is { } reason
        ? DoctorFinding.Error("socket", reason) : DoctorFinding.Ok("socket", config.Socket);

    private DoctorFinding Running() => PidFile.Read(config.StateFolder) is { } pid && pid.IsAlive()
        ? DoctorFinding.Note("agent", $"'{config.Name}' is already running as process {pid.ProcessId}")
        : Sdk.LeaseRecord.DescribeElsewhere(config.StateFolder) is { } elsewhere
            ? DoctorFinding.Note("agent", elsewhere)
        : DoctorFinding.Ok("agent", $"'{config.Name}' is not running");

    private DoctorFinding Port()
    {
        string text = config.Settings.Get("Port") ?? DefaultPort.ToString(CultureInfo.InvariantCulture);
        if (!ushort.TryParse(text, CultureInfo.InvariantCulture, out ushort port))
        {
            return DoctorFinding.Error("port", $"'{text}' is not a valid port; use 0 to 65535");
        }

        if (HostPort.ReadAddress(Options.Listen) is not IPAddress address)
        {
            return DoctorFinding.Error("port", $"'listen' is '{Options.Listen}', which is not an IP address");
        }

        return AgentPorts.Probe(address, port) switch
        {
            null => DoctorFinding.Ok("port", port == 0 ? "any free port" : $"{port} is free"),
            { SocketErrorCode: SocketError.AddressAlreadyInUse } =>
                PidFile.Read(config.StateFolder) is { } pid && pid.IsAlive() && pid.HoldsPort(port) != false
                    ? DoctorFinding.Note("port", $"{port} is in use, as it should be while the agent runs")
                    : DoctorFinding.Error(
                        "port", $"{port} is in use; choose another with --port, or 0 for any free one"),
            { SocketErrorCode: SocketError.AccessDenied } =>
                PidFile.Read(config.StateFolder) is { } pid && pid.IsAlive() && pid.HoldsPort(port) != false
                    ? DoctorFinding.Note("port", $"{port} needs a privilege, which this command lacks")
                    : DoctorFinding.Error("port", AgentPorts.DescribePrivileged(port)),
            { } refused => DoctorFinding.Error(
                "port", $"{port} of {address}: {refused.Message}; choose another with --port, or correct 'listen'"),
        };
    }

    private async Task<DoctorFinding> BrokerAsync(CancellationToken cancellationToken)
    {
        try
        {
            string number = (await BrokerExecutable.FindAsync(Options.Broker, cancellationToken)).Version.ToString();
            return BrokerAdvisory.For(number) is { } advisory
                ? DoctorFinding.Note("nats-server", advisory) : DoctorFinding.Ok("nats-server", number);
        }
        catch (SwarmException missing)
        {
            return DoctorFinding.Error("nats-server", missing.Message);
        }
    }

    private static async Task<DoctorFinding> DotnetAsync(CancellationToken cancellationToken)
    {
        string? output = await ProbeAsync("dotnet", "--version", cancellationToken);
        return output is null
            ? DoctorFinding.Note(
                "dotnet", "not found; only campaigns with packages or build files need the .NET SDK")
            : DoctorFinding.Ok("dotnet", output.Trim());
    }

    private DoctorFinding Clock()
    {
        DateTimeOffset now = context.Time.GetUtcNow();
        return now >= s_plausible
            ? DoctorFinding.Ok("clock", Quantities.Time(now))
            : DoctorFinding.Error("clock", $"{Quantities.Time(now)} is implausible; set the clock");
    }

    /// <summary>Runs a program and returns its output; null if it is missing or times out.</summary>
    internal static async Task<string?> ProbeAsync(string program, string argument, CancellationToken cancellationToken)
    {
        ProcessResult result = await CallAsync(program, [argument], cancellationToken);
        return result.End is ProcessEnd.Exited ? result.OutputTail : null;
    }

    private static ValueTask<ProcessResult> CallAsync(
        string program, string[] arguments, CancellationToken cancellationToken) => new HostProcessRunner().RunAsync(
            new ProcessSpec
            {
                FileName = program,
                Arguments = arguments,
                WorkingDirectory = "/",
                Environment = new Dictionary<string, string>(),
                TimeLimit = s_toolTimeout,
            },
            cancellationToken);

    private DoctorFinding[] Certificate() => StoredCertificateCheck.Run(Options, context.Time.GetUtcNow()) switch
    {
        (var what, IsNote: true) => [DoctorFinding.Note("certificate", what)],
        (var what, IsNote: false) => [DoctorFinding.Problem("certificate", what)],
        null => [],
    };
}
