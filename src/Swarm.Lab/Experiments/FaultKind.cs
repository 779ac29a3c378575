namespace Swarm.Lab.Experiments;

/// <summary>The kinds of faults. Files spell them in lower case with hyphens.</summary>
internal enum FaultKind
{
    Kill,
    KillBroker,
    Pause,
    Partition,
    Loss,
    Delay,
    DiskFull,
    SlowDisk,
    ClockSkew,
    ClockDrift,
    FailingJobs,
    Byzantine,
    Crash,
    CutLink,
    Firewall,
}
