using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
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
    public async Task A_signal_that_arrives_while_a_success_is_held_back_releases_the_attempt()
    {
        await using TestNet net = TestNet.Create();
        SignalingTime time = new();
        net.Skew = new SignalSkew(isPreemptible: false, time);
        TestSite site = net.Add("alpha");
        time.Witness = site.Witness;

        ActivityOutcome outcome =
            await site.Start(Orders.Single(Orders.Sh("a", "echo half > x; sleep 0.2", "alpha://x")));

        Assert.Equal(ErrorCode.JobLost, Assert.IsType<ActivityOutcome.Released>(outcome).Code);
        Assert.False(File.Exists($"{site.Root}/x"));
    }

    [Theory]
    [InlineData(false, 0, 5, 50)]
    [InlineData(false, 0, 3600, 1000)]
    [InlineData(true, 0, 0.5, 50)]
    [InlineData(true, 0, 5, 100)]
    [InlineData(true, 0, 60, 600)]
    [InlineData(true, 1, 0.5, 50)]
    [InlineData(false, 143, 0.5, 1000)]
    [InlineData(true, 143, 0.5, 1000)]
    public void The_hold_grows_with_the_run_time(bool isPreemptible, int exit, double seconds, int millis) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(millis),
            new SignalSkew(isPreemptible, TimeProvider.System)
                .After(new(ProcessEnd.Exited, exit, "", ""), TimeSpan.FromSeconds(seconds)));

    [Fact]
    public async Task The_agents_own_signal_holds_back_even_the_shortest_run()
    {
        SignalSkew skew = new(isPreemptible: false, new FrozenTime());
        ProcessResult result = new(ProcessEnd.Exited, 0, "", "");
        await skew.WaitAsync(result, TimeSpan.Zero, default);

        skew.OnTerminated();

        Assert.False(skew.WaitAsync(result, TimeSpan.Zero, default).IsCompleted);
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

    private sealed class FrozenTime : TimeProvider
    {
        public override long GetTimestamp() => 1;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }

    // Signals the witness at the very end of a wait.
    private sealed class SignalingTime : TimeProvider
    {
        internal SignalWitness? Witness { get; set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            int pid = Witness!.Pid;
            Assert.True(pid > 1);
            return base.CreateTimer((_ => _ = Libc.Kill(pid, Libc.SignalTerminate)) + callback, state, dueTime, period);
        }
    }
}
