using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Broker;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class SignalWitnessTests
{
    [Fact]
    public void Each_signal_counts_at_once_and_no_process_is_left()
    {
        SignalWitness witness = new();
        List<int> pids = [];
        using (witness)
        {
            for (int sent = 0; sent < 20; sent++)
            {
                Assert.Equal([sent, sent], [witness.Count(), witness.Count()]);
                Assert.True(witness.Pid > 1);
                pids.Add(witness.Pid);
                Assert.Equal(0, Libc.Kill(witness.Pid, Libc.SignalTerminate));
            }
        }

        Assert.All(pids, pid => Assert.Null(ProcessStat.Read(pid)));
    }

    [Fact]
    public async Task A_killed_witness_is_replaced_and_does_not_count()
    {
        using SignalWitness witness = new();
        witness.Count();
        int first = witness.Pid;
        Assert.True(first > 1);

        Assert.Equal(0, Libc.Kill(first, Libc.SignalKill));
        await Until.HoldsAsync(() => ProcessStat.Read(first)!.IsDead, TimeSpan.FromMinutes(1), "its end");

        Assert.Equal(0, witness.Count());
        Assert.False(ProcessStat.Read(witness.Pid)!.IsDead);
    }
}
