using System.CommandLine;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Overlay;

/// <summary><c>swarm overlay show</c>: shows the ring overlay over which agents broadcast.</summary>
internal static class ShowCommand
{
    /// <summary>The command's options.</summary>
    /// <param name="Picture">The SVG file to write; null for none.</param>
    internal sealed record Options(FileInfo? Picture);

    internal static Command Create(CommandBinder binder)
    {
        Option<FileInfo?> svg = new("--svg")
        {
            Description = "Draw the rings into this file, coloured by latency",
            HelpName = "FILE",
        };
        return binder.Bind(
            new Command("show", "Show the ring overlay that carries broadcasts, with its diameter") { svg },
            parsed => new Options(parsed.GetValue(svg)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        OverlayReport overlay = await client.OverlayAsync(options.Picture is not null, cancellationToken);
        if (options.Picture is { } picture)
        {
            await File.WriteAllTextAsync(picture.FullName, overlay.Picture, cancellationToken);
        }

        context.Output.Write(OverlayReports.Of(overlay));
        return ExitCode.Done;
    }
}
