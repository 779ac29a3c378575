using System.CommandLine;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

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
            context.Output.Write(ReportOf(await ReadAsync(client, cancellationToken), context.Form));
            return ExitCode.Done;
        });

    internal static Task<V1.PolicyStatus> ReadAsync(SwarmClient client, CancellationToken cancellationToken) =>
        client.Connection.CallAsync(
            (c, r, o) => c.ShowPolicyAsync(r, o), new V1.ShowPolicyRequest(), cancellationToken);

    /// <summary>A table has only the parts of the policy in force. JSON always has all.</summary>
    internal static Report ReportOf(V1.PolicyStatus policy, OutputForm form)
    {
        V1.PolicySettings settings = policy.Settings;
        bool Shows(string name) => form != OutputForm.Table || settings.Name == name;
        Report report = new Report()
            .Field("policy", "policy", settings.Name)
            .Field("setBy", "set by", policy.Revision == 0
                ? new Cell("", $"nobody: it is 'agreement.policy' of agent {policy.Agent}") : Cell.Of(policy.SetBy))
            .Field("setMicros", "set at", Cell.Of(policy.Revision == 0 ? null : CampaignMapper.At(policy.SetMicros)))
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
            new Column<V1.PolicyStatus.Types.Estimate>("agent", "agent", one => Cell.Of(one.Agent)),
            new("owner", "owner", one => Cell.Of(one.Owner)),
            new("kind", "step", one => Cell.Of(one.Kind)),
            new("runs", "runs", one => Cell.Of(one.Runs), IsNumber: true),
            new("successPermille", "success",
                one => new Cell((long)one.SuccessPermille, $"{one.SuccessPermille / 10} %"), IsNumber: true)));
    }

    private static void AddAdvice(Report report, V1.PolicyStatus policy) => report
        .Field("objectives", "objectives", policy.Settings.Objectives)
        .Field("adviser", "adviser", policy.Settings.Adviser)
        .Field("callsPerHour", "calls per hour", Cell.Of(policy.Settings.CallsPerHour))
        .Field("nextCallMicros", "budget allows a call", policy.NextCallMicros > 0
            ? new Cell(policy.NextCallMicros, $"in {Quantities.Duration(CampaignMapper.Span(policy.NextCallMicros))}")
            : new Cell(0L, "now"))
        .Field("answers", "answers", Cell.Of(policy.Answers))
        .Field("fallbacks", "fallbacks", Cell.Of(policy.Fallbacks))
        .Field("problem", "last call", Cell.Of(policy.Problem, Tone.Bad))
        .Table("decisions", "recent decisions", Grid.Of(
            policy.Decisions,
            new Column<V1.PolicyStatus.Types.Decision>("campaign", "campaign", one => Cell.Id(one.Advice.CampaignId)),
            new("activity", "activity", one => Cell.Of(one.ActivityName)),
            new("action", "action", one => Cell.Of(one.Advice.Action)),
            new("ageMicros", "age", one => Cell.Of(CampaignMapper.Span(one.AgeMicros)), IsNumber: true),
            new("reason", "reason", one => Cell.Reason(one.Advice.Reason))));
}
