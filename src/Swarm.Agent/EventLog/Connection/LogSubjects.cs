using System.Diagnostics.CodeAnalysis;
using Swarm.Agent.Configuration;
using Swarm.Core.Messages;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>
/// The stream, object store and subject names of a swarm's log. Entries use <c>_R_.swarm.SWARM.log.AUTHOR.KIND</c>, and
/// the embedded broker lets each agent publish only under its own author token.
/// </summary>
/// <remarks>
/// A broker publishes replies to any reply subject that a request names, and checks only the permission to make the
/// request. An attacker could thus redirect old entries or stored blobs into the log under another author. The
/// <c>_R_.</c> prefix prevents this: the server reserves it, so no client may use it in a reply subject.
/// </remarks>
internal sealed class LogSubjects
{
    private const string SnapshotKind = "checkpoint";
    private const string SignatureKind = "signed";
    private const int Tokens = 6;
    private const int AuthorToken = 4;

    private readonly string _prefix;

    internal LogSubjects(string swarm)
    {
        if (!PoolOptions.IsName(swarm))
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"'{Printable.Of(swarm)}' is not a valid log name: pool.name must be 1 to {PoolOptions.MaxNameLength} "
                + "letters and digits");
        }

        Stream = $"SWARM_LOG_{swarm}";
        Blobs = $"SWARM_BLOBS_{swarm}";
        _prefix = $"_R_.swarm.{swarm}.log.";
    }

    /// <summary>The name of the log stream.</summary>
    internal string Stream { get; }

    /// <summary>The name of the object store.</summary>
    internal string Blobs { get; }

    /// <summary>The name of the stream that backs the object store.</summary>
    internal string BlobStream => $"OBJ_{Blobs}";

    /// <summary>The wildcard for all entries.</summary>
    internal string All => _prefix + ">";

    /// <summary>The wildcard for all requests for snapshots.</summary>
    internal string Snapshots => $"{_prefix}*.{SnapshotKind}";

    /// <summary>The wildcard for all signatures of snapshots.</summary>
    internal string SnapshotSignatures => $"{_prefix}*.{SignatureKind}";

    /// <summary>The wildcard for an author's entries.</summary>
    internal string AllOf(AgentId author) => $"{_prefix}{author}.*";

    /// <summary>The subject of an entry.</summary>
    internal string Of(AgentId author, LogEntry entry) => $"{_prefix}{author}.{KindOf(entry)}";

    /// <summary>The subject of an author's submissions.</summary>
    internal string OfSubmission(AgentId author) => $"{_prefix}{author}.campaign";

    /// <summary>Whether a subject is that of a request for a snapshot.</summary>
    internal bool IsSnapshot(string subject) =>
        TryAuthor(subject, out _) && subject.EndsWith($".{SnapshotKind}", StringComparison.Ordinal);

    /// <summary>Parses the author from an entry's subject.</summary>
    internal bool TryAuthor(string subject, [NotNullWhen(true)] out AgentId author)
    {
        author = default;
        string[] tokens = subject.Split('.');
        return tokens.Length == Tokens
            && subject.StartsWith(_prefix, StringComparison.Ordinal)
            && AgentId.TryParse(tokens[AuthorToken], out author);
    }

    /// <summary>The subject of the parts of an author's large campaigns.</summary>
    internal string OfPart(AgentId author) => $"{_prefix}{author}.part";

    private static string KindOf(LogEntry entry) => entry switch
    {
        LogEntry.Founded => "founded",
        LogEntry.Joining => "joining",
        LogEntry.Leaving => "leaving",
        LogEntry.ViewInstalled => "view",
        LogEntry.RingsInstalled => "rings",
        LogEntry.LossClaimed => "loss",
        LogEntry.LossRefuted => "present",
        LogEntry.CampaignSubmitted or LogEntry.CampaignAppended => "campaign",
        LogEntry.MemberBanned => "barred",
        LogEntry.MemberEvicted => "evicted",
        LogEntry.MemberCleared => "cleared",
        LogEntry.ProtocolActivated => "protocol",
        LogEntry.TrustListUpdated => "trusted",
        LogEntry.CampaignCanceled or LogEntry.ActivitiesCanceled => "cancel",
        LogEntry.ApprovalDecided => "approval",
        LogEntry.PolicyChanged or LogEntry.QueueAdvised or LogEntry.CopiesChanged => "policy",
        LogEntry.CampaignRetried => "retry",
        LogEntry.ReplicasRequested or LogEntry.ReplicaReported => "replicas",
        LogEntry.CampaignDeleted => "delete",
        LogEntry.CampaignPinned or LogEntry.RetentionChanged or LogEntry.RetentionDue => "delete",
        LogEntry.SnapshotRequested => SnapshotKind,
        LogEntry.SnapshotSigned => SignatureKind,
        LogEntry.TriggerAdded or LogEntry.TriggerUpdated or LogEntry.TriggerRequested => "trigger",
        LogEntry.SiteRequested or LogEntry.SiteEntry => "site",
        LogEntry.Assigned => "assigned",
        LogEntry.Running or LogEntry.WorkersOffered => "running",
        LogEntry.Finished => "finished",
    };
}
