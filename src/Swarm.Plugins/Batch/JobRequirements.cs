namespace Swarm.Plugins.Batch;

/// <summary>
/// A job's resource request and accounting options. Each batch system translates them to its own flags.
/// </summary>
internal sealed record JobRequirements
{
    /// <summary>The number of nodes.</summary>
    internal int Nodes { get; init; } = 1;

    /// <summary>The number of processes that a launcher starts on each node.</summary>
    internal int TasksPerNode { get; init; } = 1;

    /// <summary>Cores for each process.</summary>
    internal int CoresPerTask { get; init; } = 1;

    /// <summary>The memory per node, in MiB; 0 for the site's default.</summary>
    internal long MemoryMib { get; init; }

    /// <summary>The number of GPUs per node.</summary>
    internal int GpusPerNode { get; init; }

    /// <summary>Whether the job needs exclusive use of its nodes.</summary>
    internal bool IsExclusive { get; init; }

    /// <summary>How long it may run; null for the site's limit.</summary>
    internal TimeSpan? Walltime { get; init; }

    /// <summary>
    /// The partition or queue. For this and the following properties, empty means the site's default.
    /// </summary>
    internal string Queue { get; init; } = "";

    /// <summary>The account to charge.</summary>
    internal string Account { get; init; } = "";

    /// <summary>The quality of service.</summary>
    internal string Qos { get; init; } = "";

    /// <summary>Licences, in the site's syntax.</summary>
    internal string Licenses { get; init; } = "";

    /// <summary>Required node features, in the site's syntax.</summary>
    internal string Constraint { get; init; } = "";

    /// <summary>A reservation to run in.</summary>
    internal string Reservation { get; init; } = "";

    /// <summary>Extra flags, passed to the batch system unchanged.</summary>
    internal IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>The walltime in whole minutes, at least one, which every batch system accepts.</summary>
    internal int? WalltimeMinutes => Walltime is { } time ? Math.Max(1, (int)Math.Ceiling(time.TotalMinutes)) : null;
}
