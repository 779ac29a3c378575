using System.Globalization;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Sums the time for which a job is suspended. The time between two polls counts if either shows a suspension.
/// </summary>
/// <param name="path">Keeps the seconds for the agent's next process, with a '+' during a suspension.</param>
/// <param name="time">The clock.</param>
internal sealed class JobSuspensions(string path, TimeProvider time)
{
    private (TimeSpan Total, bool IsSuspended) _sum = Load(path);
    private long _polledAt = time.GetTimestamp();

    internal bool IsSuspended => _sum.IsSuspended;

    internal TimeSpan Total => _sum.Total;

    /// <param name="isSuspended">Null if the poll has failed.</param>
    internal void OnPolled(bool? isSuspended)
    {
        (bool wasSuspended, _sum.IsSuspended) = (IsSuspended, isSuspended ?? IsSuspended);
        if (wasSuspended || IsSuspended)
        {
            _sum.Total += time.GetElapsedTime(_polledAt);
            Save();
        }

        _polledAt = time.GetTimestamp();
    }

    /// <summary>The times of a run as if it had begun later by its suspensions.</summary>
    internal (DateTime Start, DateTime End)? Deduct((DateTime Start, DateTime End)? ran) =>
        ran is var (start, end) ? (end - start > Total ? start + Total : end, end) : null;

    private static (TimeSpan Total, bool IsSuspended) Load(string path)
    {
        FileInfo file = new(path);
        string text = file is { Exists: true, Length: > 0 and < 16 } ? File.ReadAllText(path) : "";
        _ = uint.TryParse(text.TrimEnd('+'), CultureInfo.InvariantCulture, out uint seconds);
        return text.EndsWith('+')
            ? (TimeSpan.FromSeconds(seconds) + SharedFiles.AgeOf(file.LastWriteTimeUtc, file.DirectoryName!), true)
            : (TimeSpan.FromSeconds(seconds), false);
    }

    private void Save()
    {
        try
        {
            File.WriteAllText($"{path}.new", $"{(uint)Total.TotalSeconds}{(IsSuspended ? "+" : "")}");
            File.Move($"{path}.new", path, overwrite: true);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A full disk must not end the job, and this process still has the sum.
        }
    }
}
