using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data rm</c>: removes an uploaded file from every agent and from the broker.</summary>
internal static class RemoveCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Argument<string> digest = new("DIGEST") { Description = "The digest that 'swarm data put' printed" };
        return binder.Bind(
            new Command("rm", "Remove a file that you have uploaded; for an operator, anybody's") { digest },
            parsed => Digest.TryParse(parsed.GetRequiredValue(digest), out Digest upload) ? upload
                : throw new FormatException("DIGEST must be the file's SHA-256 digest, which 'sha256sum' prints too."),
            RunAsync);
    }

    private static async Task<int> RunAsync(Digest upload, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        IReadOnlyList<CollectedGarbage> agents =
            await client.CollectAsync(dryRun: false, upload.ToString(), cancellationToken);
        if (agents.All(row => row is { Files: 0, Problem: "" }))
        {
            context.Terminal.WriteMessage($"No member has content {upload.Short}.");
        }

        return GcCommand.Print(agents, isDryRun: false, context);
    }
}
