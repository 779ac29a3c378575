using Swarm.Formats.Yaml;

namespace Swarm.Lab.Files;

/// <summary>Reads the run times and sizes of jobs.</summary>
internal static class JobReader
{
    private const int MaxClasses = 100;

    internal static string[] Keys { get; } = ["duration", "cores", "memoryMib", "outputBytes"];

    internal static JobSetup Read(YamlSection section, JobSetup defaults) => WithTimes(section, defaults) with
    {
        Cores = section.Range("cores", 0.001, 1024) ?? defaults.Cores,
        MemoryMib = section.Range("memoryMib", 0, 1 << 24) ?? defaults.MemoryMib,
        OutputBytes = section.Parse("outputBytes", "a size of up to 1TB, such as 1024 or 50MB", Units.BytesOf)
            ?? defaults.OutputBytes,
    };

    /// <summary>Reads a workload's classes, and checks that each job fits an agent.</summary>
    internal static List<JobSetup> ReadMix(YamlSection workload, JobSetup defaults, List<AgentSetup> agents)
    {
        List<JobSetup> mix = [];
        foreach (YamlSection section in workload.Sections("mix").Take(MaxClasses + 1))
        {
            section.Allow(["weight", .. Keys]);
            mix.Add(Read(section, defaults) with { Weight = section.Number("weight", 0, 1e6) ?? 1 });
            CheckFits(section, mix[^1], agents);
        }

        if (mix.Count == 0)
        {
            CheckFits(workload, defaults, agents);
        }
        else if (mix.Count > MaxClasses || mix.TrueForAll(job => job.Weight == 0))
        {
            workload.Error(
                "mix", mix.Count > MaxClasses ? "the mix has too many classes" : "all weights of the mix are 0",
                $"list 1 to {MaxClasses} classes, one at least with a weight above 0");
        }

        return mix;
    }

    private static void CheckFits(YamlSection section, JobSetup job, List<AgentSetup> agents)
    {
        if (!agents.Exists(agent => agent.Cores >= job.Cores.Most && agent.MemoryMib >= job.MemoryMib.Most))
        {
            section.Error(
                "cores", "no agent has the cores and memory that a job needs", "lower them, or raise the agents'");
        }
    }

    private static JobSetup WithTimes(YamlSection section, JobSetup job)
    {
        if (section.Take("duration") is not { } value)
        {
            return job;
        }

        if (value.Entries is null)
        {
            (TimeSpan shortest, TimeSpan longest) = section.Parse<(TimeSpan, TimeSpan)>(
                "duration",
                "a duration or an ascending range with units, such as 2s or 500ms..3s",
                text => text.Split("..", 2) is var ends && Fields.DurationOf(ends[0]) is { } from
                    && Fields.DurationOf(ends[^1]) is { } to && from <= to ? (from, to) : null)
                ?? (job.Shortest, job.Longest);
            return job with { Shortest = shortest, Longest = longest, Median = null, P90 = default };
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

        return job with { Shortest = default, Median = median, P90 = p90 ?? default, Longest = max ?? default };
    }
}
