using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign cancel</c>: cancels all unfinished activities of a campaign.</summary>
internal static class CancelCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, string Reason, bool Now = false);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.Required();
        Option<string> reason = new("--reason", "-r")
        {
            Description = "Reason to record with the campaign",
        };
        Option<bool> now = new("--now")
        {
            Description = "End a program that awaits its steps at once, without its clean-up and its hooks",
        };
        return binder.Bind(
            new Command("cancel", "Cancel a campaign; has no effect if it has already ended") { campaign, reason, now },
            parsed =>
                new Options(parsed.GetRequiredValue(campaign), parsed.GetValue(reason) ?? "", parsed.GetValue(now)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdToChangeAsync(options.Campaign, cancellationToken);
        IReadOnlyList<CampaignWait> waits = await client.ListWaitsAsync(id, cancellationToken);
        bool canceled = await client.CancelCampaignAsync(id, options.Reason, options.Now, cancellationToken);
        context.Terminal.Warn(
        [
            .. waits.Where(wait => canceled && wait.IsLease)
                .Select(wait => $"{wait.Subject} may run on until the unreachable host is back"),
        ]);
        context.Output.Write(new Report()
            .Field("campaign", "campaign", id)
            .Field("canceled", "canceled", canceled ? Cell.Of(true) : new Cell(false, "no, it had already ended"))
            .WithQuiet(id));
        context.Terminal.WriteMessage(
            canceled ? await DescribeStopAsync(client, id, context, cancellationToken) : []);
        return ExitCode.Done;
    }

    /// <summary>The lines about the clean-up of a canceled program; none for any other campaign.</summary>
    internal static async Task<string[]> DescribeStopAsync(
        SwarmClient client, string id, CommandContext context, CancellationToken cancellationToken)
    {
        CampaignSummary summary = await client.SummaryOfAsync(id, cancellationToken);
        if (summary.Program == ProgramState.None || summary.State.IsFinal())
        {
            return summary.Program == ProgramState.Canceled ? ["It has ended at once, without any clean-up."] : [];
        }

        string again = $"  end it at once, without its clean-up: swarm campaign cancel {id}{context.AgentFlag}";
        string line = await LaunchRecorder.CommandLineOfAsync(client, id, cancellationToken);
        if (summary.Program != ProgramState.Absent)
        {
            // The swarm misses a program only after a minute.
            return
            [
                "Its started at-most-once steps, its clean-up and its hooks still run.",
                $"  if its program has just died, run it: {ResumeCommand.ToContinue(line, id)}",
                again,
            ];
        }

        return
        [
            "Its program is not running, so its clean-up has not run.",
            $"  run it: {ResumeCommand.ToContinue(line, id)}",
            again,
        ];
    }
}
