using System.Runtime.InteropServices;
using Swarm.Faults;
using Swarm.Faults.Scenarios;
using Swarm.Faults.Sites;

// --seeds N [--only NAME] ...: injects faults into real daemons and checks the invariants. See
// docs/design/testing.md.
if (FaultOptions.Parse(args) is not { } options)
{
    Console.Error.WriteLine(FaultOptions.Usage);
    return 2;
}

IFaultTest[] all =
[
    new OwnerKilled(),
    new OwnerFrozen(),
    new CpuStarved(),
    new Partition("partition-3-1", withBroker: 3),
    new Partition("partition-2-2", withBroker: 2),
    new Partition("partition-1-3", withBroker: 1),
    new OneWay(),
    new LossyLinks(),
    new BrokerKilled(),
    new LeaderKilled(),
    new PowerCut(),
    new DiskFull(),
    new SlowDisk(),
    new ClockSkew(),
    new ShareKilled(),
    new Equivocation(),
    new FailingAgent("failing-agent", [], $"[ $SWARM_AGENT != d ] || exit 7;"),
    new FailingAgent("boasting-agent", ["--set", "speed=1000"], ""),
    new HostileMessages(),
    new BadData(),
    new Poison(),
    new AgentKiller(),
    new Duplicates(),
    new WideArea(options.Sites, options.Agents),
    new ReplicaKilled(),
    new ReplicaPartition(),
    new ReplicaPowerCut(),
    new ReplicaDiskFull(),
    new ReplicaMoved(),
    new MajorityLost(),
    new ReplicationAbandoned(),
    new ReplicationInterrupted("replicate-1-forming", "waiting for the cluster"),
    new ReplicationInterrupted("replicate-2-backup", "pausing the log"),
    new ReplicationInterrupted("replicate-3-copying", "copying the log"),
    new ReplicationInterrupted("replicate-4-switching", "switching to the cluster"),
    new LinkCut(),
    new GatewayKilled(),
    new SiteGone(),
    new SiteUnlinked(),
    new RogueSite(),
    new ChangingLinks(),
];

IFaultTest[] chosen = [.. all.Where(options.Selects)];
if (chosen.Length == 0)
{
    Console.Error.WriteLine($"no such test; there are: {string.Join(", ", all.Select(test => test.Name))}");
    return 2;
}

string folder = Path.Combine(SwarmBinary.Repository, "artifacts", "faults");
Journal journal = new(Path.Combine(folder, "journal.jsonl"));
TestPrograms programs = new();
await programs.InitializeAsync();
try
{
    FaultSuite suite = new(programs, journal, Path.Combine(folder, "logs"), Console.Out);
    using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, suite.Stop);
    using PosixSignalRegistration end = PosixSignalRegistration.Create(PosixSignal.SIGTERM, suite.Stop);
    return await suite.RunAsync(chosen, options) ? 0 : 1;
}
finally
{
    await programs.DisposeAsync();
}
