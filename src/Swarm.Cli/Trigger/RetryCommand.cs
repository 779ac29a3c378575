using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Trigger;

/// <summary><c>swarm trigger retry</c>: retries every failed campaign of a trigger.</summary>
internal static class RetryCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("NAME") { Description = "Name of the trigger" };
        return binder.Bind(
            new Command("retry", "Retry all failed campaigns of a trigger, as they were submitted") { name },
            parsed => parsed.GetRequiredValue(name),
            RunAsync);
    }

    private static async Task<int> RunAsync(string name, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        IReadOnlyList<string> failed = await client.Triggers.ListFailedAsync(name, cancellationToken);
        List<string> retried = [];
        foreach (string id in failed)
        {
            try
            {
                (_, _, string warning) = await client.RetryWithLossesAsync(id, [], cancellationToken);
                context.Terminal.Warn(warning.Length == 0 ? [] : [$"{id}: {warning}"]);
                retried.Add(id);
            }
            catch (SwarmException refused) when (!refused.Code.IsInfrastructure())
            {
                context.Terminal.Warn([$"{id} was not retried: {refused.Message}"]);
            }
        }

        context.Output.Write(new Report()
            .Field("name", "trigger", name)
            .Field("retried", "retried", Cell.Of(retried.Count))
            .Lines("campaigns", "campaigns", retried)
            .WithQuiet(retried));
        return retried.Count == failed.Count ? ExitCode.Done : ExitCode.Failed;
    }
}
