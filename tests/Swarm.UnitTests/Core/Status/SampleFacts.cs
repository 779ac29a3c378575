using Swarm.Model;

namespace Swarm.UnitTests.Core.Status;

internal static class SampleFacts
{
    /// <summary>Facts in which every field is set, and neighbouring fields differ.</summary>
    internal static StatusFacts All { get; } = new()
    {
        Cause = StatusCause.ChangedInput,
        ExitCode = 3,
        Signal = 15,
        Worker = "node7-x1",
        Wait = new Wait(WaitKind.Server, "https://archive") { UntilMicros = 1_700_000_900_000_000 },
        IsOfPart = true,
        Output = "no number",
        Location = "fit.cs:12",
        Exception = "System.FormatException",
        LastCode = ErrorCode.JobLost,
        HasSavedCheckpoint = true,
        SuspectGroup = "cpu",
        LeftoverLine = 2,
        AreLeftoversKept = true,
        HasPrinted = true,
        Claim = Digest.Of([9]),
        Covered = ("job 8", new Wait(WaitKind.Suspension)),
    };
}
