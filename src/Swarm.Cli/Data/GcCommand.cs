using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data gc</c>: removes stored content that no campaign refers to.</summary>
internal static class GcCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Option<bool> dryRun = new("--dry-run") { Description = "Show what would be removed, and remove nothing" };
        return binder.Bind(
            new Command(
                "gc",
                "Free the space of your deleted campaigns at every agent; for an operator, of all unreferenced content")
            {
                dryRun,
            },
            parsed => parsed.GetValue(dryRun),
            RunAsync);
    }

    private static async Task<int> RunAsync(bool isDryRun, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        return Print(await client.CollectGarbageAsync(isDryRun, cancellationToken), isDryRun, context);
    }

    /// <summary>Prints what each agent has removed, and returns the exit code.</summary>
    internal static int Print(IReadOnlyList<CollectedGarbage> agents, bool isDryRun, CommandContext context)
    {
        context.Output.Write(Report.OfList(Grid.Of(
            agents,
            new Column<CollectedGarbage>("agent", "agent", row => Cell.Of(row.Agent)),
            new("files", "files", row => Cell.Of(row.Files), IsNumber: true),
            new("bytes", isDryRun ? "would free" : "freed", row => Cell.Bytes(row.Bytes), IsNumber: true),
            new("problem", "problem", row => Cell.Reason(row.Problem, Tone.Bad)))));
        return agents.All(row => row.Problem.Length == 0) ? ExitCode.Done : ExitCode.Failed;
    }
}
