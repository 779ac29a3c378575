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
    internal const string Start = """
        swarm_watch() {
          swarm_over=; trap 'swarm_over=yes' ALRM
          while :; do
            swarm_last=$swarm_over
            read -r swarm_now _ </proc/uptime || return
            swarm_gap=$((${swarm_now%.*} - ${swarm_was%.*})) swarm_was=$swarm_now
            [ $swarm_gap -lt 5 ] || echo "$swarm_gap $(date +%s)" >>"$swarm_marks/suspended$swarm_element"
            [ -z "$swarm_last" ] && kill -0 $$ || return
            sleep 2 &
            [ "$swarm_over" ] || wait $! || [ $? -gt 128 ] || return
            [ -z "$swarm_over" ] || { kill -s KILL $!; wait; }
          done
        }
        swarm_watcher=; trap 'swarm_watcher=0' ALRM; kill -s ALRM $$; trap - ALRM
        if [ "$swarm_watcher" ] && read -r swarm_was _ </proc/uptime; then
          (exec </dev/null >/dev/null 2>&1; swarm_watch) &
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

    /// <summary>The time for which at least one job or element of an attempt was suspended, and then resumed.</summary>
    /// <param name="folder">The attempt's folder.</param>
    internal static TimeSpan ReadTotal(string folder)
    {
        (long total, long covered) = (0, long.MinValue);
        foreach ((long start, long end) in ReadGaps(folder).Order())
        {
            total += Math.Max(0, end - Math.Max(start, covered));
            covered = Math.Max(covered, end);
        }

        return TimeSpan.FromSeconds(total);
    }

    /// <summary>The outcome as if the run had begun later by its suspensions.</summary>
    internal static PluginOutcome Deduct(PluginOutcome outcome, string folder) =>
        outcome.Ran is var (start, end) && ReadTotal(folder) is var total
            ? outcome with { Ran = (end - start > total ? start + total : end, end) } : outcome;

    private static List<(long Start, long End)> ReadGaps(string folder)
    {
        List<(long, long)> gaps = [];
        try
        {
            IEnumerable<string> lines = Directory.EnumerateDirectories(folder, "job*")
                .SelectMany(job => Directory.EnumerateFiles(job, "suspended*"))
                .Where(path => SharedFiles.Revalidate(path)
                    && new FileInfo(path) is { LinkTarget: null, Length: > 0 and < MaxBytes })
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
