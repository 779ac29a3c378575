namespace Swarm.Benchmarks.Activities;

/// <summary>The native program against the same build's program on .NET, in turns.</summary>
internal static class ManagedBenchmark
{
    private const int Starts = 3;
    private const int Commands = 9;

    internal static async Task RunAsync(BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        await parts.RunAsync("first.founder", async () =>
        {
            figures.WriteLine("a founding agent until it is ready, native and on .NET");
            string managed = await InstallManagedAsync(ct);
            await CompareAsync("first.founder", "s of CPU", Starts, (BenchSwarm.Program(), managed), async program =>
            {
                await using BenchSwarm swarm = await BenchSwarm.StartAsync(program, 1, ct);
                return ProcessTimes.CpuSeconds([swarm.FirstPid]);
            });
        });
        await WithSwarmsAsync("first.list", 1, (native, managed) => CompareAsync(
            "first.list", "ms for campaign list", Commands, (native, managed),
            async swarm => 1000 * (await swarm.CommandAsync(["campaign", "list"], ct)).Seconds));
        await WithSwarmsAsync(
            "builds", 3, (native, managed) => PeersBenchmark.CompareBuildsAsync(native, managed, figures, ct));

        Task WithSwarmsAsync(string part, int agents, Func<BenchSwarm, BenchSwarm, Task> compare) =>
            parts.RunAsync(part, async () =>
            {
                figures.WriteLine($"swarms of {agents}, native and on .NET");
                await using BenchSwarm managed = await BenchSwarm.StartAsync(await InstallManagedAsync(ct), agents, ct);
                await using BenchSwarm native = await BenchSwarm.StartAsync(agents, ct);
                await compare(native, managed);
            });

        async Task CompareAsync<T>(
            string name, string unit, int count, (T Native, T Managed) builds, Func<T, Task<double>> measure)
        {
            List<(double Native, double Managed)> rounds = [];
            while (rounds.Count <= count)
            {
                await ProcessTimes.WhenMachineIsQuietAsync(ct);
                rounds.Add((await measure(builds.Native), await measure(builds.Managed)));
            }

            // The first round fills the caches.
            double Median(Func<(double Native, double Managed), double> figure) =>
                BenchmarkReport.Median([.. rounds.Skip(1).Select(figure)]);
            figures.Add($"{name}.native", Median(round => round.Native), unit);
            figures.Add($"{name}.managed", Median(round => round.Managed), unit);
            figures.Add($"{name}.ratio", Median(round => round.Native / round.Managed), "x that on .NET");
        }
    }

    // Beside the native program, swarm-managed would start that as its keeper.
    private static async Task<string> InstallManagedAsync(CancellationToken ct)
    {
        if (!File.Exists($"{BenchSwarm.Program()}-managed"))
        {
            throw new InvalidOperationException("the build is not native");
        }

        const string Copy = "rm -rf managed && cp -al swarm/. managed && mv managed/swarm-managed managed/swarm";
        await ToolBaselines.ScriptAsync(1, $"cd '{BenchSwarm.Artifacts}' && {Copy}", ct);
        return Path.Combine(BenchSwarm.Artifacts, "managed", "swarm");
    }
}
