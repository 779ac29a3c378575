using System.CommandLine;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Site;

/// <summary><c>swarm site list</c>: lists the linked and invited sites.</summary>
internal static class ListCommand
{
    private sealed record Options;

    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("list", "List the linked sites, their work, and when each was last heard"),
        _ => new Options(),
        RunAsync);

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        (string name, IReadOnlyList<SiteStatus> sites) = await client.Sites.ListAsync(cancellationToken);
        context.Output.Write(SiteReports.Of(sites));
        context.Terminal.WriteMessage(
            (name.Length > 0 ? $"This site is '{name}'." : "This site has no name yet.")
            + (sites.Count == 0 ? " Link another with 'swarm site invite'." : ""));
        return ExitCode.Done;
    }
}
