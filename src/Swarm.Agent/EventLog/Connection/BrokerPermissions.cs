namespace Swarm.Agent.EventLog.Connection;

/// <summary>The NATS permissions of an agent, which prevent it from writing under another agent's name.</summary>
internal static class BrokerPermissions
{
    private const string Api = "$JS.API.";

    /// <summary>
    /// The subjects an agent may publish to: its own entries, blobs and read-only API requests. It cannot create,
    /// change, purge or delete streams.
    /// </summary>
    internal static IReadOnlyList<string> Publish(LogSubjects subjects, AgentId agent) =>
        [subjects.AllOf(agent), .. Common(subjects), .. Pulls(subjects)];

    /// <summary>
    /// The single-reply services that the log account exports to the agents' account. <see cref="Publish"/> restricts
    /// them per agent.
    /// </summary>
    /// <remarks>
    /// No agent calls the first one. Without that import, the server also answers every API request of the agents'
    /// account itself, with "JetStream not enabled".
    /// </remarks>
    internal static IReadOnlyList<string> Services(LogSubjects subjects) =>
        [$"{Api}INFO", subjects.All, .. Common(subjects)];

    /// <summary>The exported services that reply with a stream of messages.</summary>
    internal static IReadOnlyList<string> Pulls(LogSubjects subjects) =>
        [$"{Api}CONSUMER.MSG.NEXT.{subjects.Stream}.*", $"{Api}CONSUMER.MSG.NEXT.{subjects.BlobStream}.*"];

    /// <summary>
    /// The subjects the broker's host may publish to. It may manage streams, but not write under another agent's name.
    /// </summary>
    internal static IReadOnlyList<string> PublishOfHost(LogSubjects subjects, AgentId agent) =>
        [subjects.AllOf(agent), $"$O.{subjects.Blobs}.>", $"{Api}>", "$JS.SNAPSHOT.>"];

    /// <summary>The subjects an agent may subscribe to: its own inbox.</summary>
    internal static IReadOnlyList<string> Subscribe(AgentId agent) => [$"{InboxOf(agent)}.>"];

    /// <summary>The prefix of an agent's reply subjects.</summary>
    internal static string InboxOf(AgentId agent) => $"_INBOX.{agent}";

    private static IEnumerable<string> Common(LogSubjects subjects) =>
    [
        $"$O.{subjects.Blobs}.>",
        .. ((string[])[subjects.Stream, subjects.BlobStream]).SelectMany(stream => (string[])
        [
            $"{Api}STREAM.INFO.{stream}",
            $"{Api}STREAM.MSG.GET.{stream}",
            $"{Api}CONSUMER.CREATE.{stream}.>",
            $"{Api}CONSUMER.DELETE.{stream}.*",
        ]),
    ];
}
