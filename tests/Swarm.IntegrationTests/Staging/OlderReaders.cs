using Swarm.Analysis.Findings;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Beside agents of 0.4.0 only the text of an outcome counts, so it has to say what the facts do.</summary>
internal static class OlderReaders
{
    internal static void AssertAgree(ActivityOutcome outcome)
    {
        (ErrorCode code, string text) = outcome.Status;

        // 0.4.0 has no finding for this cause, and reports the exit code with the hint.
        StatusFacts known = outcome.Facts.Cause == StatusCause.ParallelLaunch
            ? outcome.Facts with { Cause = StatusCause.None } : outcome.Facts;

        // It knows only of the leftovers that a warning names.
        known = known.LeftoverLine is null ? known with { AreLeftoversKept = false } : known;
        Assert.True(
            Conclude(known) == Conclude(outcome.AsRead().Facts),
            $"its facts give {Conclude(known)}, and its text {Conclude(outcome.AsRead().Facts)}: {text}");

        // A secret that is masked in the message must not stay in the facts.
        Assert.All(outcome.Facts.Output.Split('\n'), line => Assert.Contains(line, text, StringComparison.Ordinal));

        (string, bool, string?, int?, bool, bool) Conclude(StatusFacts facts) => (
            FailureClassifier.Of(code, text, facts).Rule.Id,
            code == ErrorCode.ExitCode && facts is { ExitCode: 127, IsOfPart: false },
            facts.Worker,
            facts.LeftoverLine,
            facts.AreLeftoversKept,
            facts.HasSavedCheckpoint);
    }
}
