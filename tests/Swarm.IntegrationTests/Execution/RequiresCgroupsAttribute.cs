using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A test that creates cgroups. It is skipped if this process may not.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresCgroupsAttribute : FactAttribute
{
    public RequiresCgroupsAttribute() =>
        Skip = OwnCgroup is null ? "this process cannot create v2 cgroups (tests/kernel.sh)" : null;

    /// <summary>Whether the test needs memory cgroups, of either version.</summary>
    public bool WithMemory
    {
        get => false;
        set => Skip = value && HostLimits.MemoryGroups is null
            ? "this process cannot create memory cgroups (tests/kernel.sh)" : null;
    }

    /// <summary>This process's v2 cgroup, if it is writable.</summary>
    internal static string? OwnCgroup =>
        CgroupSpawner.IsSupported
        && CgroupMount.Find(CgroupV2Driver.IsTree, line => line[0] == "0") is { } own
        && Libc.Access(own, Libc.WriteAccess) == 0 ? own : null;
}
