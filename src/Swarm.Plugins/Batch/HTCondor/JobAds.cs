using System.Text.Json;
using Swarm.Model;

namespace Swarm.Plugins.Batch.HTCondor;

/// <summary>Reads the job ClassAds that <c>condor_q -json</c> prints.</summary>
internal static class JobAds
{
    /// <summary>The attributes that are read.</summary>
    internal const string Attributes = "ClusterId,ProcId,SwarmJob,SwarmElement,JobStatus,LastJobStatus,NumJobStarts,"
        + "ExitCode,ExitSignal,HoldReason,HoldReasonCode,LastHoldReason,LastHoldReasonCode,RemoteHost,"
        + "HoldReasonSubCode,LastHoldReasonSubCode";

    /// <summary>A ClassAd expression for a job that was evicted, or held for a fault.</summary>
    internal const string IsStopped = "((JobStatus == 1 && NumJobStarts > 0) || (JobStatus == 5 && "
        + "(NumJobStarts > 0 || !member(HoldReasonCode, {1, 15, 16}))))";

    private const int Idle = 1;
    private const int Removed = 3;
    private const int Completed = 4;
    private const int Held = 5;
    private const int Suspended = 7;

    private const int HeldByUser = 1;
    private const int SubmittedOnHold = 15;
    private const int SpoolingInput = 16;
    private const int HeldByMachinePolicy = 21;
    private const int OutOfResources = 34;
    private const int JobDurationExceeded = 46;
    private const int ExecuteDurationExceeded = 47;

    // The subcode of the ready-made policy Hold_If_Memory_Exceeded.
    private const int MemoryExceeded = 102;

    /// <summary>The jobs of a listing; null if it is cut off or is no list of jobs.</summary>
    internal static IReadOnlyList<JobStatus>? Read(string output)
    {
        // Without a job, condor_q prints nothing at all.
        if (string.IsNullOrWhiteSpace(output))
        {
            return [];
        }

        try
        {
            using JsonDocument listing = JsonDocument.Parse(output);
            JobStatus?[] jobs = [.. listing.RootElement.EnumerateArray().Select(ReadAd)];
            return jobs.Contains(null) ? null : [.. jobs.OfType<JobStatus>()];
        }
        catch (Exception unreadable) when (unreadable is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static JobStatus? ReadAd(JsonElement ad)
    {
        if ((Number(ad, "ClusterId"), Number(ad, "ProcId"), Number(ad, "JobStatus"))
            is not ({ } cluster, { } process, { } status))
        {
            return null;
        }

        JobStatus job = new($"{cluster}", Text(ad, "SwarmJob"), JobState.Active)
        {
            Element = Number(ad, "SwarmElement"),
            ElementId = $"{cluster}.{process}",
        };
        string host = Text(ad, "RemoteHost");
        return status switch
        {
            // The status changes at once, but the processes run until the job has left its machine.
            Removed or Held when host.Length > 0 => job with { Note = host },
            Idle or Held => Waiting(job, ad, status) is var waiting && waiting.IsFinal
                ? waiting with { NeedsCancel = true } : waiting,

            // The fault that stopped a job is more informative than its later removal.
            Removed => Number(ad, "LastJobStatus") is (Idle or Held) and { } last
                && Waiting(job, ad, last) is { IsFinal: true } stopped
                ? stopped : job with { State = JobState.Canceled, Code = ErrorCode.Canceled },
            Completed => (Number(ad, "ExitSignal"), Number(ad, "ExitCode")) switch
            {
                ({ } signal, _) => Failed(job, ErrorCode.Signal, "") with { ExitCode = signal },
                (_, 0) => job with { State = JobState.Completed },
                (_, var code) => Failed(job, ErrorCode.ExitCode, "") with { ExitCode = code ?? 0 },
            },
            _ => job with { Note = host, IsSuspended = status == Suspended },
        };
    }

    private static JobStatus Waiting(JobStatus job, JsonElement ad, int status)
    {
        bool hasStarted = Number(ad, "NumJobStarts") > 0;
        if (status == Idle)
        {
            return hasStarted ? Failed(job, ErrorCode.JobLost, "evicted") : job with { State = JobState.Queued };
        }

        string prefix = Number(ad, "HoldReasonCode") is null ? "Last" : "";
        string reason = Text(ad, $"{prefix}HoldReason");
        string note = $"held: {reason}";
        return Number(ad, $"{prefix}HoldReasonCode") switch
        {
            null or HeldByUser or SubmittedOnHold or SpoolingInput when !hasStarted =>
                job with { State = JobState.Queued, Note = note },
            JobDurationExceeded or ExecuteDurationExceeded => Failed(job, ErrorCode.TimedOut, note),
            OutOfResources when !BatchText.ContainsAny(reason, "disk") => Failed(job, ErrorCode.OutOfMemory, note),
            HeldByMachinePolicy when Number(ad, $"{prefix}HoldReasonSubCode") == MemoryExceeded =>
                Failed(job, ErrorCode.OutOfMemory, note),
            _ => Failed(job, ErrorCode.JobLost, note),
        };
    }

    private static JobStatus Failed(JobStatus job, ErrorCode code, string note) =>
        job with { State = JobState.Failed, Code = code, Note = note };

    private static int? Number(JsonElement ad, string name) =>
        ad.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number
        && value.TryGetInt32(out int number) ? number : null;

    private static string Text(JsonElement ad, string name) =>
        ad.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String
            ? Printable.Of(value.GetString()!, 300) : "";
}
