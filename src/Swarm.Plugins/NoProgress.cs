namespace Swarm.Plugins;

/// <summary>Discards progress reports.</summary>
internal sealed class NoProgress : IProgress<ActivityProgress>
{
    internal static NoProgress Instance { get; } = new();

    /// <inheritdoc/>
    public void Report(ActivityProgress value)
    {
        // Nothing to do.
    }
}
