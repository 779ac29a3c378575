using System.Globalization;

namespace Swarm.Plugins.Batch;

/// <summary>
/// The record that each job keeps of its own suspensions, so that none is missed between polls or while the agent is
/// down. A loop in the script is stopped together with the program, and logs each gap in its clock as a line with the
/// length and the end, in seconds.
/// </summary>
internal static class SuspensionLog
{
    /// <summary>The lines that start the loop, if this shell can receive the signal that ends it.</summary>
    /// <remarks>They follow those of <see cref="JobSampler"/> and <see cref="WriterScan"/>.</remarks>
    internal const string Start = """
        swarm_watch() {
          swarm_over=; trap 'swarm_over=yes' ALRM; trap '' HUP INT TERM
          while :; do
            swarm_last=$swarm_over
            read -r swarm_now _ </proc/uptime || return
            swarm_gap=$((${swarm_now%.*} - ${swarm_was%.*})) swarm_was=$swarm_now
            [ $swarm_gap -lt 3 ] || echo "$swarm_gap $(date +%s)" >>"$swarm_marks/suspended$swarm_element"
            [ -z "$swarm_last" ] && kill -0 $$ || return
            sleep 1 &
            [ "$swarm_over" ] || wait $! || [ $? -gt 128 ] || return
            [ -z "$swarm_over" ] || { kill -s KILL $!; wait; }
            [ "$swarm_over" ] || { swarm_sample; swarm_scan; }
          done
        }
        swarm_watcher=; trap 'swarm_watcher=0' ALRM; kill -s ALRM $$; trap - ALRM
        if [ "$swarm_watcher" ] && read -r swarm_was _ </proc/uptime; then
          (exec </dev/null >/dev/null 2>&1; swarm_watch; [ -s "$swarm_ended" ] && swarm_report >>"$swarm_ended") &
          swarm_watcher=$!
        fi
        swarm_unwatch() {
          read -r _ _ _ swarm_parent _ <"/proc/${swarm_watcher:-0}/stat" && [ "$swarm_parent" = $$ ] &&
            kill -s CONT $swarm_watcher && kill -s ALRM $swarm_watcher && wait $swarm_watcher
        }

        """;

    /// <summary>The command that ends the loop, and waits until the record is complete.</summary>
    internal const string Stop = "swarm_unwatch 2>/dev/null";

    private const int MaxBytes = 16 << 20;

    /// <summary>The time for which at least one job or element of an attempt was suspended.</summary>
    /// <param name="folder">The attempt's folder.</param>
    /// <param name="unlogged">Suspensions that have not ended in a resumption, in seconds since 1970.</param>
    internal static TimeSpan ReadTotal(string folder, params IEnumerable<(long Start, long End)> unlogged) =>
        LengthOf(ReadGaps(PathsIn(folder)).Concat(unlogged));

    /// <summary>The time for which one job or element was suspended.</summary>
    internal static TimeSpan ReadOne(string path) => LengthOf(ReadGaps([path]));

    /// <summary>The outcome as if the run had begun later by its suspensions.</summary>
    /// <param name="outcome">The outcome of the attempt.</param>
    /// <param name="folder">The attempt's folder.</param>
    /// <param name="least">The run time of the longest element, which goes on while others are suspended.</param>
    internal static PluginOutcome Deduct(PluginOutcome outcome, string folder, TimeSpan least = default) =>
        outcome.Ran is var (start, end) && end - start - ReadTotal(folder) is var ran
            ? outcome with { Ran = (end - (ran > least ? ran : least), end) } : outcome;

    private static TimeSpan LengthOf(IEnumerable<(long Start, long End)> gaps)
    {
        (long total, long covered) = (0, long.MinValue);
        foreach ((long start, long end) in gaps.Order())
        {
            total += Math.Max(0, end - Math.Max(start, covered));
            covered = Math.Max(covered, end);
        }

        return TimeSpan.FromSeconds(total);
    }

    private static IEnumerable<string> PathsIn(string folder)
    {
        foreach (string job in Directory.EnumerateDirectories(folder, "job*"))
        {
            foreach (string path in Directory.EnumerateFiles(job, "suspended*"))
            {
                yield return path;
            }
        }
    }

    private static List<(long Start, long End)> ReadGaps(IEnumerable<string> paths)
    {
        List<(long, long)> gaps = [];
        try
        {
            IEnumerable<string> lines = paths.Where(SharedFiles.Revalidate)
                .Where(path => new FileInfo(path) is { LinkTarget: null, Length: > 0 and < MaxBytes })
                .SelectMany(File.ReadLines);
            foreach (string[] words in lines.Select(line => line.Split(' ', '+')))
            {
                long end = NumberIn(words.ElementAtOrDefault(1));
                gaps.Add((end - NumberIn(words[0]), end));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The jobs were canceled meanwhile, which moves their folders.
        }

        return gaps;
    }

    private static uint NumberIn(string? word) =>
        uint.TryParse(word, CultureInfo.InvariantCulture, out uint number) ? number : 0;
}
