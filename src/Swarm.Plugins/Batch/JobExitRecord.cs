using System.Globalization;
using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>A program's exit status, as recorded by its job script.</summary>
/// <param name="Code">The exit code, in the shell's convention.</param>
/// <param name="Usage">The resource usage of the whole job; 0 for values of which only a part is known.</param>
internal sealed record JobExitRecord(int Code, ProgramUsage Usage)
{
    private const long KibiBytes = 1024;
    private const double MicrosOfSecond = 1_000_000;

    // USER_HZ is 100 on every architecture that .NET supports.
    private const long MicrosPerTick = 10_000;

    // The first sample may show a program that is still loading.
    private const int MinSamples = 2;

    /// <summary>Parses the exit file: lines of resource usage, then the exit code. Null if it is incomplete.</summary>
    internal static JobExitRecord? Read(string note)
    {
        string[] lines = note.Split('\n');
        if (lines.Length < 2 || lines[^1].Length > 0
            || !int.TryParse(lines[^2], NumberStyles.None, CultureInfo.InvariantCulture, out int code))
        {
            return null;
        }

        if (NumberIn(lines, "elsewhere:") != 0)
        {
            return new JobExitRecord(code, ProgramUsage.None);
        }

        // The shell prints its own times first, then those of its children.
        string times = lines.LastOrDefault(line => line.Contains('m') && line.EndsWith('s')) ?? "";
        long waitedMicros = (long)(times.Split(' ').Sum(SecondsIn) * MicrosOfSecond);
        long peakKib = Math.Max(NumberIn(lines, "peak:"), NumberIn(lines, "held:"));
        return new JobExitRecord(code, new ProgramUsage(
            Math.Max(waitedMicros, NumberIn(lines, "ticks:") * MicrosPerTick),
            NumberIn(lines, "samples:") < MinSamples ? 0 : peakKib * KibiBytes,
            NumberIn(lines, "rchar:"),
            NumberIn(lines, "wchar:")));
    }

    private static long NumberIn(string[] lines, string name) =>
        lines.FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)) is { } line
        && long.TryParse(line.AsSpan(name.Length), CultureInfo.InvariantCulture, out long number) ? number : 0;

    // Parses 1m2.345s; some shells use the locale's decimal comma.
    private static double SecondsIn(string time) =>
        time.TrimEnd('s').Replace(',', '.').Split('m') is [{ } minutes, { } seconds]
        && int.TryParse(minutes, NumberStyles.None, CultureInfo.InvariantCulture, out int whole)
        && double.TryParse(seconds, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double rest)
            ? (whole * 60) + rest : 0;
}
