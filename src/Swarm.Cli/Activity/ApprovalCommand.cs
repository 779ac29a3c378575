using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Activity;

/// <summary><c>swarm activity approve</c> and <c>reject</c>: decide an activity that waits for its owner.</summary>
internal static class ApprovalCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(ActivitySelector Activity, bool Approves, string Reason);

    internal static Command Create(CommandBinder binder, bool approves)
    {
        Argument<string[]> activity = ActivitySelector.CreateArgument();
        Option<string?> reason = new("--reason", "-r") { Description = "Reason to record with the decision" };
        Command command = approves
            ? new("approve", "Approve an activity that waits for you, so that its dependants run")
            : new("reject", "Reject an activity that waits for you; 'campaign retry' asks again");
        command.Add(activity);
        command.Add(reason);
        return binder.Bind(
            command,
            parsed => new Options(
                ActivitySelector.Parse(parsed.GetRequiredValue(activity)), approves, parsed.GetValue(reason) ?? ""),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdToChangeAsync(options.Activity.Campaign, cancellationToken);
        string name = options.Activity.Activity;
        bool isNew = await (options.Approves
            ? client.ApproveAsync(id, name, options.Reason, cancellationToken)
            : client.RejectAsync(id, name, options.Reason, cancellationToken));
        string decision = options.Approves ? "approved" : "rejected";
        string earlier = options.Approves ? "approved" : "rejected or canceled";
        context.Output.Write(new Report()
            .Field("campaign", "campaign", id)
            .Field("activity", "activity", name)
            .Field("decision", "decision", decision)
            .Field("changed", "changed", isNew ? Cell.Of(true) : new Cell(false, $"no, it was {earlier} before"))
            .WithQuiet(name));
        return ExitCode.Done;
    }
}
