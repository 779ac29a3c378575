using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Activity;

/// <summary><c>swarm activity cancel</c>: cancels one activity and skips those that depend on it.</summary>
internal static class CancelCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(ActivitySelector Activity, string Reason);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> activity = ActivitySelector.CreateArgument();
        Option<string?> reason = new("--reason", "-r") { Description = "Reason to record with the activity" };
        return binder.Bind(
            new Command("cancel", "Cancel an activity and skip its dependants; 'campaign retry' reopens them")
            {
                activity, reason,
            },
            parsed => new Options(
                ActivitySelector.Parse(parsed.GetRequiredValue(activity)), parsed.GetValue(reason) ?? ""),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdToChangeAsync(options.Activity.Campaign, cancellationToken);
        bool canceled =
            await client.CancelActivitiesAsync(id, [options.Activity.Activity], options.Reason, cancellationToken) > 0;
        context.Output.Write(new Report()
            .Field("campaign", "campaign", id)
            .Field("activity", "activity", options.Activity.Activity)
            .Field("canceled", "canceled", canceled ? Cell.Of(true) : new Cell(false, "no, it had already ended"))
            .WithQuiet(options.Activity.Activity));
        return ExitCode.Done;
    }
}
