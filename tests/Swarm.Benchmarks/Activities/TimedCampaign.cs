using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>A campaign file that times each dispatch until its completion, while the command follows it.</summary>
internal static class TimedCampaign
{
    /// <summary>The work in which each <c>/bin/true</c> is a kind of its own, as its name has no digits.</summary>
    internal const string Named = "named";

    /// <summary>The arguments are the work, the number of activities, the repeats and the file for the times.</summary>
    internal const string Source = $$"""
        using System.Diagnostics;
        using Swarm.Sdk;
        List<string> ticks = [];
        for (int repeat = 0; repeat < int.Parse(args[2]); repeat++)
        {
            Campaign campaign = new("bench");
            for (int i = 0; i < int.Parse(args[1]); i++)
            {
                string name =
                    args[0] == "{{Named}}" ? string.Concat($"{i}".Select(c => (char)(c - '0' + 'a'))) : $"a{i}";
                _ = args[0] == "noop" ? campaign.Noop(name) : campaign.Step(name).Run("/bin/true").InStep("work");
            }

            long start = Stopwatch.GetTimestamp();
            using CampaignRun run = await campaign.DispatchAsync();
            await run.Completion;
            ticks.Add($"{Stopwatch.GetElapsedTime(start).Ticks}");
        }

        File.WriteAllLines(args[3], ticks);
        """;

    /// <summary>The median of a file of times, in seconds.</summary>
    internal static double MedianIn(string times) => BenchmarkReport.Median([.. File.ReadLines(times)
        .Select(ticks => double.Parse(ticks, CultureInfo.InvariantCulture) / TimeSpan.TicksPerSecond)]);

    /// <summary>The seconds that <c>xargs</c> takes for as many processes, with one on each core.</summary>
    internal static async Task<double> TimeXargsAsync(int count, CancellationToken ct)
    {
        await ProcessTimes.WhenMachineIsQuietAsync(ct);
        return (await ToolBaselines.XargsAsync(count, Environment.ProcessorCount, ct)).Seconds;
    }
}
