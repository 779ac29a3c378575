using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 9: one agent's fsync is slow, or fails after a restart.</summary>
internal sealed class SlowDisk : IFaultTest
{
    private const string Struck = "d";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    public int Number => 9;

    public string Name => "slow-disk";

    public string Description => "every fsync of one agent takes 300 ms more, or fails with EIO when it comes back";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server", "strace");

    public async Task RunAsync(FaultRun run)
    {
        bool isSlow = run.OneOf<bool>([true, false]);
        List<string> prefix = isSlow ? [.. FsyncFault.Prefix(FsyncFault.Delay(TimeSpan.FromMilliseconds(300)))] : [];
        await run.StartAsync("a", "b", "c");
        TestAgent struck = await run.Swarm.AddAsync(Struck, new AgentLaunchOptions(prefix, [], []));
        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", Struck);
        long epoch = await run.EpochAsync("a");
        string id = await run.SubmitLoadAsync("a");
        if (!isSlow)
        {
            await run.DoneAsync(run.Random.Next(2, 20), s_limit);
            await struck.KillAsync();
            run.Dead.Add(Struck);
            prefix.AddRange(FsyncFault.Prefix(FsyncFault.Failure));
            // I6: it names the file.
            await struck.AssertJoinRefusedAsync(s_limit, "cannot be written (fsync: Input/output error");
        }

        await run.CompletesAsync("b", s_limit);
        run.Measure("runs_there", run.Executions.Count(line => !line.IsEnd && line.Agent == Struck));
        if (isSlow)
        {
            CampaignJson facts = await run.ShowAsync(id, "a");
            run.Measure("most_attempts", facts.Activities.Max(facts.AttemptsOf));
            Assert.False(struck.HasExited, $"{Struck} ended");
            Assert.Equal(epoch, await run.EpochAsync("a"));
            // I6: it logged a warning at startup.
            await struck.WaitForLogAsync("is slow: it took");
        }
    }
}
