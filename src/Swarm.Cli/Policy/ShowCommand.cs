using System.CommandLine;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Policy;

/// <summary><c>swarm policy show</c>: shows the scheduling policy, and what it has learned or was advised.</summary>
internal static class ShowCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("show", "Show the scheduling policy, and what it has learned or was advised"),
        _ => 0,
        async (_, context, cancellationToken) =>
        {
            using SwarmClient client = context.Connect();
            context.Output.Write(ReportOf(await client.Policy.ShowAsync(cancellationToken), context.Form));
            return ExitCode.Done;
        });

    /// <summary>A table has only the parts of the policy in force. JSON always has all.</summary>
    internal static Report ReportOf(PolicyReport policy, OutputForm form)
    {
        PolicyReport.Settings settings = policy.Current;
        bool Shows(string name) => form != OutputForm.Table || settings.Name == name;
        Report report = new Report()
            .Field("policy", "policy", settings.Name)
            .Field("setBy", "set by", policy.SetAt is null
                ? new Cell("", $"nobody: it is 'agreement.policy' of agent {policy.Agent}") : Cell.Of(policy.SetBy))
            .Field("setMicros", "set at", Cell.Of(policy.SetAt))
            .WithQuiet(settings.Name);
        if (Shows("weighted"))
        {
            report.Field("weightsPermille", "weights", new Cell(
                WeightList.Names.Zip(settings.Weights).ToDictionary(one => one.First, one => (long)one.Second),
                WeightList.Format(settings.Weights)));
        }

        if (Shows("llm"))
        {
            AddAdvice(report, policy);
        }

        return !Shows("bandit") ? report : report.Table("estimates", "lowest chances of success", Grid.Of(
            policy.Estimates,
            new Column<PolicyReport.Estimate>("agent", "agent", one => Cell.Of(one.Agent)),
            new("owner", "owner", one => Cell.Of(one.Owner)),
            new("kind", "step", one => Cell.Of(one.Kind)),
            new("runs", "runs", one => Cell.Of(one.Runs), IsNumber: true),
            new("successPermille", "success",
                one => new Cell((long)one.SuccessPermille, $"{one.SuccessPermille / 10} %"), IsNumber: true)));
    }

    private static void AddAdvice(Report report, PolicyReport policy) => report
        .Field("objectives", "objectives", policy.Current.Objectives)
        .Field("adviser", "adviser", policy.Current.Adviser)
        .Field("callsPerHour", "calls per hour", Cell.Of(policy.Current.CallsPerHour))
        .Field("nextCallMicros", "budget allows a call", policy.NextCall > TimeSpan.Zero
            ? new Cell((long)policy.NextCall.TotalMicroseconds, $"in {Quantities.Duration(policy.NextCall)}")
            : new Cell(0L, "now"))
        .Field("answers", "answers", Cell.Of(policy.Answers))
        .Field("fallbacks", "fallbacks", Cell.Of(policy.Fallbacks))
        .Field("problem", "last call", Cell.Of(policy.Problem, Tone.Bad))
        .Table("decisions", "recent decisions", Grid.Of(
            policy.Decisions,
            new Column<PolicyReport.Decision>("campaign", "campaign", one => Cell.Id(one.Campaign)),
            new("activity", "activity", one => Cell.Of(one.Activity)),
            new("action", "action", one => Cell.Of(one.Action)),
            new("ageMicros", "age", one => Cell.Of(one.Age), IsNumber: true),
            new("reason", "reason", one => Cell.Reason(one.Reason))));
}
