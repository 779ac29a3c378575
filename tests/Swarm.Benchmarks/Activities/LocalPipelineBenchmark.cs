namespace Swarm.Benchmarks.Activities;

/// <summary>Whole commands with <c>--local</c> after an edit, against Snakemake, both as an ordinary user.</summary>
internal static class LocalPipelineBenchmark
{
    private const int Rounds = 3;

    // Each writer fills the folder $d, and the reader's line must be the expected one.
    private static readonly Pipeline s_small =
        new("small", 20, "for i in $(seq 1000); do echo $d $i > $d/$i; done", "wc -l", "20000");

    private static readonly Pipeline s_large = new("large", 1, "head -c 2G /dev/urandom > $d/f", "wc -c", "2147483648");

    private static readonly Pipeline[] s_pipelines =
    [
        new("steps", 20, "echo $d > $d/f", "wc -l", "20"),
        s_small,
        s_small with { Name = "small_read_only", Mark = ".ReadOnly()" },
        s_large,
        s_large with { Name = "large_read_only", Mark = ".ReadOnly()" },
    ];

    internal static async Task RunAsync(BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        foreach (Pipeline pipeline in s_pipelines)
        {
            await parts.RunAsync($"first.{pipeline.Name}", async () =>
            {
                string home = Directory.CreateTempSubdirectory("swb-").FullName;
                try
                {
                    await CompareAsync(pipeline, home, figures, ct);
                }
                finally
                {
                    await ToolBaselines.ScriptAsync(1, $"chmod -R u+w '{home}'; rm -r '{home}'", default);
                }
            });
        }
    }

    private static async Task CompareAsync(Pipeline one, string home, BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"the pipeline '{one.Name}' and Snakemake, in turns");
        bool isRoot = Environment.IsPrivilegedProcess;
        string asUser = (isRoot ? "setpriv --reuid 65534 --regid 65534 --clear-groups " : "")
            + $"env -u XDG_CACHE_HOME -u XDG_STATE_HOME -u XDG_CONFIG_HOME HOME='{home}' XDG_RUNTIME_DIR='{home}'";
        Task<Trial> RunAsync(string line) => ToolBaselines.ScriptAsync(1, $"cd '{home}' && {line}", ct);
        async Task<double> TimeAsync(string command, string result, Pipeline pipeline)
        {
            await RunAsync("rm -rf d[0-9]* sum out && sync");
            await ProcessTimes.WhenMachineIsQuietAsync(ct);
            Trial trial = await RunAsync($"{{ {asUser} {command} >log 2>&1 || ! tail log >&2; }}");
            await RunAsync($"grep -qx {pipeline.Expected} {result}");
            return trial.Seconds;
        }

        // That user may be unable to read the checkout.
        await RunAsync($"cp -a '{BenchSwarm.Artifacts}/swarm' bin" + (isRoot ? " && chown 65534 ." : ""));
        List<(double Own, double Peer)> rounds = [];
        for (int round = 0; round <= Rounds; round++)
        {
            // The first round is the run before the edit. It does not count, so it can be the shortest.
            Pipeline pipeline = round == 0 ? s_pipelines[0] : one;
            await File.WriteAllTextAsync(Path.Combine(home, "pipeline.cs"), pipeline.AsCampaign(round), ct);
            await File.WriteAllTextAsync(Path.Combine(home, "Snakefile"), pipeline.AsSnakefile(round), ct);
            rounds.Add((
                await TimeAsync("bin/swarm campaign run pipeline.cs --local --results out", "out/*/*", pipeline),
                await TimeAsync($"snakemake -j{Environment.ProcessorCount}", "sum", pipeline)));
        }

        void Report(string name, Func<(double Own, double Peer), double> figure, string unit) =>
            figures.Add($"first.{one.Name}.{name}", BenchmarkReport.Median([.. rounds.Skip(1).Select(figure)]), unit);
        Report("swarm", round => round.Own, "s");
        Report("snakemake", round => round.Peer, "s");
        Report("ratio", round => round.Own / round.Peer, "x Snakemake's time");
    }

    // The round is part of each small file, so the content store has none of them yet.
    private sealed record Pipeline(string Name, int Writers, string Write, string Count, string Expected)
    {
        internal string Mark { get; init; } = "";

        private string Read => $"cat d[0-9]*/* | {Count} > sum";

        internal string AsCampaign(int round) => $$"""
            using Swarm.Sdk;
            Campaign campaign = new("pipeline");
            Activity sum = campaign.Bash("sum", "{{Read}}").Writes("sum");
            for (int i = 0; i < {{Writers}}; i++)
            {
                string folder = "d{{round}}_" + i;
                Activity writer = campaign.Bash("w-" + i, "d=" + folder + "; mkdir -p $d; {{Write}}").Writes(folder);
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
