namespace Swarm.Benchmarks.Activities;

/// <summary>Whole commands with <c>--local</c> after an edit, against Snakemake, both as an ordinary user.</summary>
internal static class LocalPipelineBenchmark
{
    private const string Command = "bin/swarm campaign run pipeline.cs --local --results out";
    private const int FilesOfWriter = 1_000;

    // Each writer fills the folder $d, and the reader's line must be the expected one.
    private static readonly Pipeline s_steps = new("first.steps", 20, "echo $d > $d/f", "wc -l", "20") { Rounds = 5 };

    private static readonly Pipeline s_small = SmallFiles(20);

    private static readonly Pipeline s_large =
        new("first.large", 1, "head -c 2G /dev/urandom > $d/f", "wc -c", "2147483648");

    private static readonly Pipeline[] s_pipelines =
    [
        s_steps,

        // As after a pause of more than ten minutes, there is no resident compiler.
        s_steps with { Name = "first.pause", Rounds = 3, Deletes = ".cache/swarm/compilers" },
        s_small,
        s_large,
        s_large with { Name = "read_only", Mark = ".ReadOnly()" },
    ];

    internal static async Task RunAsync(BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        foreach (Pipeline one in s_pipelines)
        {
            await parts.RunAsync(one.Name, () => LocalUser.WithAsync(user => CompareAsync(one, user, figures), ct));
        }

        await parts.RunAsync("first.many", () => LocalUser.WithAsync(user => ScaleAsync(user, figures), ct));
    }

    private static Pipeline SmallFiles(int writers) => new(
        "first.small", writers, $"for i in $(seq {FilesOfWriter}); do echo $d $i > $d/$i; done", "wc -l",
        $"{writers * FilesOfWriter}");

    private static async Task CompareAsync(Pipeline one, LocalUser user, BenchmarkReport figures)
    {
        figures.WriteLine($"the pipeline '{one.Name}' and Snakemake, in turns");
        List<(double Own, double Peer)> rounds = [];
        for (int round = 0; round <= one.Rounds; round++)
        {
            // The first round is the run before the edit. It does not count, so it can be the shortest.
            Pipeline pipeline = round == 0 ? s_steps : one;
            await user.WriteAsync("Snakefile", pipeline.AsSnakefile(round));
            rounds.Add((
                (await TimeSwarmAsync(pipeline, round, user)).Seconds,
                (await TimeAsync($"snakemake -j{Environment.ProcessorCount}", "sum", pipeline, user)).Seconds));
        }

        void Report(string name, Func<(double Own, double Peer), double> figure, string unit) =>
            figures.Add($"{one.Name}.{name}", BenchmarkReport.Median([.. rounds.Skip(1).Select(figure)]), unit);
        Report("swarm", round => round.Own, "s");
        Report("snakemake", round => round.Peer, "s");
        Report("ratio", round => round.Own / round.Peer, "x Snakemake's time");
    }

    // The large run lasts long enough to need no repeats, and the small ones surround it. Each has a new agent.
    private static async Task ScaleAsync(LocalUser user, BenchmarkReport figures)
    {
        figures.WriteLine("ten times as many small files");
        await TimeSwarmAsync(s_steps, 0, user);
        List<(double Cpu, double Bytes)> runs = [];
        foreach (int factor in (int[])[1, 10, 1])
        {
            // So many names do not fit into one command line.
            Pipeline pipeline =
                SmallFiles(factor * s_small.Writers) with { Cat = "find -L d[0-9]* -type f -exec cat {} +" };
            await user.DeleteStateAsync();
            Task<Trial> run = TimeSwarmAsync(pipeline, runs.Count + 1, user);
            double bytes = await user.PeakOfAgentAsync(run);
            runs.Add(((await run).CpuSeconds, bytes));
        }

        double few = (runs[0].Cpu + runs[2].Cpu) / 2;
        figures.Add("first.many.few_cpu_seconds", few, $"s of CPU for {s_small.Expected} files");
        figures.Add("first.many.cpu_seconds", runs[1].Cpu, "s of CPU for ten times as many");
        figures.Add("first.many.ratio", runs[1].Cpu / few, "x the CPU time");
        figures.Add("first.many.agent_peak_mb", runs[1].Bytes / 1e6, "MB resident at most");
    }

    private static async Task<Trial> TimeSwarmAsync(Pipeline pipeline, int round, LocalUser user)
    {
        await user.WriteAsync("pipeline.cs", pipeline.AsCampaign(round));
        return await TimeAsync(Command, "out/*/*", pipeline, user);
    }

    private static async Task<Trial> TimeAsync(string command, string result, Pipeline pipeline, LocalUser user)
    {
        await user.RunAsync($"rm -rf d[0-9]* sum out {pipeline.Deletes}");
        Trial trial = await user.TimeAsync(command);
        await user.RunAsync($"grep -qx {pipeline.Expected} {result}");
        return trial;
    }

    // The round is part of each small file, so the content store has none of them yet.
    private sealed record Pipeline(string Name, int Writers, string Write, string Count, string Expected)
    {
        internal string Mark { get; init; } = "";

        internal int Rounds { get; init; } = 3;

        /// <summary>What else is deleted before each run.</summary>
        internal string Deletes { get; init; } = "";

        internal string Cat { get; init; } = "cat d[0-9]*/*";

        private string Read => $"{Cat} | {Count} > sum";

        internal string AsCampaign(int round) => $$"""
            using Swarm.Sdk;
            Campaign campaign = new("pipeline");
            Activity sum = campaign.Step("sum").Bash("{{Read}}").Writes("sum");
            for (int i = 0; i < {{Writers}}; i++)
            {
                string folder = "d{{round}}_" + i;
                Activity writer = campaign.Step("w", i).Bash("d=" + folder + "; mkdir -p $d; {{Write}}").Writes(folder);
                sum.Reads(writer.Output{{Mark}});
            }

            await campaign.DispatchAsync();
            """;

        internal string AsSnakefile(int round) => $$"""
            rule sum:
                input: expand("d{{round}}_{i}", i=range({{Writers}}))
                output: "sum"
                shell: "{{Read}}"
            rule write:
                output: directory("d{{round}}_{i}")
                shell: "d={output}; mkdir -p $d; {{Write}}"

            """;
    }
}
