using System.CommandLine;
using Swarm.Analysis.Network;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Overlay;

/// <summary><c>swarm overlay show</c>: shows the ring overlay, and the paths between the agents.</summary>
internal static class ShowCommand
{
    /// <summary>The command's options.</summary>
    /// <param name="Picture">The SVG file to write; null for none.</param>
    internal sealed record Options(FileInfo? Picture);

    internal static Command Create(CommandBinder binder)
    {
        Option<FileInfo?> svg = new("--svg")
        {
            Description = "Draw the rings and the paths into this file",
            HelpName = "FILE",
        };
        return binder.Bind(
            new Command("show", "Show the ring overlay, and the paths between agents with their traffic") { svg },
            parsed => new Options(parsed.GetValue(svg)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        OverlayReport overlay = await client.OverlayAsync(options.Picture is not null, cancellationToken);
        NetworkReport network = await client.Health.PathsOfSwarmAsync(cancellationToken);
        if (options.Picture is { } picture)
        {
            await File.WriteAllTextAsync(picture.FullName, Draw(overlay, network), cancellationToken);
        }

        context.Output.Write(OverlayReports.Of(overlay).WithPaths(network, overlay.Members, context.Form));
        return ExitCode.Done;
    }

    private static string Draw(OverlayReport overlay, NetworkReport network) =>
        network.Paths.Count == 0 ? overlay.Picture : $"""
        <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 1800 800'>
        <rect width='1800' height='800' fill='white'/>
        <svg width='800' height='800'>{overlay.Picture}</svg>
        <svg x='800' width='1000' height='800'>{PathPicture.Draw(network)}</svg>
        </svg>

        """;
}
