using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Swarm.Cli.Output;
using Swarm.Dashboard.Server;
using Swarm.Sdk;

namespace Swarm.Cli.Insight;

/// <summary><c>swarm dashboard</c>: serves the web dashboard until it is interrupted.</summary>
internal static class DashboardCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(DashboardAddress Address, bool NoBrowser);

    internal static Command Create(CommandBinder binder)
    {
        Option<int> port = new("--port") { Description = "Port to listen on (default: a free one)", HelpName = "N" };
        Option<string?> publicUrl = new("--public-url")
        {
            Description = "The dashboard's URL at a proxy, such as Jupyter's; {port} stands for the port",
            HelpName = "URL",
        };
        Option<string?> listen = new("--listen")
        {
            Description = "IP address to listen on, for a proxy on another host (default: 127.0.0.1)",
            HelpName = "ADDRESS",
        };
        Option<bool> noBrowser = new("--no-browser") { Description = "Only print the URL" };
        return binder.Bind(
            new Command("dashboard", "Show the swarm and its campaigns in a web browser")
            {
                port, noBrowser, publicUrl, listen,
            },
            parsed => new Options(
                AddressOf(parsed.GetValue(listen), parsed.GetValue(port), parsed.GetValue(publicUrl)),
                parsed.GetValue(noBrowser)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<AgentAddress> chosen = context.LocateAll();
        using AgentConnection agents = await AgentConnection.OpenAsync(
            chosen, context.Local is null ? context.Locator.Local() : [], context.Time, cancellationToken);
        agents.AgentFlag = context.AgentFlag;
        await using DashboardServer server = await StartAsync(agents, options.Address, context, cancellationToken);
        string url = server.Url.AbsoluteUri;
        string[] names = [.. agents.Addresses.Select(agent => agent.Text)];
        context.Output.WriteEvent(
            new Report().Field("url", "URL", url).Field("port", "Port", Cell.Of(server.Port))
                .Field("agents", "Agents", Cell.Of(names)).WithQuiet(url),
            url);
        context.Terminal.Output.Flush();
        context.Terminal.WriteMessage(
            $"The dashboard uses {string.Join(", ", names)}. The URL grants your rights, so keep it private. "
            + "Press Ctrl-C to stop.");
        using BrowserLauncher? browser = options.NoBrowser ? null : BrowserLauncher.TryOpen(server.Url, context);
        await Task.Delay(Timeout.InfiniteTimeSpan, context.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitCode.Done;
    }

    private static DashboardAddress AddressOf(string? listen, int port, string? publicUrl)
    {
        if (port is < 0 or > ushort.MaxValue)
        {
            throw new FormatException("--port must be a number from 1 to 65535, or 0 for a free port.");
        }

        if (!IPAddress.TryParse(listen ?? "127.0.0.1", out IPAddress? address))
        {
            throw new FormatException("--listen must be an IP address of this host, or 0.0.0.0 for all of them.");
        }

        return (publicUrl is null ? null : PublicUrl.Parse(publicUrl)) switch
        {
            null when !address.Equals(IPAddress.Loopback) => throw new FormatException(
                "--listen is for a proxy, so it needs --public-url. Without one, forward the port with 'ssh -L'."),
            { HasPortPlaceholder: false } when port == 0 => throw new FormatException(
                $"The proxy must know the port. Write {PublicUrl.PortPlaceholder} in --public-url, or add --port."),
            var url => new DashboardAddress(address, port, url),
        };
    }

    private static async Task<DashboardServer> StartAsync(
        AgentConnection agents, DashboardAddress address, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            return await DashboardServer.StartAsync(
                agents, address, bug => context.Terminal.WriteMessage($"swarm has a bug: {bug}"), cancellationToken);
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            throw new HostConfigurationException(
                $"{address.Address} is not an address of this host. Give --listen one that 'hostname -I' prints.",
                failure);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            throw new HostConfigurationException(
                $"The dashboard cannot listen on port {address.Port} ({failure.GetBaseException().Message}). Choose "
                + "another with --port, or omit it to use a free one.",
                failure);
        }
    }
}
