namespace Swarm.Agent.Configuration;

/// <summary>Settings of the embedded broker. Ignored when <c>pool.url</c> names an external broker.</summary>
public sealed record BrokerOptions
{
    /// <summary>
    /// The nats-server to run. Default: the newer of the one beside swarm and the host's, which is the first on PATH or
    /// in /usr/sbin.
    /// </summary>
    public string? Executable { get; init; }

    /// <summary>
    /// The nats-server of this agent's replica of the log, 2.10.23 or later. Default: <see cref="Executable"/>.
    /// </summary>
    public string? ReplicaExecutable { get; init; }

    /// <summary>
    /// The broker's port, which must be reachable from agents on other hosts. Default: chosen at the first start and
    /// reused.
    /// </summary>
    public int? Port { get; init; }

    /// <summary>
    /// The port at which agents reach this agent's replica of the log. It must differ from <see cref="Port"/>.
    /// Default: chosen when the agent becomes a replica, and reused.
    /// </summary>
    public int? ReplicaPort { get; init; }

    /// <summary>
    /// The port at which the other replicas reach this agent's. Default: chosen when the agent becomes a replica, and
    /// reused.
    /// </summary>
    public int? RoutePort { get; init; }

    /// <summary>
    /// Whether to start even if acknowledged writes cannot be proven to survive a power cut. Default false: losing an
    /// acknowledged entry can lose a campaign.
    /// </summary>
    public bool AcceptDataLoss { get; init; }

    /// <summary>
    /// The broker's storage limit in bytes. Default: none; the log stops growing when its disk is nearly full.
    /// </summary>
    public long? MaxStoreBytes { get; init; }

    /// <summary>The startup timeout, including store recovery. Default 60 s.</summary>
    public TimeSpan StartLimit { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long the broker may take to stop before it is killed. Default 10 s.</summary>
    public TimeSpan StopLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often the broker process is checked, and thus the longest delay in detecting a crash. Each check reads
    /// /proc. Default 400 ms.
    /// </summary>
    public TimeSpan WatchInterval { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>The servers of which an agent runs the newest; empty if none is configured or installed.</summary>
    public IReadOnlyList<string> FindExecutables() => Executable is null
        ? Search($"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin", AppContext.BaseDirectory) : [Executable];

    /// <summary>The settings of a server that holds or reads a replica of the log.</summary>
    internal BrokerOptions ForReplica() => this with { Executable = ReplicaExecutable ?? Executable };

    /// <summary>The first server in the host's folders, which colons separate, and the one beside swarm.</summary>
    internal static string[] Search(string hostFolders, string ownFolder)
    {
        return [.. In(Platform.HostProgram.FoldersOf(hostFolders)).Take(1), .. In([ownFolder])];

        static IEnumerable<string> In(string[] folders) =>
            folders.Select(folder => Path.Combine(folder, "nats-server")).Where(File.Exists);
    }
}
