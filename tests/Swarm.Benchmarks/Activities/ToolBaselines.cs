using System.Diagnostics;
using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>The same workloads under other tools, as packaged by Debian.</summary>
internal static class ToolBaselines
{
    /// <summary>GNU parallel, two at a time.</summary>
    internal static Task<Trial> ParallelAsync(int count, CancellationToken ct) =>
        ScriptAsync(count, $"seq {count} | parallel -j2 /bin/true {{}}", ct);

    /// <summary>The floor: xargs does nothing but create processes.</summary>
    internal static Task<Trial> XargsAsync(int count, int atOnce, CancellationToken ct) =>
        ScriptAsync(count, $"seq {count} | xargs -P{atOnce} -n1 /bin/true", ct);

    /// <summary>Snakemake with two cores: one rule with the given number of jobs, each touching its output.</summary>
    internal static async Task<Trial> SnakemakeAsync(int count, CancellationToken ct)
    {
        string folder = Directory.CreateTempSubdirectory("swb-snake-").FullName;
        try
        {
            await File.WriteAllTextAsync(
                Path.Combine(folder, "Snakefile"),
                $$"""
                rule all:
                    input: expand("o/{i}", i=range({{count}}))
                rule one:
                    output: touch("o/{i}")
                    shell: "/bin/true"

                """,
                ct);
            return await ScriptAsync(count, $"cd {folder} && snakemake --quiet -j2 >log 2>&1", ct);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Times a line of Bash that handles the given number of items.</summary>
    internal static async Task<Trial> ScriptAsync(int count, string line, CancellationToken ct)
    {
        ProcessStartInfo start = new("/bin/bash", ["-c", line + " || exit; times"]) { RedirectStandardOutput = true };
        long began = Stopwatch.GetTimestamp();
        using Process process = Process.Start(start)!;
        string text = await process.StandardOutput.ReadToEndAsync(ct);
        await process.WaitForExitAsync(ct);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        return process.ExitCode == 0
            ? new Trial(count, seconds, Cpu(text.Trim().Split('\n')[^1]))
            : throw new InvalidOperationException($"'{line}' ended with code {process.ExitCode}");
    }

    // The last line of times is for the children: 0m1.234s 0m0.567s
    private static double Cpu(string times) => times.Split(' ').Sum(part =>
    {
        string[] words = part.TrimEnd('s').Split('m');
        return (double.Parse(words[0], CultureInfo.InvariantCulture) * 60) + double.Parse(words[1],
            CultureInfo.InvariantCulture);
    });
}
