using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Execution;

/// <summary>
/// At startup, kills the processes that a previous agent process left: recorded groups whose leader's start time still
/// matches, and daemons whose environment names this root. Batch jobs on this machine are spared;
/// <see cref="EarlierJobs"/> handles them.
/// </summary>
internal sealed class LeftoverSweep(AgentFolders folders, RunRecords records, TimeProvider time, ILogger logger)
{
    private const int MaxLooks = 100;

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(20);

    /// <summary>Kills them and waits up to two seconds for them to exit.</summary>
    /// <returns>The number of groups and processes killed.</returns>
    internal async ValueTask<int> RunAsync(CancellationToken cancellationToken)
    {
        List<int> groups = [.. records.ReadLeftovers().Where(IsStillThere).Select(left => left.Pid)];
        groups.ForEach(group => Libc.SignalGroup(group, Libc.SignalKill));
        List<int> strays = Strays();
        foreach (int pid in strays)
        {
            _ = Libc.Kill(pid, Libc.SignalKill);
        }

        for (int look = 0; look < MaxLooks && (groups.Any(ProcessTable.AnyoneIn) || Strays().Count > 0); look++)
        {
            await Task.Delay(s_look, time, cancellationToken);
        }

        records.Clear();
        int ended = groups.Count + strays.Count;
        if (ended > 0)
        {
            Log.LeftoversEnded(logger, ended);
        }

        return ended;
    }

    private static bool IsStillThere((int Pid, long Start) left) =>
        left.Start != 0 && ProcessTable.StartOf(left.Pid) == left.Start;

    private List<int> Strays() =>
        [
            .. ProcessTable.WithVariable(
                $"{RunEnvironment.WorkingDirVariable}={folders.Runs}/", without: $"{RunEnvironment.JobVariable}="),
        ];
}
