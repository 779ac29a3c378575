using System.CommandLine;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli;

/// <summary><c>swarm status</c>: says whether the swarm is healthy, and names each problem with its remedy.</summary>
internal static class StatusCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("status", "Say whether the swarm is healthy, and what to do if not; exits with 1 for a problem"),
        _ => 0,
        async (_, context, cancellationToken) =>
        {
            using SwarmClient client = (context with { Notices = null }).Connect();
            HealthReport health = await client.Health.OfSwarmAsync(cancellationToken) ?? throw new SwarmException(
                ErrorCode.PeerRefused, "This agent is too old for 'swarm status'. Upgrade it, or use --agent.");
            context.Output.Write(ReportOf(health, context.Form));
            return health.Problems.Count == 0 ? ExitCode.Done : ExitCode.Failed;
        });

    /// <summary>Adds the problems and the notes to a report.</summary>
    internal static Report With(this Report report, HealthReport? health) => report
        .Lines("problems", "problems", LinesOf(health, notes: false), Tone.Bad)
        .Lines("notes", "notes", LinesOf(health, notes: true));

    private static string[] LinesOf(HealthReport? health, bool notes) =>
        [.. (health?.Findings ?? []).Where(one => one.IsNote == notes).Select(one => $"{one.Check}: {one}")];

    private static Report ReportOf(HealthReport health, OutputForm form)
    {
        int count = health.Problems.Count;
        Report report = new Report()
            .Field("healthy", "swarm", count == 0
                ? new Cell(true, "healthy", Tone.Good) : new Cell(false, Quantities.Count(count, "problem"), Tone.Bad))
            .Field("members", "members", Cell.Of(health.Members))
            .Table("workers", "workers", Worker.ListCommand.GridOf(health.Workers))
            .WithQuiet(health.Problems.Select(one => $"{one.Check} {one.Subject}".TrimEnd()).Distinct());
        if (form != OutputForm.Json)
        {
            string[] Lines(bool notes) =>
            [
                .. health.Findings.Where(one => one.IsNote == notes)
                    .SelectMany(one => new[] { $"{one.Check}: {one.What}", $"  -> {one.Remedy}" }),
            ];
            return report.Lines("problems", "problems", Lines(false), Tone.Bad)
                .Lines("notes", "notes", Lines(true), Tone.Faint);
        }

        return report.Table("findings", "", Grid.Of(
            health.Findings,
            new Column<HealthReport.Finding>("check", "", one => Cell.Of(one.Check)),
            new("severity", "", one => Cell.Of(one.IsNote ? "note" : "problem")),
            new("subject", "", one => Cell.Of(one.Subject)),
            new("what", "", one => Cell.Of(one.What)),
            new("remedy", "", one => Cell.Of(one.Remedy))));
    }
}
