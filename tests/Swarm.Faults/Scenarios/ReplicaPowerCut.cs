namespace Swarm.Faults.Scenarios;

/// <summary>Test 17: all three replicas lose power at once, and must keep what they acknowledged.</summary>
internal sealed class ReplicaPowerCut : IFaultTest
{
    private const int DiskMiB = 600;

    public int Number => 17;

    public string Name => "replica-power-cut";

    public string Description => "the disk of all three replicas stops as at a power cut";

    public string? GetSkipReason() =>
        LoopDiskRequirements.GetSkipReason()
        ?? RequiresToolAttribute.GetSkipReason(RequiresToolAttribute.ReplicatingNats);

    public async Task RunAsync(FaultRun run)
    {
        string[] replicas = ["a", "b", "c"];
        await using LoopDisk disk = await LoopDisk.CreateAsync(DiskMiB, run.Swarm.Home.Folder);
        foreach (string name in replicas)
        {
            await run.Swarm.AddAsync(name, Replicas.Launch, "--state", Path.Combine(disk.Path, name));
        }

        await run.Swarm.AddCandidatesAsync("d");
        (await run.Swarm.PoolAsync("d", ["replicate", .. replicas])).AssertSuccess();
        await run.SubmitLoadAsync("d");
        await run.DoneAsync(run.Random.Next(3, 30), Replicas.Timeout);
        Submitter submitter = new(run);
        Task<string>[] submissions =
            [.. Enumerable.Range(0, 4).Select(number => submitter.SubmitAsync($"late-{number}", "d"))];
        await Task.WhenAny(submissions);

        // The writers are stopped first, because a host without power sees no disk errors.
        run.Log.Write("all replicas lose power");
        foreach (int processId in Processes.Naming(disk.Path))
        {
            Signals.Stop(processId);
        }

        disk.CutPower();
        await Processes.EndAsync(disk.Path);
        await disk.RestorePowerAsync();

        await Task.WhenAll(
            replicas.Select(name => run.Swarm[name].StartAsync("--state", Path.Combine(disk.Path, name))));
        await Task.WhenAll(submissions);
        await run.CompletesAsync("d", Replicas.Timeout);
        await run.VerifyReplicatedAsync(replicas);
    }
}
