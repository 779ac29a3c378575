using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;
using Swarm.Analysis.Statistics;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// <c>doctor --batch</c>: a job checks that its node shares the data root, reaches the agent and can run this program.
/// </summary>
/// <param name="System">The batch plugin's name.</param>
/// <param name="With">The job's options, as <c>NAME=VALUE</c>.</param>
/// <param name="Wait">How long the job may take, with its time in the queue.</param>
internal sealed record BatchJobCheck(string System, IReadOnlyList<string> With, TimeSpan Wait)
{
    private const string Job = "batch job";
    private const string Folder = "shared folder";

    internal async Task<IReadOnlyList<DoctorFinding>> RunAsync(
        ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        string last = "it was not submitted";
        void Note(string line)
        {
            if (line != last)
            {
                context.Terminal.WriteMessage($"{System}: {last = line}");
            }
        }

        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Wait);
        try
        {
            AgentOptions options = AgentHost.OptionsOf(config.Settings.Configuration);
            options = options with { Fabric = options.Fabric with { Root = AgentHost.PrepareRoot(options) } };
            IActivityPlugin plugin = FindPlugin(options);
            using TcpListener? standIn = Listen(config, options, out string endpoint);
            (string id, string[]? lines) = await new BatchTrial(options, Note, context.Time)
                .RunAsync(plugin, OptionsOfJob(options), ScriptFor(endpoint), limit.Token);
            return Describe(options, id, endpoint, lines);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            string what = $"given up after {Quantities.Duration(Wait)}: {last}";
            return [DoctorFinding.Error(Job, $"{what}; allow more time with --wait, or choose a queue with --with")];
        }
        catch (SwarmException refused)
        {
            return [DoctorFinding.Error(Job, $"{refused.Message}; set job options with --with NAME=VALUE")];
        }
        catch (Exception unfit) when (unfit is HostConfigurationException or IOException or UnauthorizedAccessException
            or SocketException or FormatException)
        {
            return [DoctorFinding.Error(Job, $"not submitted: {unfit.Message}")];
        }
    }

    /// <summary>The findings for the lines that a job left; null lines if it left none.</summary>
    internal static DoctorFinding[] Describe(AgentOptions options, string id, string endpoint, string[]? lines)
    {
        if (lines is not [var node, var connection, var program])
        {
            return
            [
                DoctorFinding.Error(
                    Folder,
                    $"job {id} ended and wrote nothing in {options.Fabric.Root}; set fabric.root to a folder that the "
                    + "compute nodes can write under the same path"),
            ];
        }

        DoctorFinding ForWorkers(string check, string problem) =>
            options.Workers.Groups.Any(group => group.By is not null)
            ? DoctorFinding.Error(check, problem) : DoctorFinding.Note(check, $"{problem} (only workers need this)");
        return
        [
            DoctorFinding.Ok(Job, $"job {id} ran on {node}"),
            DoctorFinding.Ok(Folder, $"{node} reads and writes {options.Fabric.Root}"),
            connection == "0" ? DoctorFinding.Ok("way back", $"{node} reaches {endpoint}")
                : connection == "127" ? DoctorFinding.Note("way back", $"not checked: {node} lacks bash or timeout")
                : ForWorkers(
                    "way back",
                    $"{node} cannot connect to {endpoint}; set 'listen' and 'advertise' to an address that the nodes "
                    + "reach, and open the port"),
            program == "0" ? DoctorFinding.Ok("swarm on nodes", $"it starts on {node}") : ForWorkers(
                "swarm on nodes",
                $"it ends with code {program} on {node}; install Swarm and .NET in a folder that the nodes share"),
        ];
    }

    private static string ScriptFor(string endpoint)
    {
        HostPort agent = HostPort.Parse(endpoint, "'advertise'");
        string target = ShellWords.Join([agent.Host, $"{agent.Port}"]);
        string runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 } root
            ? $"DOTNET_ROOT={ShellWords.Quote(root)} " : "";
        return $"""
            uname -n
            timeout 10 bash -c 'exec 3<>"/dev/tcp/$0/$1"' {target} >/dev/null; echo $?
            {runtime}{ShellWords.Join(SelfExecutable.CommandPrefix())} --version >/dev/null; echo $?
            """;
    }

    // If the agent does not run, a listener takes its place. The kernel accepts a connection for it.
    private static TcpListener? Listen(ResolvedAgentConfig config, AgentOptions options, out string endpoint)
    {
        IPAddress address = IPAddress.Parse(options.Listen);
        int port = options.Port != 0 ? options.Port : AgentPorts.Saved(config.StateFolder) ?? 0;
        TcpListener? listener = null;
        if (port is < 0 or > ushort.MaxValue)
        {
            throw new FormatException($"{port} is not a valid port");
        }

        if (port == 0 || AgentPorts.Probe(address, port) is null)
        {
            listener = address.Equals(IPAddress.IPv6Any) ? TcpListener.Create(port) : new TcpListener(address, port);
            listener.Start();
            port = ((IPEndPoint)listener.LocalEndpoint).Port;
        }

        endpoint = AgentHost.AdvertisedBy(options, address, port) ?? new HostPort(options.Listen, port).ToString();
        return listener;
    }

    private IActivityPlugin FindPlugin(AgentOptions options)
    {
        IActivityPlugin[] hosts =
            [.. OfferedPlugins.Of(options.Plugins).Concat(BuiltInPlugins.All()).Where(one => one is IPilotHost)];
        return hosts.FirstOrDefault(one => one.Name == System) ?? throw new FormatException(
            $"'{Printable.Of(System, 60)}' is not a batch system; use --batch with one of "
            + string.Join(", ", hosts.Select(one => one.Name).Distinct()));
    }

    private Dictionary<string, string> OptionsOfJob(AgentOptions options) =>
        (options.Workers.Groups.FirstOrDefault(group => group.By == System)?.With ?? []).Concat(With)
            .Select(option => option.Split('=', 2))
            .GroupBy(pair => pair[0]).ToDictionary(same => same.Key, same => same.Last().ElementAtOrDefault(1) ?? "");
}
