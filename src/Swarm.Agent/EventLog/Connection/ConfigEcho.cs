using NATS.Client.JetStream.Models;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>Compares the settings that the agent requested with those that the server says it applied.</summary>
/// <remarks>A server silently drops fields that it does not know, and the client does not check.</remarks>
internal static class ConfigEcho
{
    /// <summary>Checks every stream setting that the agent sets or relies on.</summary>
    /// <exception cref="ConfigEchoException">One differs.</exception>
    internal static void Check(StreamConfig requested, StreamConfig applied) => Require(
        $"stream {requested.Name}",
        Compare("description", requested.Description ?? "", applied.Description ?? ""),
        Compare("subjects", Join(requested.Subjects), Join(applied.Subjects)),
        Compare("retention", requested.Retention, applied.Retention),
        Compare("storage", requested.Storage, applied.Storage),
        Compare("discard", requested.Discard, applied.Discard),
        Compare("max_age", requested.MaxAge, applied.MaxAge),
        CompareIfSet("max_bytes", requested.MaxBytes, applied.MaxBytes),
        CompareIfSet("max_msgs", requested.MaxMsgs, applied.MaxMsgs),
        CompareIfSet("max_msg_size", requested.MaxMsgSize, applied.MaxMsgSize),
        CompareIfSet("duplicate_window", requested.DuplicateWindow, applied.DuplicateWindow),
        CompareIfSet("num_replicas", requested.NumReplicas, applied.NumReplicas),
        Compare("deny_delete", requested.DenyDelete, applied.DenyDelete),
        Compare("deny_purge", requested.DenyPurge, applied.DenyPurge),
        Compare("allow_rollup_hdrs", requested.AllowRollupHdrs, applied.AllowRollupHdrs),
        CompareIfSet("allow_direct", requested.AllowDirect, applied.AllowDirect));

    /// <summary>Checks every consumer setting that the agent sets or relies on.</summary>
    /// <exception cref="ConfigEchoException">One differs.</exception>
    internal static void Check(ConsumerConfig requested, ConsumerConfig applied) => Require(
        $"consumer {requested.Name}",
        Compare("name", requested.Name, applied.Name),
        Compare("deliver_policy", requested.DeliverPolicy, applied.DeliverPolicy),
        Compare("opt_start_seq", requested.OptStartSeq, applied.OptStartSeq),
        Compare("ack_policy", requested.AckPolicy, applied.AckPolicy),
        Compare("filter_subject", requested.FilterSubject ?? "", applied.FilterSubject ?? ""),
        Compare("filter_subjects", Join(requested.FilterSubjects), Join(applied.FilterSubjects)),
        Compare("headers_only", requested.HeadersOnly, applied.HeadersOnly),
        CompareIfSet("max_deliver", requested.MaxDeliver, applied.MaxDeliver),
        CompareIfSet("inactive_threshold", requested.InactiveThreshold, applied.InactiveThreshold),
        CompareIfSet("num_replicas", requested.NumReplicas, applied.NumReplicas),
        Compare("mem_storage", requested.MemStorage, applied.MemStorage));

    private static void Require(string what, params string?[] comparisons)
    {
        if (Array.Exists(comparisons, difference => difference is not null))
        {
            throw new ConfigEchoException(
                $"the broker did not apply the settings of {what} ({string.Join("; ", comparisons.OfType<string>())}): "
                + "use a newer nats-server");
        }
    }

    private static string? Compare<T>(string field, T requested, T applied) =>
        EqualityComparer<T>.Default.Equals(requested, applied)
            ? null : $"{field}: asked '{requested}', got '{applied}'";

    // Zero leaves the choice to the server.
    private static string? CompareIfSet<T>(string field, T requested, T applied)
        where T : struct => requested.Equals(default(T)) ? null : Compare(field, requested, applied);

    private static string Join(ICollection<string>? subjects) => string.Join(", ", subjects ?? []);
}
