namespace Swarm.Agent.Configuration;

/// <summary>Settings of the embedded broker. Ignored when <c>pool.url</c> names an external broker.</summary>
public sealed record BrokerOptions
{
    /// <summary>
    /// The nats-server to run. Default: the first on PATH, else /usr/sbin/nats-server, else the one beside swarm. That
    /// one comes first if install.sh fetched it for a host that had none. A file <c>nats-server.preferred</c> in its
    /// folder marks that; with the tarball, create that file before you install an older server on the host.
    /// </summary>
    public string? Executable { get; init; }

    /// <summary>
    /// The nats-server of this agent's replica of the log, 2.10.23 or later. Default: <see cref="Executable"/> if it is
    /// set, else the one that install.sh put beside swarm, else the first on PATH.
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

    /// <summary>The nats-server that an agent would run; null if none is configured or installed.</summary>
    public string? FindExecutable() => Executable ?? Search();

    /// <summary>Finds the default of <see cref="Executable"/>. A user's PATH lacks Debian's folder.</summary>
    internal static string? Search() =>
        Search($"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin", AppContext.BaseDirectory);

    /// <summary>Searches the host's folders, separated by colons, and the folder of swarm itself.</summary>
    internal static string? Search(string hostFolders, string ownFolder)
    {
        string[] host = Platform.HostProgram.FoldersOf(hostFolders);
        bool prefersOwn = File.Exists(Path.Combine(ownFolder, "nats-server.preferred"));
        return (prefersOwn ? host.Prepend(ownFolder) : host.Append(ownFolder))
            .Select(folder => Path.Combine(folder, "nats-server"))
            .FirstOrDefault(File.Exists);
    }
}
