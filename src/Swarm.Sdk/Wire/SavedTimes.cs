namespace Swarm.Sdk.Wire;

/// <summary>Gives saved files modification times that rise with their ranks.</summary>
internal sealed class SavedTimes
{
    private DateTime _time = DateTime.MinValue;
    private int? _rank;

    /// <summary>Whether the last time could be set. Some network file systems refuse that.</summary>
    internal bool CanBeSet { get; private set; }

    /// <summary>Sets the time of a file whose rank is at least that of the last one.</summary>
    internal void Set(string path, int rank)
    {
        if (rank != _rank)
        {
            long ticks = Math.Max(File.GetLastWriteTimeUtc(path).Ticks, _time.Ticks + TimeSpan.TicksPerMicrosecond);
            (_rank, _time) = (rank, new DateTime(ticks, DateTimeKind.Utc));
        }

        try
        {
            File.SetLastWriteTimeUtc(path, _time);
            CanBeSet = true;
        }
        catch (Exception unsupported) when (unsupported is IOException or UnauthorizedAccessException)
        {
            CanBeSet = false;
        }
    }
}
