using System.Globalization;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Sums the time for which a job is suspended. The time between two polls counts if either shows a suspension.
/// </summary>
/// <param name="path">The file that keeps the sum for the agent's next process.</param>
/// <param name="time">The clock.</param>
internal sealed class JobSuspensions(string path, TimeProvider time)
{
    private long _polledAt = time.GetTimestamp();

    internal bool IsSuspended { get; private set; }

    internal TimeSpan Total { get; private set; } = Load(path);

    /// <param name="isSuspended">Null if the poll has failed.</param>
    internal void OnPolled(bool? isSuspended)
    {
        if (IsSuspended || isSuspended == true)
        {
            Total += time.GetElapsedTime(_polledAt);
            Save();
        }

        (_polledAt, IsSuspended) = (time.GetTimestamp(), isSuspended ?? IsSuspended);
    }

    /// <summary>The times of a run as if it had begun later by its suspensions.</summary>
    internal (DateTime Start, DateTime End)? Deduct((DateTime Start, DateTime End)? ran) =>
        ran is var (start, end) ? (end - start > Total ? start + Total : end, end) : null;

    private static TimeSpan Load(string path) => new FileInfo(path) is { Exists: true, Length: > 0 and < 16 }
        && uint.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out uint seconds)
            ? TimeSpan.FromSeconds(seconds) : TimeSpan.Zero;

    private void Save()
    {
        try
        {
            File.WriteAllText($"{path}.new", Total.TotalSeconds.ToString("0", CultureInfo.InvariantCulture));
            File.Move($"{path}.new", path, overwrite: true);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A full disk must not end the job, and this process still has the sum.
        }
    }
}
