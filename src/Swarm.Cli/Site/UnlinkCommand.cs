using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Site;

/// <summary><c>swarm site unlink</c>: removes a link or an invitation.</summary>
internal static class UnlinkCommand
{
    private sealed record Options(string Name);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("SITE") { Description = "Name of a linked or invited site" };
        Command command = new(
            "unlink",
            "Remove a link or an invitation. Delegated work is taken back, the other site's work here is canceled, and "
            + "outputs that are only there can no longer be fetched")
        {
            name,
        };
        return binder.Bind(command, parsed => new Options(parsed.GetRequiredValue(name)), RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        await client.Sites.UnlinkAsync(options.Name, cancellationToken);
        context.Output.Write(new Report().Field("name", "unlinked", options.Name).WithQuiet(options.Name));
        return ExitCode.Done;
    }
}
