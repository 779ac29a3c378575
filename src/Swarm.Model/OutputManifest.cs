using System.Buffers.Binary;
using System.Text;

namespace Swarm.Model;

/// <summary>
/// The output files of one attempt, sorted by path. A small manifest is stored inline in the log. A large one is stored
/// as a blob under <see cref="Digest"/> and fetched on demand.
/// </summary>
/// <param name="Digest">The digest of the encoded file list; see <see cref="Of"/>.</param>
/// <param name="Count">The number of files.</param>
/// <param name="TotalBytes">Their total size.</param>
/// <param name="Files">The files, or null if there are more than <see cref="MaxInline"/>.</param>
public sealed record OutputManifest(Digest Digest, int Count, long TotalBytes, IReadOnlyList<OutputFile>? Files)
{
    /// <summary>The maximum number of files listed inline in the log.</summary>
    public const int MaxInline = 24;

    // The flags that end an entry. Release 0.1.0 knows only the first, so the others need protocol 6.
    private const byte ExecutableFlag = 1;
    private const byte DirectoryFlag = 2;
    private const byte WriteOrderFlag = 4;

    /// <summary>The manifest with no files.</summary>
    public static OutputManifest Empty { get; } = Of([]);

    /// <summary>The content of its only file if that is one of the <see cref="LoggedValues"/>, or null.</summary>
    internal byte[]? Content { get; init; }

    /// <summary>Creates the manifest of some files.</summary>
    public static OutputManifest Of(IEnumerable<OutputFile> files)
    {
        OutputFile[] sorted = [.. files.OrderBy(file => file.Path, StringComparer.Ordinal)];
        return new OutputManifest(
            Digest.Of(Encode(sorted)),
            sorted.Length,
            sorted.Sum(file => file.SizeBytes),
            sorted.Length <= MaxInline ? sorted : null);
    }

    /// <summary>The canonical encoding of a file list. Its digest identifies the manifest.</summary>
    public static byte[] Encode(IReadOnlyList<OutputFile> files)
    {
        using MemoryStream bytes = new();
        Span<byte> number = stackalloc byte[8];
        foreach (OutputFile file in files)
        {
            byte[] path = Encoding.UTF8.GetBytes(file.Path);
            BinaryPrimitives.WriteInt32BigEndian(number, path.Length);
            bytes.Write(number[..4]);
            bytes.Write(path);
            BinaryPrimitives.WriteInt64BigEndian(number, file.SizeBytes);
            bytes.Write(number);
            bytes.Write(file.Digest.ToArray());
            bytes.WriteByte((byte)((file.Executable ? ExecutableFlag : 0) | (file.IsDirectory ? DirectoryFlag : 0)
                | (file.WriteOrder != 0 ? WriteOrderFlag : 0)));
            if (file.WriteOrder != 0)
            {
                BinaryPrimitives.WriteInt32BigEndian(number, file.WriteOrder);
                bytes.Write(number[..4]);
            }
        }

        return bytes.ToArray();
    }

    /// <summary>Decodes the output of <see cref="Encode"/>.</summary>
    /// <exception cref="FormatException">The bytes are not a manifest.</exception>
    public static IReadOnlyList<OutputFile> Decode(ReadOnlySpan<byte> bytes) => Decode(bytes, 0, int.MaxValue);

    /// <summary>Decodes a range of files from the output of <see cref="Encode"/>.</summary>
    /// <param name="bytes">The encoded manifest.</param>
    /// <param name="skip">The number of files to skip.</param>
    /// <param name="take">The maximum number of files to return.</param>
    /// <exception cref="FormatException">The bytes are not a manifest.</exception>
    public static IReadOnlyList<OutputFile> Decode(ReadOnlySpan<byte> bytes, int skip, int take)
    {
        const int AfterPath = 8 + Digest.SizeBytes + 1;
        List<OutputFile> files = [];
        while (!bytes.IsEmpty && files.Count < take)
        {
            int length = bytes.Length >= 4 ? BinaryPrimitives.ReadInt32BigEndian(bytes) : -1;
            if (length < 0 || bytes.Length - 4 - AfterPath < length)
            {
                throw new FormatException("the bytes are not an output manifest");
            }

            ReadOnlySpan<byte> rest = bytes[(4 + length)..];
            byte flags = rest[AfterPath - 1];
            int end = AfterPath + ((flags & WriteOrderFlag) != 0 ? 4 : 0);
            if (flags > (ExecutableFlag | DirectoryFlag | WriteOrderFlag) || rest.Length < end)
            {
                throw new FormatException("the bytes are not an output manifest");
            }

            if (--skip < 0)
            {
                files.Add(new OutputFile(
                    Encoding.UTF8.GetString(bytes.Slice(4, length)),
                    BinaryPrimitives.ReadInt64BigEndian(rest),
                    new Digest(rest.Slice(8, Digest.SizeBytes)),
                    (flags & ExecutableFlag) != 0)
                {
                    IsDirectory = (flags & DirectoryFlag) != 0,
                    WriteOrder = end > AfterPath ? BinaryPrimitives.ReadInt32BigEndian(rest[AfterPath..]) : 0,
                });
            }

            bytes = rest[end..];
        }

        return files;
    }

    internal OutputManifest WithoutContent() => Content is null ? this : this with { Content = null };

    /// <summary>
    /// An estimate of the size of the files at a path, which may leave out the name of the declared output.
    /// </summary>
    internal long BytesAt(string path) => path.Length == 0 || Files is null
        ? TotalBytes
        : Files.Where(file => RefPath.IsWithin(file.Path, path)
                || file.Path.EndsWith("/" + path, StringComparison.Ordinal))
            .Sum(file => file.SizeBytes);
}
