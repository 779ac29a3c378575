using System.CommandLine;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Trigger;

/// <summary><c>swarm trigger list</c>: lists the caller's triggers, or all for an operator.</summary>
internal static class ListCommand
{
    private sealed record Options;

    internal static Command Create(CommandBinder binder) =>
        binder.Bind(new Command("list", "List your triggers; an operator sees all"), _ => new Options(), RunAsync);

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        IReadOnlyList<TriggerStatus> triggers = await client.Triggers.ListAsync(cancellationToken);
        context.Output.Write(TriggerReports.Of(triggers));
        if (triggers.Count == 0)
        {
            context.Terminal.WriteMessage("No triggers. Add one with 'swarm trigger add'.");
        }

        context.Terminal.Warn(triggers.SelectMany(
            one => (one.Backlog?.Examples ?? []).Select(example => $"trigger '{one.Settings.Name}': {example}")));
        context.Terminal.Warn(((await client.Health.OfAgentAsync(cancellationToken))?.Findings ?? [])
            .Where(one => one is { Check: "trigger", IsOfBacklog: false }).Select(one => $"{one}"));
        return ExitCode.Done;
    }
}
