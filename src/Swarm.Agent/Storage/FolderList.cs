using System.Text;

namespace Swarm.Agent.Storage;

/// <summary>
/// The listing of a folder at an agent, stored as a blob. A requester fetches it first and then the files by digest. A
/// magic digest at the start distinguishes it from ordinary content.
/// </summary>
internal static class FolderList
{
    private static readonly byte[] s_mark = Digest.Of(Encoding.UTF8.GetBytes("swarm folder list 1")).ToArray();

    internal static byte[] Encode(IEnumerable<OutputFile> files) =>
        [.. s_mark, .. OutputManifest.Encode([.. files.OrderBy(file => file.Path, StringComparer.Ordinal)])];

    /// <summary>Parses a listing; null if the content is not one.</summary>
    /// <exception cref="FormatException">It has the magic prefix but is malformed.</exception>
    internal static async ValueTask<IReadOnlyList<OutputFile>?> ReadAsync(
        Stream content, CancellationToken cancellationToken)
    {
        if (!await IsAsync(content, cancellationToken))
        {
            return null;
        }

        byte[] list = new byte[content.Length - s_mark.Length];
        await content.ReadExactlyAsync(list, cancellationToken);
        return OutputManifest.Decode(list);
    }

    /// <summary>Reads the start of some content, and tells whether it is that of a listing.</summary>
    internal static async ValueTask<bool> IsAsync(Stream content, CancellationToken cancellationToken)
    {
        byte[] head = new byte[s_mark.Length];
        int length = await content.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancellationToken);
        return length == head.Length && head.AsSpan().SequenceEqual(s_mark);
    }
}
