using System.CommandLine;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Activity;

/// <summary>
/// <c>swarm activity explain</c>: explains why an activity is waiting, or why it was placed on its agent.
/// </summary>
internal static class ExplainCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(ActivitySelector Activity);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> activity = ActivitySelector.CreateArgument();
        return binder.Bind(
            new Command(
                "explain", "Explain why an activity is waiting, or why it was placed on its agent") { activity },
            parsed => new Options(ActivitySelector.Parse(parsed.GetRequiredValue(activity))),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        Explanation explanation = await client.ExplainActivityAsync(
            options.Activity.Campaign, options.Activity.Activity, cancellationToken);
        context.Output.Write(new Report()
            .Lines("reasons", "", context.Form == OutputForm.Table
                ? [.. explanation.Reasons.SelectMany(CampaignReports.LinesOf)] : explanation.Reasons)
            .Table("candidates", "candidate agents, lowest cost first", PlanReports.Candidates(explanation.Candidates))
            .WithQuiet(explanation.Reasons));
        return ExitCode.Done;
    }
}
