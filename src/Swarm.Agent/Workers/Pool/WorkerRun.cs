using Google.Protobuf;
using Swarm.Agent.Platform;
using Swarm.Agent.Wire;
using Swarm.Core.Views;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>An attempt that a worker holds, whether that is connected or not.</summary>
internal sealed class WorkerRun(ActivityId activity, Attempt attempt, string worker, RunPlace place)
{
    internal ActivityId Activity => activity;

    internal Attempt Attempt => attempt;

    internal string Worker => worker;

    internal RunPlace Place => place;

    internal WorkerShape Shape { get; } = WorkerCodec.Read(place.Shape);

    /// <summary>False in a record of 0.3.0, whose runs ended with their connection.</summary>
    internal bool IsKept => place.Run.Length > 0;

    internal DateTimeOffset Began => DateTimeOffset.FromUnixTimeMilliseconds(place.BeganMillis);

    /// <summary>How long its worker is known to have been suspended since then.</summary>
    internal TimeSpan Suspended =>
        TimeSpan.FromMicroseconds(Math.Max(0, (Session?.SuspendedMicros ?? 0) - place.SuspendedMicros));

    /// <summary>Its place, as the agent's record of the attempt stores it.</summary>
    internal string SavedPlace => place.ToByteString().ToBase64();

    /// <summary>Whether an earlier process has left it, and it has not been adopted.</summary>
    internal bool AwaitsAdoption { get; init; }

    /// <summary>The cores that it takes; 0 while it awaits adoption.</summary>
    internal int MilliCores { get; init; }

    /// <summary>The worker's latest connection, which may have ended; null if this process has seen none.</summary>
    internal WorkerSession? Session { get; set; }

    /// <summary>Why its worker is known to be gone, or null.</summary>
    internal string? LossReason { get; set; }

    /// <summary>Whether its allocation's log, which is deleted by now, showed a kill for memory.</summary>
    internal bool WasKilledForMemory { get; set; }

    /// <summary>The end of its lease while its worker is unreachable; otherwise null.</summary>
    internal DateTimeOffset? AwaitedUntil { get; set; }

    /// <summary>Whether its lease has ended. It goes on only if its worker is back before another has it.</summary>
    internal bool HasLapsed { get; set; }

    /// <summary>Whether its worker has ever been unreachable.</summary>
    internal bool WasAwaited { get; set; }

    /// <summary>Raised when its worker connects, or is given up.</summary>
    internal Signal Changed { get; } = new();

    internal bool IsConnected => Session is { IsGreeted: true, Closed.IsCancellationRequested: false };

    /// <summary>Reads a <see cref="SavedPlace"/>; null if it is damaged.</summary>
    internal static RunPlace? ReadPlace(string? saved)
    {
        try
        {
            return RunPlace.Parser.ParseFrom(Convert.FromBase64String(saved ?? "")) is { Shape: not null } read
                ? read : null;
        }
        catch (Exception damaged) when (damaged is FormatException or InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>Stops the wait for its worker.</summary>
    internal void GiveUp(string why)
    {
        LossReason = why;
        Changed.Raise();
    }
}
