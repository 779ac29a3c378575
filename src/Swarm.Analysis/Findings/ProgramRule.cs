using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Analysis.Findings;

/// <summary>Reports a program that is gone or has ended early, and the failures that it has handled.</summary>
internal static class ProgramRule
{
    internal const string Absent = "program-absent";
    internal const string Failed = "program-failed";
    internal const string Stopped = "program-stopped";
    internal const string Handled = "handled-failure";

    internal static IEnumerable<Finding> Find(AnalysisScope scope)
    {
        CampaignTrace trace = scope.Trace;
        if (trace.Program == ProgramState.Absent)
        {
            yield return OfAbsent(scope);
        }

        if (trace is { Program: ProgramState.Canceled, ProgramFailure: not "" })
        {
            yield return new Finding(Stopped, Severity.Warning, "The campaign was canceled")
            {
                Evidence = AnalysisScope.Line(trace.ProgramFailure),
                Micros = scope.Now,
                NextSteps = [scope.ResumeStep()],
            };
        }

        // Otherwise the failure of a step is the root cause.
        if (trace.Program == ProgramState.Failed && (trace.ProgramFailure.Length > 0
            || !trace.Activities.Any(one => one is { State: ActivityState.Failed, IsExcused: false })))
        {
            yield return new Finding(Failed, Severity.Error, "The campaign's program has failed")
            {
                Evidence = trace.HasMessages ? AnalysisScope.Line(trace.ProgramFailure) : AnalysisScope.NoMessage,
                Details = ["Its unfinished steps were canceled."],
                Micros = scope.Now,
                NextSteps = [scope.ResumeStep()],
            };
        }

        TracedActivity[] handled =
            [.. trace.Activities.Where(one => one is { State: ActivityState.Failed, IsExcused: true })];
        if (handled is [var first, ..])
        {
            int[] indexes = [.. handled.Select(one => one.Index)];
            yield return new Finding(
                Handled, Severity.Info, $"{scope.Subject(indexes)} failed, which the program has handled")
            {
                Evidence = first.Message.Length > 0
                    ? AnalysisScope.Line(MessageLayout.Headline(first.Message)) : $"error code {first.Code}",
                Activities = indexes,
                Micros = first.SinceMicros,
                NextSteps = [scope.ActivityStep("See its inputs and attempts", "show", first)],
            };
        }
    }

    // Only the owner and operators get the campaign's command line.
    private static Finding OfAbsent(AnalysisScope scope)
    {
        Sdk.Views.CampaignWait? wait = scope.Context.Waits.FirstOrDefault(one => one.IsForProgram);
        string command = wait?.Command ?? ResumeCommand.ToContinue("", scope.Trace.Id);
        return new Finding(Absent, Severity.Warning, "The campaign's program is not running")
        {
            Evidence = wait?.Reason ?? "it was interrupted, or has been silent for a minute",
            Details = ["Until it runs again, the campaign gets no further steps and cannot end."],
            Micros = scope.Now,
            NextSteps =
            [
                new NextStep($"Continue it; no step runs again{ResumeCommand.NoteOn(command)}", command),
                scope.Step("Or cancel it", $"campaign cancel {ShellWords.Quote(scope.Trace.Id)}"),
            ],
        };
    }
}
