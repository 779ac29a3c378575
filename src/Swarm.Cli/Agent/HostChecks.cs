using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Swarm.Agent;
using Swarm.Agent.Broker;
using Swarm.Agent.Execution.Enclosures;
using Swarm.Agent.Execution.Limits;
using Swarm.Cli.Output;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>Checks that this host can run an agent.</summary>
internal sealed class HostChecks(AgentPlace place, CommandContext context)
{
    private const long LittleSpaceBytes = 1L << 30;
    private const int DefaultPort = 7411;

    private static readonly TimeSpan s_toolLimit = TimeSpan.FromSeconds(10);
    private static readonly Version s_oldestBroker = new(2, 9);
    private static readonly DateTimeOffset s_plausible = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private AgentOptions Options { get; } = AgentHost.OptionsOf(place.Settings.Configuration);

    /// <summary>Runs all checks.</summary>
    internal async Task<IReadOnlyList<Finding>> RunAsync(CancellationToken cancellationToken) =>
    [
        Folder(),
        Space(),
        Socket(),
        Running(),
        Port(),
        await BrokerAsync(cancellationToken),
        await DotnetAsync(cancellationToken),
        Clock(),
        await new BrokerClockCheck(place, context).RunAsync(cancellationToken),
        Memory(HostLimits.MemoryGroups, HostLimits.HasVersion2Alone),
        await OptionalAsync("bwrap", "bubblewrap", "activities that ask for a sandbox", cancellationToken),
        await ContainersAsync(cancellationToken),
        .. await new SiteChecks(place, context).RunAsync(cancellationToken),
        .. await MoversAsync(cancellationToken),
    ];

    /// <summary>
    /// Reports how memory limits are enforced: by cgroups if there is a cgroup folder, or else by polling.
    /// </summary>
    internal static Finding Memory(string? folder, bool isVersion2) => folder is not null
        ? Finding.Ok("memory limits", $"enforced by the kernel, in cgroups below {folder}")
        : Finding.Note("memory limits", "enforced by polling four times a second; for kernel limits, " + (isVersion2
            ? "start the agent in its own cgroup: with Delegate=yes in its unit, "
                + "or by 'systemd-run --user --scope -p Delegate=yes swarm agent start'"
            : "let the agent write to its memory cgroup (version 1)"));

    // Movers are optional: an agent without any still transfers data within the swarm.
    private async Task<IReadOnlyList<Finding>> MoversAsync(CancellationToken cancellationToken)
    {
        MoverOptions options = Options.Movers;
        List<Finding> findings = [];
        foreach (IDataMover mover in await OfferedMovers.OfAsync(
            options, new MoverTools(new HostPrograms(), s_toolLimit, context.Time), cancellationToken))
        {
            PluginReport report = await mover.ReportAsync(cancellationToken);
            string what = string.Join("; ", report.Findings);
            findings.Add(report.IsUsable
                ? Finding.Ok($"{mover.Name} transfers", what)
                : Finding.Note($"{mover.Name} transfers", what));
        }

        return findings;
    }

    private Finding Folder()
    {
        try
        {
            StateFolder.Prepare(place.StateFolder);
            return Finding.Ok(
                "state folder", $"{place.StateFolder} is writable ({StateFolder.FormatOf(place.StateFolder)})");
        }
        catch (HostUnfitException unfit)
        {
            return Finding.Wrong("state folder", unfit.Message);
        }
    }

    private Finding Space()
    {
        try
        {
            long free = new DriveInfo(place.StateFolder).AvailableFreeSpace;
            return free >= LittleSpaceBytes
                ? Finding.Ok("disk", $"{Units.Bytes(free)} free")
                : Finding.Note("disk", $"only {Units.Bytes(free)} free; outputs may not fit");
        }
        catch (Exception unknown) when (unknown is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return Finding.Note("disk", $"cannot be checked: {unknown.Message}");
        }
    }

    private Finding Socket() => place.WhyNotSocket is { } reason
        ? Finding.Wrong("socket", reason) : Finding.Ok("socket", place.Socket);

    private Finding Running() => PidFile.Read(place.StateFolder) is { } pid && pid.IsAlive()
        ? Finding.Note("agent", $"'{place.Name}' is already running as process {pid.ProcessId}")
        : Finding.Ok("agent", $"'{place.Name}' is not running");

