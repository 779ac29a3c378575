using System.Text.Json;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.UnitTests.Core.Status;

/// <summary>What an agent that only reads a log sees of it, and what a client of that agent concludes.</summary>
internal sealed class ObservedRun
{
    private readonly CoreDriver _driver = new(1, "reader");
    private readonly Dictionary<CampaignId, CampaignGraph> _graphs = [];

    /// <param name="log">The entries.</param>
    /// <param name="reword">Applied to the entries' texts, and again to all that the agent tells a client.</param>
    internal ObservedRun(IEnumerable<AgentInput.LogEntryRead> log, Func<string, string> reword)
    {
        Reword = reword;
        foreach (AgentInput.LogEntryRead entry in log)
        {
            IReadOnlyList<Effect> effects = _driver.Step(entry with { Event = Reworded(entry.Event) });
            Now = Now.Plus(1_000);
            foreach (AgentEvent seen in effects.OfType<Effect.Observe>().Select(effect => effect.Event))
            {
                OnEvent(seen);
            }

            Stalls.AddRange(Queries.Stalls.All(Now, []).Select(one => one.Stall));
        }
    }

    internal List<CampaignChange> Changes { get; } = [];

    /// <summary>The stalls after each entry.</summary>
    internal List<Stall> Stalls { get; } = [];

    internal List<ulong> Ignored { get; } = [];

    internal CoreQueries Queries => _driver.Core.Queries;

    /// <summary>The explanations of all activities at the end.</summary>
    internal IEnumerable<StatusNote> Reasons => _graphs.Values.SelectMany(
        graph => Enumerable.Range(0, graph.Activities.Count).SelectMany(i => Queries.Reasons(graph.Id, i, Now)));

    /// <summary>Everything that was decided, without the texts.</summary>
    internal string[] Decisions =>
    [
        .. Changes.Select(one => $"{one with { Message = "" }} {Describe(one.Facts)}"),
        .. Stalls.Select(one => $"{one.First} {one.Count} {Describe(one.Facts)}"),
        .. Reasons.Select(one => Describe(one.Facts)),
        .. Ignored.Select(sequence => $"entry {sequence} is ignored"),
    ];

    /// <summary>The findings, without the texts that they quote.</summary>
    internal string[] Findings =>
    [
        .. from graph in _graphs.Values
           from one in CampaignAnalyzer.Analyze(TraceOf(graph), ContextOf(graph)).Findings
           select $"{one.Rule} {one.Severity} {one.Title} {one.Origin} {one.Agent} {one.Attempt} {one.Blocked} "
               + $"{one.WastedAttempts} {one.BadputMicros} [{string.Join(' ', one.Activities)}] "
               + string.Join("; ", one.NextSteps.Select(step => step.Command)),
    ];

    internal string[] Statistics =>
        [.. _graphs.Values.Select(graph => JsonSerializer.Serialize(CampaignStatistics.Of(TraceOf(graph))))];

    private Func<string, string> Reword { get; }

    // The driver takes a millisecond for each entry.
    private Instant Now { get; set; }

    private static string Describe(StatusFacts facts) => Convert.ToHexString(
        FactsSnapshot.Save(facts with { Covered = facts.Covered is { } old ? ("", old.Wait) : null }).Span);

    private void OnEvent(AgentEvent seen)
    {
        switch (seen)
        {
            case AgentEvent.CampaignAccepted accepted:
                _graphs[accepted.Graph.Id] = accepted.Graph;
                Changes.Add(accepted.Change);
                break;
            case AgentEvent.CampaignGrown grown:
                _graphs[grown.Graph.Id] = grown.Graph;
                break;
            case AgentEvent.CampaignChanged changed:
                Changes.Add(changed.Change);
                break;
            case AgentEvent.EntryIgnored ignored:
                Ignored.Add(ignored.Sequence);
                break;
        }
    }

    private CampaignTrace TraceOf(CampaignGraph graph) => CampaignTrace.Of(graph).With(
        Changes.Where(one => one.Campaign == graph.Id).Select(one =>
            new TraceChange(one.BrokerMicros, one.Activity, one.State, one.Attempt.Number, one.Agent?.Text ?? "")
            {
                Code = one.Code,
                Message = Reword(one.Message),
                Facts = one.Facts,
                Figures = one.Figures,
            })) with
    {
        NowMicros = Changes[^1].BrokerMicros + 600_000_000,
    };

    private AnalysisContext ContextOf(CampaignGraph graph) => new()
    {
        Waits =
        [
            .. Queries.Stalls.Of(graph.Id, Now, []).Select(
                one => new CampaignWait(one.Name, one.Count, Reword(one.Reason), one.Remedy) { Facts = one.Facts }),
        ],
        Explanations = Enumerable.Range(0, graph.Activities.Count).ToDictionary(i => i, i =>
        {
            IReadOnlyList<StatusNote> reasons = Queries.Reasons(graph.Id, i, Now);
            return new Explanation([.. reasons.Select(one => Reword(one.Text))], [])
            {
                Waits = [.. reasons.Where(one => one.Facts.Wait is not null).Select(WaitOf)],
            };
        }),
    };

    private (Wait, string) WaitOf(StatusNote reason) => (reason.Facts.Wait!, Reword(reason.Text));

    private LogEntry Reworded(LogEntry entry) => entry switch
    {
        LogEntry.Running running => running with
        {
            Runs = [.. running.Runs.Select(run => run with { Note = Reword(run.Note) })],
        },
        LogEntry.Finished finished => finished with
        {
            Runs = [.. finished.Runs.Select(run => run with { Outcome = Reworded(run.Outcome) })],
        },
        LogEntry.WorkersOffered offered => offered with
        {
            Offer = offered.Offer with
            {
                Problems = [.. offered.Offer.Problems.Select(one => one with { Text = Reword(one.Text) })],
            },
        },
        LogEntry.CampaignCanceled canceled => canceled with { Reason = Reword(canceled.Reason) },
        _ => entry,
    };

    private ActivityOutcome Reworded(ActivityOutcome outcome) => outcome switch
    {
        ActivityOutcome.Succeeded succeeded => succeeded with { Warning = Reword(succeeded.Warning) },
        ActivityOutcome.Failed failed => failed with { Message = Reword(failed.Message) },
        ActivityOutcome.Released released => released with { Message = Reword(released.Message) },
        _ => outcome,
    };
}
