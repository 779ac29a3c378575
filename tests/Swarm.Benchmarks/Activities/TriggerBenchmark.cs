using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>The time from a marker file to the start of the first program, in a folder of 200,000 files.</summary>
internal static class TriggerBenchmark
{
    private const int OldSets = 2_000;
    private const int FilesPerSet = 100;
    private const int Rounds = 25;

    // The rounds span several listings of the whole folder.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        figures.WriteLine("a trigger on a folder of 200,000 files");
        string folder = Path.Combine(swarm.RootOf(0), "in");
        for (int i = 0; i < OldSets; i++)
        {
            WriteSet(Path.Combine(folder, $"old{i}"));
        }

        (string file, string stamp) = (Path.Combine(swarm.Folder, "campaign.cs"), Path.Combine(swarm.Folder, "at"));
        string program = $"""
            using Swarm.Sdk;
            Campaign campaign = new("stamp");
            campaign.Step("stamp").Bash("date +%s.%N > at; mv at {stamp}").Reads(Trigger.Files);
            await campaign.DispatchAsync();
            """;
        await File.WriteAllTextAsync(file, program, ct);
        await swarm.CommandAsync(["trigger", "add", "runs", file, "--watch", "a0://in", "--marker", "done"], ct);
        List<double> delays = [];
        for (int round = 0; round <= Rounds; round++)
        {
            WriteSet(Path.Combine(folder, $"new{round}"));
            double marked = (DateTime.UtcNow - DateTime.UnixEpoch).TotalSeconds;
            delays.Add(await TakeStampAsync(stamp, ct) - marked);
        }

        figures.Add("trigger.first_seconds", delays[0], "s, right after 'trigger add'");
        figures.Add("trigger.median_seconds", BenchmarkReport.Median(delays[1..]), "s from the marker to the program");
        figures.Add("trigger.max_seconds", delays[1..].Max(), "s");
    }

    private static void WriteSet(string folder)
    {
        Directory.CreateDirectory(folder);
        for (int i = 1; i <= FilesPerSet; i++)
        {
            File.WriteAllBytes(Path.Combine(folder, i < FilesPerSet ? $"frame{i}" : "done"), []);
        }
    }

    private static async Task<double> TakeStampAsync(string path, CancellationToken ct)
    {
        for (TimeSpan waited = default; waited < s_limit && !File.Exists(path); waited += s_pause)
        {
            await Task.Delay(s_pause, ct);
        }

        double seconds = double.Parse(await File.ReadAllTextAsync(path, ct), CultureInfo.InvariantCulture);
        File.Delete(path);
        return seconds;
    }
}
