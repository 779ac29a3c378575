using Swarm.Formats.Yaml;
using Swarm.Sdk.Formats;

namespace Swarm.Lab.Files;

/// <summary>Reads the workload of an experiment.</summary>
internal static class WorkloadReader
{
    private const int MaxJobs = 100_000;
    private const int MaxBursts = 3600;

    internal static (WorkloadSetup Workload, WorkloadFile? File) Read(YamlSection section, List<AgentSetup> agents)
    {
        WorkloadSetup workload = WithTimes(section, new() { Retries = section.Whole("retries", 0, 1000) });
        if (section.FilePath("file") is { } path)
        {
            section.Allow("file", "arguments", "timeScale", "sizeScale", "ignoreNeeds", "duration", "retries", "at");
            if (!File.Exists(path))
            {
                section.Error(
                    "file", $"there is no file {Diagnostics.Quote(path)}", "its path starts at this file's folder");
            }

            if (workload.Shortest != workload.Longest)
            {
                section.Error(
                    "duration", "a file's jobs without an expected time take one fixed time", "write it, such as 1s");
            }

            return (workload, new WorkloadFile(path, section.Texts("arguments"), new WfFormatOptions
            {
                TimeScale = section.Number("timeScale", 0, 1e6) ?? 1,
                SizeScale = section.Number("sizeScale", 0, 1e6) ?? 1,
                KeepNeeds = section.Flag("ignoreNeeds") != true,
            }));
        }

        section.Allow(
            "generator", "jobs", "duration", "rate", "width", "cores", "memoryMib", "outputBytes", "retries", "file",
            "at");
        workload = workload with
        {
            Shape = section.Choice<WorkloadShape>("generator") ?? WorkloadShape.Bag,
            Jobs = section.Whole("jobs", 1, MaxJobs) ?? workload.Jobs,
            Rate = section.Whole("rate", 0, MaxJobs) ?? 0,
            Width = section.Whole("width", 1, MaxJobs) ?? workload.Width,
            Cores = section.Whole("cores", 1, 1024) ?? workload.Cores,
            MemoryMib = section.Whole("memoryMib", 0, 1 << 24) ?? 0,
            OutputBytes = section.Whole("outputBytes", 0, 1 << 26) ?? workload.OutputBytes,
        };
        if (workload.Rate > 0 && workload.Shape != WorkloadShape.Bag)
        {
            section.Error("rate", "only the independent jobs of a bag can arrive over time", "remove 'rate'");
        }
        else if (workload.Rate > 0 && workload.Jobs / workload.Rate > MaxBursts)
        {
            section.Error("rate", $"the jobs would arrive for more than {MaxBursts} s", "raise 'rate'");
        }

        if (!agents.Exists(agent => agent.Cores >= workload.Cores && agent.MemoryMib >= workload.MemoryMib))
        {
            section.Error(
                "cores", "no agent has the cores and memory that a job needs", "lower them, or raise the agents'");
        }

        return (workload, null);
    }

    /// <summary>The sites at which a set-up's campaigns are submitted.</summary>
    internal static string[] ReadSites(YamlSection? section, Setup setup)
    {
        if (section?.Take("at") is not { } value)
        {
            return [];
        }

        string[] known = [.. setup.UsedSites];
        string[] names = value.Items is null ? [section.Text("at") ?? ""] : section.Texts("at");
        if (names.Length > 1 && (section.Has("file") || setup.Workload.Shape != WorkloadShape.Bag))
        {
            section.Error("at", "only the jobs of a bag can be divided among sites", "name one site");
        }

        return [.. names.Select(name => section.OneOf("at", name, known)).OfType<string>()];
    }

    private static WorkloadSetup WithTimes(YamlSection section, WorkloadSetup workload)
    {
        if (section.Take("duration")?.Entries is null)
        {
            (TimeSpan shortest, TimeSpan longest) = section.Parse<(TimeSpan, TimeSpan)>(
                "duration",
                "a duration or a range with units, such as 2s or 500ms..3s",
                text => text.Split("..", 2) is var ends && Fields.DurationOf(ends[0]) is { } from
                    && Fields.DurationOf(ends[^1]) is { } to && from <= to ? (from, to) : null)
                ?? (workload.Shortest, workload.Longest);
            return workload with { Shortest = shortest, Longest = longest };
        }

        YamlSection times = section.Section("duration")!;
        times.Allow("median", "p90", "max");
        (TimeSpan? median, TimeSpan? p90, TimeSpan? max) =
            (times.Duration("median"), times.Duration("p90"), times.Duration("max"));
        if (!(median > TimeSpan.Zero && p90 >= median && max >= p90))
        {
            section.Error(
                "duration", "log-normal times need 0 < median ≤ p90 ≤ max",
                "write them as in {median: 2s, p90: 10s, max: 2m}");
        }

        return workload with { Shortest = default, Median = median, P90 = p90 ?? default, Longest = max ?? default };
    }
}
