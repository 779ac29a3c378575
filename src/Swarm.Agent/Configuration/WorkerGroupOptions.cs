using System.Text;
using Swarm.Core.Views;

namespace Swarm.Agent.Configuration;

/// <summary>A group of equal workers. Without 'by' or 'start', they are started by hand.</summary>
public sealed record WorkerGroupOptions
{
    // Two minutes for a worker to start and get work, and one to save checkpoints.
    private static readonly TimeSpan s_overhead = TimeSpan.FromMinutes(3);

    /// <summary>The group's name: lower-case letters, digits and hyphens. Required.</summary>
    public string Name { get; init; } = "";

    /// <summary>The batch system that runs its allocations: slurm, lsf, pbs, flux or htcondor. Default none.</summary>
    public string? By { get; init; }

    /// <summary>The program and arguments that start an allocation, such as a virtual machine. Default none.</summary>
    public IReadOnlyList<string> Start { get; init; } = [];

    /// <summary>The program and arguments that end such an allocation. Default none: it ends itself.</summary>
    public IReadOnlyList<string> Stop { get; init; } = [];

    /// <summary>The cores of each node. Default 1.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The memory of each node in MiB. Default 0: it gets no activity that asks for memory.</summary>
    public long MemoryMib { get; init; }

    /// <summary>The GPUs of each node. Default 0.</summary>
    public int Gpus { get; init; }

    /// <summary>The nodes of each allocation. Default 1. More nodes mean fewer jobs, and more idle time.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>How many allocations are kept even without work. Default 0.</summary>
    public int Min { get; init; }

    /// <summary>The most allocations at a time, queued ones included. Default 1.</summary>
    public int Max { get; init; } = 1;

    /// <summary>How long an allocation lasts, from 5 minutes. Default 1 hour. Work gets 3 minutes less.</summary>
    public TimeSpan Walltime { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How long a worker, or a whole allocation, may be idle before it ends. Default 5 minutes.</summary>
    public TimeSpan Idle { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The batch plugin's options for its jobs, such as <c>partition=gpu</c>. Default none.</summary>
    public IReadOnlyList<string> With { get; init; } = [];

    /// <summary>The Slurm nodes that its jobs must not get, such as <c>n7,n[10-12]</c>. Default none.</summary>
    public string Exclude { get; init; } = "";

    /// <summary>The words that start a program once on each node of a job. Default: srun, for Slurm.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>The only user whose work the group gets. Default: all users.</summary>
    public string Owner { get; init; } = "";

    /// <summary>Whether its workers get activities that use secrets, and those secrets. Default false.</summary>
    public bool Secrets { get; init; }

    /// <summary>Whether its workers get activities and data that must stay at this site. Default false.</summary>
    public bool KeptData { get; init; }

    /// <summary>Whether the agent starts its workers.</summary>
    internal bool HasAllocations => IsBatch || Start.Count > 0;

    internal bool IsBatch => By is { Length: > 0 };

    /// <summary>Whether it exists only until its last allocations have ended.</summary>
    internal bool IsRemoved => Max == 0;

    /// <summary>A digest of the settings that an allocation keeps from its start.</summary>
    internal string Terms => Digest.Of(Encoding.UTF8.GetBytes(string.Join(
        '\0',
        [$"{Cores} {MemoryMib} {Gpus} {Nodes} {Walltime} {Owner} {Secrets} {KeptData} {Exclude}", .. With,
            .. Launcher]))).ToString()[^16..];

    /// <summary>What a new worker is expected to be. A batch job reads its script from the agent's root.</summary>
    internal WorkerShape Shape => new(Name, new Resources(Cores * 1000, MemoryMib << 20, Gpus))
    {
        Owner = Owner,
        IsShared = IsBatch,
        GetsSecrets = Secrets,
        GetsKeptData = KeptData,
        LifetimeMicros = HasAllocations ? (long)(Walltime - s_overhead).TotalMicroseconds : 0,
    };

    /// <param name="nameOf">Names one of its keys as the user has written it.</param>
    internal IEnumerable<string> GetProblems(Func<string, string> nameOf)
    {
        const string NeedsAllocations = "needs 'by' or 'start'; add one, or remove it";
        (string Key, string Problem, bool IsWrong)[] rules =
        [
            ("name", "must be 1 to 32 lower-case letters, digits and hyphens", Name.Length is 0 or > 32
                || !Name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-')),
            ("start", "cannot be combined with 'by'; remove one", IsBatch && Start.Count > 0),
            ("stop", "needs 'start'; add that, or remove it", Stop.Count > 0 && Start.Count == 0),
            ("cores", "must be 1 to 10000", Cores is < 1 or > 10_000),
            ("memoryMib", "must be 0 to 64 TiB", MemoryMib is < 0 or > 1 << 26),
            ("gpus", "must be 0 to 64", Gpus is < 0 or > 64),
            ("nodes", "must be 1 to 10000, with at most a million cores",
                Nodes is < 1 or > 10_000 || (long)Nodes * Cores > 1_000_000),
            ("max", "must be 1 to 10000", Max is < 1 or > 10_000),
            ("min", "must be 0 up to 'max'", Min < 0 || Min > Max),
            ("walltime", "must be 5 minutes to 40 days", Walltime.TotalMinutes < 5 || Walltime.TotalDays > 40),
            ("idle", "must be 1 second or more", Idle < TimeSpan.FromSeconds(1)),
            ("with", "needs 'by'; add that, or remove it", With.Count > 0 && !IsBatch),
            ("with", "must set each option once, and leave nodes, tasks, walltime and launcher to the group",
                With.CountBy(option => option.Split('=')[0]).Any(one =>
                    one.Value > 1 || one.Key is "nodes" or "tasks-per-node" or "walltime" or "launcher")),
            ("exclude", "needs Slurm; elsewhere use the option 'flags'", Exclude.Length > 0 && By != "slurm"),
            ("exclude", "must list nodes without spaces, such as n7,n[10-12]",
                !Exclude.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or ',' or '[' or ']')),
            ("launcher", "needs 'by'; add that, or remove it", Launcher.Count > 0 && !IsBatch),
            ("launcher", "is missing: name the command that starts a program once on each node",
                IsBatch && By != "slurm" && Nodes > 1 && Launcher.Count == 0),
            ("nodes", NeedsAllocations, !HasAllocations && Nodes != 1),
            ("min", NeedsAllocations, !HasAllocations && Min != 0),
            ("max", NeedsAllocations, !HasAllocations && Max != 1),
            ("walltime", NeedsAllocations, !HasAllocations && Walltime != TimeSpan.FromHours(1)),
        ];
        return rules.Where(rule => rule.IsWrong).Select(rule => $"'{nameOf(rule.Key)}' {rule.Problem}");
    }
}
