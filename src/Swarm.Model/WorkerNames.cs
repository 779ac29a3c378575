namespace Swarm.Model;

/// <summary>How workers appear in notes and messages. A name is the host's, a hyphen and a random part.</summary>
/// <remarks>Replay reads these texts, so a change is a new replicated rule.</remarks>
internal static class WorkerNames
{
    /// <summary>What precedes the name at the start of an attempt's note or message.</summary>
    internal const string Prefix = "worker ";

    /// <summary>Why a worker leaves at the end of its job.</summary>
    internal const string TimeIsUp = "its wall time has ended";

    /// <summary>The failure of an activity that no worker has time for.</summary>
    internal const string Outlasted = "it outlasted a whole allocation";

    /// <summary>The failure of an activity that would most likely do the same.</summary>
    internal const string StepOutlasted = "it was not started, because others of its step outlasted whole allocations";

    /// <summary>What precedes a job's id in the problem of its group.</summary>
    internal const string Suspended = "the batch system has suspended job";

    /// <summary>How the note of an attempt begins whose own batch job is suspended.</summary>
    internal const string SuspendedAs = "suspended as ";

    /// <summary>How the note of an attempt ends whose worker is awaited for that reason.</summary>
    internal const string InSuspendedJob = ", whose job is suspended";

    /// <summary>The worker that a note or a message begins with; null for none.</summary>
    internal static string? In(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal) ? text.Split([' ', ',', ':', ';'], 3)[1] : null;

    internal static string HostOf(string worker) => worker.LastIndexOf('-') is > 0 and int end ? worker[..end] : worker;
}
