using NATS.Client.JetStream.Models;

namespace Swarm.Agent.Pool.Connection;

/// <summary>Compares the settings that the agent requested with those that the server says it applied.</summary>
/// <remarks>A server silently drops fields that it does not know, and the client does not check.</remarks>
internal static class ConfigEcho
{
    /// <summary>Checks every stream setting that the agent sets or relies on.</summary>
    /// <exception cref="ConfigEchoException">One differs.</exception>
    internal static void Check(StreamConfig asked, StreamConfig got) => Require(
        $"stream {asked.Name}",
        Compare("description", asked.Description ?? "", got.Description ?? ""),
        Compare("subjects", Join(asked.Subjects), Join(got.Subjects)),
        Compare("retention", asked.Retention, got.Retention),
        Compare("storage", asked.Storage, got.Storage),
        Compare("discard", asked.Discard, got.Discard),
        Compare("max_age", asked.MaxAge, got.MaxAge),
        CompareIfSet("max_bytes", asked.MaxBytes, got.MaxBytes),
        CompareIfSet("max_msgs", asked.MaxMsgs, got.MaxMsgs),
        CompareIfSet("max_msg_size", asked.MaxMsgSize, got.MaxMsgSize),
        CompareIfSet("duplicate_window", asked.DuplicateWindow, got.DuplicateWindow),
        CompareIfSet("num_replicas", asked.NumReplicas, got.NumReplicas),
        Compare("deny_delete", asked.DenyDelete, got.DenyDelete),
        Compare("deny_purge", asked.DenyPurge, got.DenyPurge),
        Compare("allow_rollup_hdrs", asked.AllowRollupHdrs, got.AllowRollupHdrs),
        CompareIfSet("allow_direct", asked.AllowDirect, got.AllowDirect));

    /// <summary>Checks every consumer setting that the agent sets or relies on.</summary>
    /// <exception cref="ConfigEchoException">One differs.</exception>
    internal static void Check(ConsumerConfig asked, ConsumerConfig got) => Require(
        $"consumer {asked.Name}",
        Compare("name", asked.Name, got.Name),
        Compare("deliver_policy", asked.DeliverPolicy, got.DeliverPolicy),
        Compare("opt_start_seq", asked.OptStartSeq, got.OptStartSeq),
        Compare("ack_policy", asked.AckPolicy, got.AckPolicy),
        Compare("filter_subject", asked.FilterSubject ?? "", got.FilterSubject ?? ""),
        Compare("filter_subjects", Join(asked.FilterSubjects), Join(got.FilterSubjects)),
        Compare("headers_only", asked.HeadersOnly, got.HeadersOnly),
        CompareIfSet("max_deliver", asked.MaxDeliver, got.MaxDeliver),
        CompareIfSet("inactive_threshold", asked.InactiveThreshold, got.InactiveThreshold),
        CompareIfSet("num_replicas", asked.NumReplicas, got.NumReplicas),
        Compare("mem_storage", asked.MemStorage, got.MemStorage));

    private static void Require(string what, params string?[] comparisons)
    {
        if (Array.Exists(comparisons, difference => difference is not null))
        {
            throw new ConfigEchoException(
                $"the broker did not apply the settings of {what} ({string.Join("; ", comparisons.OfType<string>())}): "
                + "use a newer nats-server");
        }
    }

    private static string? Compare<T>(string field, T asked, T got) =>
        EqualityComparer<T>.Default.Equals(asked, got) ? null : $"{field}: asked '{asked}', got '{got}'";

    // Zero leaves the choice to the server.
    private static string? CompareIfSet<T>(string field, T asked, T got)
        where T : struct => asked.Equals(default(T)) ? null : Compare(field, asked, got);

    private static string Join(ICollection<string>? subjects) => string.Join(", ", subjects ?? []);
}
