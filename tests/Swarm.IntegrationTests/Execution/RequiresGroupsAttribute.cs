using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A test that makes groups of the kernel; skipped where this process may not.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresGroupsAttribute : FactAttribute
{
    public RequiresGroupsAttribute() =>
        Skip = Place is null ? "this process may make no groups of version 2 (tests/kernel.sh)" : null;

    /// <summary>Whether the groups must limit memory too, of whichever version they are.</summary>
    public bool OfMemory
    {
        get => false;
        set => Skip = value && HostLimits.MemoryGroups is null
            ? "this process may make no memory groups (tests/kernel.sh)" : null;
    }

    /// <summary>Our own group of version 2, if groups can be made in it.</summary>
    internal static string? Place =>
        CgroupSpawner.IsSupported
        && CgroupMount.Find(CgroupV2Driver.IsTree, line => line[0] == "0") is { } own
        && Libc.Access(own, Libc.WriteAccess) == 0 ? own : null;
}
