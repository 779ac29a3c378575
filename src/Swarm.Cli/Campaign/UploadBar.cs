using Swarm.Analysis.Statistics;

namespace Swarm.Cli.Campaign;

/// <summary>Draws how much of a campaign's files has been sent.</summary>
internal static class UploadBar
{
    private const int Width = 30;

    /// <summary>Draws the bar, or erases it once all is sent.</summary>
    internal static void Show(ProgressLine line, long sentBytes, long totalBytes)
    {
        if (sentBytes >= totalBytes)
        {
            line.Dispose();
            return;
        }

        string bar = new string('#', (int)((double)sentBytes / totalBytes * Width)).PadRight(Width, '-');
        line.Update($"Sending files [{bar}] {Quantities.Bytes(sentBytes)} of {Quantities.Bytes(totalBytes)}");
    }
}
