using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Formats plans as reports.</summary>
internal static class PlanReports
{
    /// <summary>The plan of an agent. That of a resumed campaign shows its forecast instead of the placement.</summary>
    internal static Report Of(string name, CampaignPlan plan)
    {
        Report report = new Report()
            .Field("name", "campaign", name)
            .Field("placementChecked", "", new Cell(true, ""))
            .Field("waves", "waves", Cell.Of(plan.Activities.Select(one => one.Wave + 1).DefaultIfEmpty(0).Max()))
            .Field("bytesToMove", "to transfer", Cell.Bytes(plan.BytesToMove));
        Column<PlannedActivity>[] columns = [new("activity", "activity", a => Cell.Of(a.Name)), .. PlacementColumns()];
        if (plan.ResumedFrom.Length > 0)
        {
            Cell Count(ReuseForecast forecast) => Cell.Of(plan.Activities.Count(one => one.Forecast == forecast));
            report = report.Field("resumedFrom", "resumes", plan.ResumedFrom)
                .Field("reused", "would be reused", Count(ReuseForecast.Reused))
                .Field("runs", "would run", Count(ReuseForecast.Runs))
                .Field("depends", "may run", Count(ReuseForecast.Depends));
            columns =
            [
                columns[0],
                .. columns[1..].Select(column => column with { Title = "" }),
                new("forecast", "forecast", a => Cell.Of(ForecastOf(a)), Rank: Rank.High),
                new("reason", "reason", ReasonOf, Rank: Rank.High),
            ];
        }

        return report.Table("activities", "", Grid.Of(plan.Activities, columns))
            .Lines("problems", "no agent can run", plan.Problems, Tone.Bad)
            .WithQuiet(plan.Activities.Select(activity => activity.Name));
    }

    /// <summary>
    /// The plan without an agent. JSON output has the keys of <see cref="Of"/> too, with empty values.
    /// </summary>
    internal static Report WithoutAgent(CampaignGraph graph)
    {
        int[] waves = Waves.Of(graph);
        int[] order = [.. Enumerable.Range(0, waves.Length).OrderBy(index => waves[index])];
        return new Report()
            .Field("name", "campaign", graph.Name)
            .Field("placementChecked", "", new Cell(false, ""))
            .Field("waves", "waves", Cell.Of(waves.DefaultIfEmpty(-1).Max() + 1))
            .Field("bytesToMove", "", new Cell(0L, ""))
            .Table("activities", "", Grid.Of(
                order,
                new Column<int>("activity", "activity", i => Cell.Of(graph.Activities[i].Name)),
                new("wave", "wave", i => Cell.Of(waves[i]), IsNumber: true),
                new("plugin", "plugin", i => Cell.Of(graph.Activities[i].Plugin)),
                new("placement", "placement", i => Cell.Of(graph.Activities[i].Placement.ToString())),
                new("needs", "needs", i => Cell.Of(graph.Activities[i].Resources)),
                new("best", "", _ => Cell.Of("")),
                new("others", "", _ => Cell.Of([])),
                new("moveBytes", "", _ => Cell.Bytes(0)),
                new("waitMicros", "", _ => Cell.Of(TimeSpan.Zero)),
                new("runMicros", "", _ => Cell.Of(TimeSpan.Zero))))
            .Lines("problems", "", [])
            .WithQuiet(order.Select(index => graph.Activities[index].Name));
    }

    /// <summary>Candidate agents with their estimated costs.</summary>
    internal static Grid Candidates(IReadOnlyList<Candidate> candidates) => Grid.Of(
        candidates,
        new Column<Candidate>("agent", "agent", c => Cell.Of(c.Agent)),
        new("waitMicros", "wait", c => Cell.Of(c.Wait), IsNumber: true),
        new("moveBytes", "transfer", c => Cell.Bytes(c.MoveBytes), IsNumber: true),
        new("moveMicros", "transfer time", c => Cell.Of(c.Move), IsNumber: true, Rank: Rank.Low),
        new("runMicros", "runtime", c => Cell.Of(c.Run), IsNumber: true),
        new("totalMicros", "total", c => Cell.Of(c.Total), IsNumber: true, Rank: Rank.High),
        new("ageMicros", "estimate age", c => Cell.Of(c.Age), IsNumber: true, Rank: Rank.Low),
        new("refusal", "ineligible because", c => Cell.Reason(c.Refusal, Tone.Bad), Rank: Rank.High));

    private static Column<PlannedActivity>[] PlacementColumns() =>
    [
        new("wave", "wave", a => Cell.Of(a.Wave), IsNumber: true),
        new("best", "best agent", a => Best(a) is { } best ? Cell.Of(best.Agent) : Cell.Of("none", Tone.Bad)),
        new("others", "other agents", a => Cell.Of([.. Eligible(a).Skip(1).Select(candidate => candidate.Agent)]),
            Rank: Rank.Low),
        new("moveBytes", "transfer", a => Cell.Bytes(Best(a)?.MoveBytes ?? 0), IsNumber: true),
        new("waitMicros", "est. wait", a => Cell.Of(Best(a)?.Wait ?? default), IsNumber: true),
        new("runMicros", "est. runtime", a => Cell.Of(Best(a)?.Run ?? default), IsNumber: true),
    ];

    private static string ForecastOf(PlannedActivity activity) => activity.Forecast switch
    {
        ReuseForecast.Reused => "reused",
        ReuseForecast.Runs => "runs",
        _ => "depends",
    };

    private static Cell ReasonOf(PlannedActivity activity) =>
        Cell.Of(activity.ForecastReason) with { IsEssential = activity.Forecast == ReuseForecast.Runs };

    private static IEnumerable<Candidate> Eligible(PlannedActivity activity) =>
        activity.Candidates.Where(candidate => candidate.Refusal.Length == 0);

    private static Candidate? Best(PlannedActivity activity) => Eligible(activity).FirstOrDefault();
}
