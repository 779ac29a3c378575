namespace Swarm.Dashboard.Display;

/// <summary>The image formats that are previewed. None of them can contain a script, as SVG can.</summary>
internal static class ImageTypes
{
    private const long MaxPreviewBytes = 16 << 20;

    /// <summary>Whether a page should ask for a file's preview. The content decides whether it gets one.</summary>
    internal static bool SuggestsPreview(OutputFile file) => file.SizeBytes is > 0 and <= MaxPreviewBytes
        && Path.GetExtension(file.Path).ToLowerInvariant() is ".png" or ".jpg" or ".jpeg" or ".gif" or ".webp";

    /// <summary>The media type of content that begins with these bytes; null if it is not previewed.</summary>
    internal static string? Sniff(ReadOnlySpan<byte> start) => start switch
    {
        [0x89, (byte)'P', (byte)'N', (byte)'G', 0x0d, 0x0a, 0x1a, 0x0a, ..] => "image/png",
        [0xff, 0xd8, 0xff, ..] => "image/jpeg",
        _ when start.StartsWith("GIF87a"u8) || start.StartsWith("GIF89a"u8) => "image/gif",
        { Length: >= 12 } when start.StartsWith("RIFF"u8) && start[8..].StartsWith("WEBP"u8) => "image/webp",
        _ => null,
    };
}
