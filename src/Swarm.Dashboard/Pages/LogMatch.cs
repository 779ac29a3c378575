using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Pages;

/// <summary>A line of a campaign's log, split at the first match. A long line is shortened around it.</summary>
public sealed record LogMatch(TracedActivity Activity, bool IsError, string Before, string Match, string After)
{
    private const int MaxLength = 500;
    private const int MaxBefore = 200;

    internal static LogMatch Of(TracedActivity activity, bool isError, string line, int at, int length)
    {
        int start = line.Length <= MaxLength ? 0 : Boundary(line, Math.Max(0, at - MaxBefore));
        int end = Boundary(line, Math.Min(line.Length, start + MaxLength));
        int matchEnd = Math.Min(at + length, end);
        return new LogMatch(
            activity,
            isError,
            (start > 0 ? "…" : "") + line[start..at],
            line[at..matchEnd],
            line[matchEnd..end] + (end < line.Length ? "…" : ""));
    }

    private static int Boundary(string line, int index) =>
        index > 0 && index < line.Length && char.IsLowSurrogate(line[index]) ? index - 1 : index;
}
