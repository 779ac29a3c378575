using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Ownership;

/// <summary>One published version of a file, as a line of a journal of <see cref="FileOwners"/>.</summary>
/// <param name="Owner">Who published it.</param>
/// <param name="Content">Its digest.</param>
/// <param name="SizeBytes">Its length.</param>
/// <param name="Inode">Its inode when it was published; 0 if unknown.</param>
/// <param name="WrittenNanos">Its modification time then.</param>
internal sealed record OwnedFile(FileOwner Owner, Digest Content, long SizeBytes, ulong Inode, long WrittenNanos)
{
    // A crash can cut a line within its last number, so each ends with this mark.
    private const string End = ".";

    /// <summary>
    /// For a trigger's file: the one from outside that trigger whose path it has taken, also through earlier firings.
    /// </summary>
    internal (long SizeBytes, long WrittenNanos)? Original { get; init; }

    internal static OwnedFile Of(FileOwner owner, Digest content, FileStat stat) =>
        new(owner, content, stat.SizeBytes, stat.Inode, stat.WrittenNanos);

    /// <summary>Reads a line; null if it is incomplete.</summary>
    internal static (Digest Key, OwnedFile File)? Parse(string line) =>
        line.Split('\t')
            is [var path, var user, var role, var id, var digest, var size, var inode, var time, var original, End]
        && Digest.TryParse(path, out Digest key) && CampaignId.TryParse(id, out CampaignId campaign)
        && Digest.TryParse(digest, out Digest content)
        && long.TryParse(size, CultureInfo.InvariantCulture, out long sizeBytes)
        && ulong.TryParse(inode, CultureInfo.InvariantCulture, out ulong number)
        && long.TryParse(time, CultureInfo.InvariantCulture, out long writtenNanos)
            ? (key, new OwnedFile(new(user, role == "operator", campaign), content, sizeBytes, number, writtenNanos)
            {
                Original = ParseOriginal(original),
            })
            : null;

    /// <summary>Whether a file is evidently this version, so that it need not be hashed.</summary>
    internal bool IsUntouched(FileStat stat) =>
        (stat.Inode, stat.SizeBytes, stat.WrittenNanos) == (Inode, SizeBytes, WrittenNanos);

    /// <summary>Its line, which starts with the line break that ends any incomplete line before it.</summary>
    internal string Format(Digest key) => string.Create(
        CultureInfo.InvariantCulture,
        $"\n{key}\t{Owner.Name}\t{(Owner.IsOperator ? "operator" : "user")}\t{Owner.Campaign}\t{Content}\t{SizeBytes}"
        + $"\t{Inode}\t{WrittenNanos}\t{Original?.SizeBytes} {Original?.WrittenNanos}\t{End}");

    private static (long, long)? ParseOriginal(string text) => text.Split(' ') is [var size, var time]
        && long.TryParse(size, CultureInfo.InvariantCulture, out long sizeBytes)
        && long.TryParse(time, CultureInfo.InvariantCulture, out long writtenNanos) ? (sizeBytes, writtenNanos) : null;
}
