using System.CommandLine;
using System.Net.Sockets;
using Swarm.Cli.Output;
using Swarm.Dashboard.Server;
using Swarm.Sdk;

namespace Swarm.Cli.Insight;

/// <summary><c>swarm dashboard</c>: serves the web dashboard until it is interrupted.</summary>
internal static class DashboardCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(int Port, bool NoBrowser);

    internal static Command Create(CommandBinder binder)
    {
        Option<int> port = new("--port") { Description = "Port on 127.0.0.1 (default: a free one)", HelpName = "N" };
        Option<bool> noBrowser = new("--no-browser") { Description = "Only print the URL" };
        return binder.Bind(
            new Command("dashboard", "Show the swarm and its campaigns in a web browser") { port, noBrowser },
            parsed => parsed.GetValue(port) is >= 0 and <= ushort.MaxValue
                ? new Options(parsed.GetValue(port), parsed.GetValue(noBrowser))
                : throw new FormatException("--port must be a number from 1 to 65535, or 0 for a free port."),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<AgentAddress> chosen = context.LocateAll();
        using AgentConnection agents = await AgentConnection.OpenAsync(
            chosen, context.Local is null ? context.Locator.Local() : [], context.Time, cancellationToken);
        agents.AgentFlag = context.AgentFlag;
        await using DashboardServer server = await StartAsync(agents, options.Port, context, cancellationToken);
        string url = server.Url.AbsoluteUri;
        string[] names = [.. agents.Addresses.Select(agent => agent.Text)];
        context.Output.WriteEvent(
            new Report().Field("url", "URL", url).Field("port", "Port", Cell.Of(server.Url.Port))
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

    private static async Task<DashboardServer> StartAsync(
        AgentConnection agents, int port, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            return await DashboardServer.StartAsync(
                agents, port, bug => context.Terminal.WriteMessage($"swarm has a bug: {bug}"), cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            throw new HostConfigurationException(
                $"The dashboard cannot listen on port {port} ({failure.GetBaseException().Message}). Choose another "
                + "with --port, or omit it to use a free one.",
                failure);
        }
    }
}
