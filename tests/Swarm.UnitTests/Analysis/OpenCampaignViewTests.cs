using Swarm.Analysis.Findings;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Display;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>What the analysis and the dashboard make of a campaign whose program adds its steps.</summary>
public sealed class OpenCampaignViewTests
{
    private readonly ScriptedCampaign _campaign = new();

    [Fact]
    public void The_critical_path_follows_what_the_program_has_awaited()
    {
        for (int round = 0; round < 1000; round++)
        {
            Run($"round-{round}");
        }

        CampaignTrace trace = _campaign.Trace(ActivityState.Completed) with { Program = ProgramState.Completed };

        Assert.Equal(Enumerable.Range(0, 1000), Swarm.Analysis.Traces.CriticalPath.Of(trace).Select(step => step.Index));
    }

    [Fact]
    public void An_end_is_estimated_only_once_the_program_has_ended()
    {
        Array.ForEach(["round-1", "round-2", "round-3", "round-4", "round-5"], Run);
        _campaign.Begin(_campaign.Add("round-6"), "a");
        CampaignTrace trace = _campaign.Trace(ActivityState.Running);

        Assert.Null(Predictions.None.EstimateEnd(trace with { Program = ProgramState.Running }));
        Assert.NotNull(Predictions.None.EstimateEnd(trace with { Program = ProgramState.Completed }));
    }

    [Fact]
    public void What_the_program_has_excused_is_no_problem_until_it_is_retried()
    {
        int tried = _campaign.Mark(_campaign.Add("tried"), ActivityState.Failed, ErrorCode.ExitCode, "exit code 3");
        int dropped = _campaign.Mark(_campaign.Add("dropped"), ActivityState.Canceled, ErrorCode.Canceled);
        CampaignTrace trace = _campaign.Trace(ActivityState.Completed).Excusing([tried, dropped]);

        Finding only = Assert.Single(CampaignAnalyzer.Analyze(trace, AnalysisContext.Empty).Findings);

        Assert.Equal(Severity.Info, only.Severity);
        Assert.Equal(0, StateCounts.Of(trace.Activities)[StateStyle.Failed]);
        TraceChange again = new(ScriptedCampaign.At(9), tried, ActivityState.Failed);
        Assert.Equal(1, StateCounts.Of(trace.With([again]).Activities)[StateStyle.Failed]);
    }

    private void Run(string name)
    {
        int step = _campaign.Mark(_campaign.Add(name), ActivityState.Created);
        _campaign.Succeed(step, "a", 2);
        _campaign.Now += 0.1;
    }
}
