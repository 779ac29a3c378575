using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Trigger;

/// <summary><c>swarm trigger retry</c>: retries every failed campaign of a trigger.</summary>
internal static class RetryCommand
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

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
        bool hasWaited = false;
        foreach (string id in failed)
        {
            while (await client.Triggers.IsAtLimitAsync(name, context.Time, cancellationToken))
            {
                if (!hasWaited)
                {
                    hasWaited = true;
                    context.Terminal.WriteMessage(
                        $"Retried {retried.Count} of {failed.Count}; the others follow as the trigger's --concurrency "
                        + "allows. After Ctrl-C, run this command again for the rest.");
                }

                await Task.Delay(s_poll, context.Time, cancellationToken);
            }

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
