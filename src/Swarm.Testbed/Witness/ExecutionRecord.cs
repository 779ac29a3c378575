namespace Swarm.Testbed;

/// <summary>A line of the execution log, written by an activity itself.</summary>
/// <param name="Campaign">The campaign id.</param>
/// <param name="Activity">The activity name.</param>
/// <param name="Attempt">The attempt number.</param>
/// <param name="Agent">The agent that runs it.</param>
/// <param name="ProcessId">The PID of its shell.</param>
/// <param name="IsEnd">Whether the line marks the end or the start.</param>
internal sealed record ExecutionRecord(
    string Campaign, string Activity, long Attempt, string Agent, int ProcessId, bool IsEnd)
{
    /// <summary>A shell command that appends such a line to a file.</summary>
    internal static string Shell(string file, string what) =>
        $"printf '%s\\n' \"$SWARM_CAMPAIGN $SWARM_ACTIVITY $SWARM_ATTEMPT $SWARM_AGENT $$ {what}\" >> {file}";

    internal static ExecutionRecord Read(string line)
    {
        // Only the activity's name may contain spaces.
        string[] fields = line.Split(' ');
        return new(
            fields[0], string.Join(' ', fields[1..^4]), long.Parse(fields[^4]), fields[^3], int.Parse(fields[^2]),
            fields[^1] == "end");
    }

    /// <summary>Whether two lines belong to the same run.</summary>
    internal bool IsSameRun(ExecutionRecord other) => this with { IsEnd = false } == other with { IsEnd = false };
}