    private Finding Port()
    {
        string text = place.Settings.Get("Port") ?? DefaultPort.ToString(CultureInfo.InvariantCulture);
        if (!ushort.TryParse(text, CultureInfo.InvariantCulture, out ushort port))
        {
            return Finding.Wrong("port", $"'{text}' is not a valid port; use 0 to 65535");
        }

        if (!IPAddress.TryParse(Options.Listen, out IPAddress? address))
        {
            return Finding.Wrong("port", $"'listen' is '{Options.Listen}', which is not an IP address");
        }

        return AgentHost.WhyNotFree(address, port) switch
        {
            null => Finding.Ok("port", port == 0 ? "any free port" : $"{port} is free"),
            { SocketErrorCode: SocketError.AddressAlreadyInUse } =>
                PidFile.Read(place.StateFolder) is { } pid && pid.IsAlive()
                    ? Finding.Note("port", $"{port} is in use, as it should be while the agent runs")
                    : Finding.Wrong("port", $"{port} is in use; choose another with --port, or 0 for any free one"),
            { } refused => Finding.Wrong(
                "port", $"{port} of {address}: {refused.Message}; choose another with --port, or correct 'listen'"),
        };
    }

    private static async Task<Finding> BrokerAsync(CancellationToken cancellationToken)
    {
        string? said = await AskAsync("nats-server", "--version", cancellationToken);
        string[] words = said?.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries) ?? [];
        string? number = words.Select(word => word.TrimStart('v')).FirstOrDefault(
            word => System.Version.TryParse(word, out _));
        return said is null ? Finding.Wrong(
            "nats-server", "not found; install it (Debian: apt-get install nats-server) or name a broker by its URL")
            : number is null ? Finding.Note("nats-server", $"printed '{said.Trim()}', which is not a version")
            : System.Version.Parse(number) < s_oldestBroker ? Finding.Wrong(
                "nats-server", $"{number} is older than {s_oldestBroker}; install a newer one")
            : BrokerAdvisory.For(number) is { } advisory ? Finding.Note("nats-server", advisory)
            : Finding.Ok("nats-server", number);
    }

    private static async Task<Finding> DotnetAsync(CancellationToken cancellationToken)
    {
        string? said = await AskAsync("dotnet", "--version", cancellationToken);
        return said is null
            ? Finding.Note("dotnet", "not found; agents run without the SDK, but 'swarm campaign run FILE.cs' does not")
            : Finding.Ok("dotnet", said.Trim());
    }

    private Finding Clock()
    {
        DateTimeOffset now = context.Time.GetUtcNow();
        return now >= s_plausible
            ? Finding.Ok("clock", Units.Time(now))
            : Finding.Wrong("clock", $"{Units.Time(now)} is implausible; set the clock");
    }

    private static async Task<Finding> OptionalAsync(
        string program, string package, string what, CancellationToken cancellationToken) =>
        await AskAsync(program, "--version", cancellationToken) is { } said
            ? Finding.Ok(program, said.Trim())
            : Finding.Note(program, $"not found, and {what} fail here; install it (Debian: apt-get install {package})");

    // Check the container runtime that the agent would use, which need not be podman.
    private async Task<Finding> ContainersAsync(CancellationToken cancellationToken)
    {
        string program = Options.Execution.Containers is [string named, ..] ? named
            : await ContainerChoice.OfAsync(new HostPrograms(), new Dictionary<string, string>(), cancellationToken);
        return await OptionalAsync(program, Path.GetFileName(program), "activities in containers", cancellationToken);
    }

    /// <summary>Runs a program and returns its output; null if it is missing or times out.</summary>
    private static async Task<string?> AskAsync(string program, string argument, CancellationToken cancellationToken)
    {
        ProcessResult result = await new HostPrograms().RunAsync(
            new ProcessSpec
            {
                FileName = program,
                Arguments = [argument],
                WorkingDirectory = "/",
                Environment = new Dictionary<string, string>(),
                TimeLimit = s_toolLimit,
            },
            cancellationToken);
        return result.End is ProcessEnd.Exited ? result.OutputTail : null;
    }
}
