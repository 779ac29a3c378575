namespace Swarm.Nats.JetStream;

/// <summary>Selects the messages to purge; all of them by default.</summary>
[Obsolete("Use NATS.Client.JetStream.Models.StreamPurgeRequest.", DiagnosticId = "SWARM0001")]
public sealed record StreamPurgeRequest
{
    /// <summary>Only this subject; may have wildcards.</summary>
    public string? Filter { get; init; }

    /// <summary>Only messages before this sequence. Not together with <see cref="Keep"/>.</summary>
    public ulong? Seq { get; init; }

    /// <summary>All but this many of the newest.</summary>
    public ulong? Keep { get; init; }
}
