using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Finds the root causes of a campaign's failures and delays. Equal inputs give equal results.</summary>
public static class CampaignAnalyzer
{
    public static CampaignAnalysis Analyze(CampaignTrace trace, AnalysisContext context)
    {
        AnalysisScope scope = new(trace, context);
        List<Setback> setbacks = Setback.Of(trace);
        OutcomeTable successes = new(trace);
        List<RunSample> runs = RunSamples.Of(scope);
        List<Finding> slowAgents = SlowAgentRule.Find(scope, runs);

        // The rules about sites and agents come first and mark the setbacks that they account for.
        List<Finding> findings = SiteRule.Find(scope, setbacks);
        findings.AddRange(LostAgentRule.Find(scope, setbacks));
        findings.AddRange(BadAgentRule.Find(scope, setbacks, successes));
        findings.AddRange(new FailedActivityRule(scope, successes).Find(setbacks));
        findings.AddRange(CanceledRule.Find(scope));
        findings.AddRange(UndersizedRule.Find(scope));
        findings.AddRange(ProgramRule.Find(scope));
        findings.AddRange(ResultRule.Find(scope));
        findings.AddRange(OutageRule.Find(scope));
        findings.AddRange(StallRule.Find(scope));
        findings.AddRange(SiteDelayRule.Find(scope));
        findings.AddRange(slowAgents);
        findings.AddRange(StragglerRule.Find(scope, runs, [.. slowAgents.SelectMany(finding => finding.Activities)]));

        Finding[] ordered =
        [
            .. findings.OrderByDescending(finding => finding.Severity)
                .ThenBy(finding => finding.Rule == FailedActivityRule.Others)
                .ThenByDescending(finding => finding.Blocked)
                .ThenBy(finding => finding.Micros)
                .Select(finding => trace.IsFromPegasus ? InPegasusTerms(finding) : finding)
                .Select((finding, index) => WithCost(finding) with { Id = $"F{index + 1}" }),
        ];
        return new CampaignAnalysis(Summarize(trace, ordered), ordered);
    }

    private static Finding InPegasusTerms(Finding finding) => finding with
    {
        NextSteps = [.. finding.NextSteps.Select(step => step with { Text = PegasusTerms.Translate(step.Text) })],
    };

    private static Finding WithCost(Finding finding)
    {
        string work = finding.BadputMicros == 0 ? "" : $" and {Quantities.Duration(finding.BadputMicros)} of work";
        return finding.WastedAttempts == 0 ? finding : finding with
        {
            Details = [.. finding.Details, $"It cost {Quantities.Count(finding.WastedAttempts, "attempt")}{work}."],
        };
    }

    private static string Summarize(CampaignTrace trace, Finding[] findings)
    {
        ActivityCounts counts = trace.Activities.Aggregate(default(ActivityCounts), (sum, one) => sum.Plus(one));
        (int, string) Of(Severity severity, string noun) =>
            findings.Count(finding => finding.Severity == severity) is var count && count == 1
                ? (count, noun) : (count, noun + "s");
        string found =
            Join(Of(Severity.Error, "root cause"), Of(Severity.Warning, "warning"), Of(Severity.Info, "note"));
        return $"{Quantities.Activities(counts.Total)}: {counts.Describe()}. "
            + (findings.Length == 0 ? "No problems were found." : $"Found {found}.");
    }

    private static string Join(params (int Count, string What)[] parts) => string.Join(
        ", ", parts.Where(part => part.Count > 0).Select(part => Quantities.Count(part.Count, part.What, part.What)));
}
