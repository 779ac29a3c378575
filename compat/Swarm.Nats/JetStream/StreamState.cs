namespace Swarm.Nats.JetStream;

/// <summary>A stream's current contents.</summary>
[Obsolete("Use NATS.Client.JetStream.Models.StreamState.", DiagnosticId = "SWARM0001")]
public sealed record StreamState
{
    /// <summary>The number of messages.</summary>
    public long Messages { get; init; }

    /// <summary>The size in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>The first sequence it still has.</summary>
    public ulong FirstSeq { get; init; }

    /// <summary>The last assigned sequence, even if that message was deleted.</summary>
    public ulong LastSeq { get; init; }

    /// <summary>How many subjects it has.</summary>
    public long NumSubjects { get; init; }

    /// <summary>How many consumers read it.</summary>
    public int ConsumerCount { get; init; }
}
