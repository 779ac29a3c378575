using System.CommandLine;
using Swarm.Agent.Programs;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary><c>swarm campaign retry</c>: runs unsuccessful activities again, and those with lost results.</summary>
internal static class RetryCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, IReadOnlyList<string> Activities);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.Required();
        Argument<string[]> activities = new("ACTIVITY")
        {
            Description = "Activities to retry (default: all that did not succeed, or whose final outputs are lost)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        return binder.Bind(
            new Command("retry", "Run unsuccessful activities again and remake lost results, as submitted")
            {
                campaign, activities,
            },
            parsed => new Options(parsed.GetRequiredValue(campaign), parsed.GetValue(activities) ?? []),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdToChangeAsync(options.Campaign, cancellationToken);
        if (context.Local is { } local)
        {
            // A missing tool is a common cause of failure, and the user may have put it on PATH since.
            new CampaignPaths(local.Path).Set(Model.CampaignId.Parse(id), context.Variable("PATH"));
        }

        (int reopened, int lost, string warning) =
            await client.RetryWithLossesAsync(id, options.Activities, cancellationToken);
        context.Terminal.Warn(warning.Length == 0 ? [] : [warning]);
        context.Output.Write(new Report()
            .Field("campaign", "campaign", id)
            .Field("reopened", "retried", Cell.Of(reopened))
            .Field("lost", "lost results", new Cell((long)lost, lost == 0 ? "" : $"{lost}"))
            .WithQuiet(id));
        string commandLine = await LaunchRecorder.CommandLineOfAsync(client, id, cancellationToken);
        string instead = ResumeCommand.IsOfTrigger(commandLine)
            ? "'swarm trigger update', and touch the file or marker that fired it"
            : $"'swarm campaign run FILE --resume {id}{context.AgentFlag}' instead";
        context.Terminal.WriteMessage(reopened == 0
            ? $"There was nothing {(warning.Length > 0 ? "else " : "")}to retry."
            : "The retry uses the commands and files as they were submitted. If you have changed one, run "
                + $"{instead}.\nFollow it with 'swarm campaign watch {id}{context.AgentFlag}'.");
        return ExitCode.Done;
    }
}
