namespace Swarm.Dashboard.Display;

/// <summary>Decides which files get a link to a preview as text. The content decides whether they are shown.</summary>
internal static class TextTypes
{
    // The connected agent fetches a whole file before it sends the beginning.
    private const long MaxPreviewBytes = 64 << 20;

    // Science has too many text formats to list, so these are the others. A page is of no use as its source.
    private static readonly HashSet<string> s_others = new(
        [
            ".bai", ".bam", ".bcf", ".bin", ".bt2", ".bz2", ".crai", ".cram", ".csi", ".fits", ".gif", ".gz", ".h5",
            ".htm", ".html", ".jpeg", ".jpg", ".nc", ".npy", ".npz", ".parquet", ".pdf", ".png", ".sif", ".svg", ".tar",
            ".tbi", ".tif", ".tiff", ".webp", ".xlsx", ".xz", ".zip", ".zst",
        ],
        StringComparer.OrdinalIgnoreCase);

    internal static bool SuggestsPreview(OutputFile file) =>
        file.SizeBytes is > 0 and <= MaxPreviewBytes && !s_others.Contains(Path.GetExtension(file.Path));
}
