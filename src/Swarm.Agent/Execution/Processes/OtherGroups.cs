using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// The process groups that a program's descendants have made, as <c>timeout</c> and <c>setsid</c> do. They are stopped
/// with the program's own. Only processes with the attempt's variables count: a container runtime's helpers must go on.
/// </summary>
internal sealed class OtherGroups(int program, ProcessSpec process)
{
    private const int MaxDepth = 32;

    internal bool Exist => Find().Length > 0;

    internal int[] Find()
    {
        if (process.Environment.GetValueOrDefault(RunEnvironment.WorkingDirVariable) is not { } folder)
        {
            return [];
        }

        return
        [
            .. OrphanReaper.Where(IsMember).Prepend(program).SelectMany(pid => Tree(pid, MaxDepth))
                .Select(pid => ProcessStat.Read(pid) is { IsDead: false } seen && IsMember(pid) ? seen.Group : program)
                .Where(group => group != program).Distinct(),
        ];

        bool IsMember(int pid) => ProcessTable.HasVariable(
            pid, $"{RunEnvironment.WorkingDirVariable}={folder}\0", without: $"{RunEnvironment.JobVariable}=") == true;
    }

    private static IEnumerable<int> Tree(int pid, int depth) =>
        depth == 0 ? [pid] : ProcessTable.ChildrenOf(pid).SelectMany(child => Tree(child, depth - 1)).Prepend(pid);
}
