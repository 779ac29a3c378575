namespace Swarm.IntegrationTests.Execution;

/// <summary>Shell lines that leave a process which prints "2", and which one look at /proc often misses.</summary>
internal static class ElusiveWriters
{
    /// <summary>It is in exec, where it shows no environment, for much of its time.</summary>
    internal const string Execs = $"setsid $(yes env | head -n 150) echo 2 & {Pause}";

    /// <summary>Each of its processes starts the next one and exits.</summary>
    internal const string Forks =
        $"setsid sh -c 'f() {{ if [ $1 = 0 ]; then echo 2; else f $(($1 - 1)) & fi; }}; f 300' & {Pause}";

    /// <summary>The same for 2 to 3 s. Each process is a new shell, because a shell limits its recursion.</summary>
    internal const string ForksForSeconds = "read t _ </proc/uptime; export end=$((${t%.*} + 3)) "
        + """step='read t _ </proc/uptime; if [ ${t%.*} -lt $end ]; then sh -c "$step" & else echo 2; fi'; """
        + $"setsid sh -c \"$step\" & {Pause}";

    /// <summary>How often a test repeats them.</summary>
    internal const int Rounds = 10;

    // The writer has left the session by then.
    private const string Pause = "sleep 0.02";
}
