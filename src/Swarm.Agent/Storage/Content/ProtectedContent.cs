using System.Text;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Records on disk which stored contents were downloaded with an owner's credentials. Checksums of protected files
/// are often public, so naming the digest must not give such a content to another owner.
/// </summary>
internal sealed class ProtectedContent
{
    /// <summary>The scope of a download without an owner's credentials.</summary>
    internal const string Public = "";

    private readonly string _folder;

    /// <summary>Opens the records, and removes those of contents that left the store.</summary>
    internal ProtectedContent(DiskContentStore store)
    {
        _folder = Path.Combine(Path.GetDirectoryName(store.Folders.Partial)!, "protected");
        foreach (string record in Directory.Exists(_folder) ? Directory.GetDirectories(_folder) : [])
        {
            if (Digest.TryParse(Path.GetFileName(record), out Digest digest) && store.SizeOf(digest) is null)
            {
                FolderRemoval.Remove(record);
            }
        }
    }

    /// <summary>The scope of downloads with an owner's credentials.</summary>
    internal static string ScopeOf(DataOwner owner) => Digest.Of(Encoding.UTF8.GetBytes(
        string.Join('\n', [owner.Name, .. owner.Groups.Order(StringComparer.Ordinal)]))).ToString();

    /// <summary>Whether a content may be used in a scope without downloading it.</summary>
    internal bool Allows(Digest digest, string scope) =>
        !Directory.Exists(RecordOf(digest)) || File.Exists(Path.Combine(RecordOf(digest), scope));

    /// <summary>Records a download. A public one lifts the protection.</summary>
    internal void Add(Digest digest, string scope)
    {
        if (scope != Public)
        {
            Directory.CreateDirectory(RecordOf(digest));
            File.WriteAllBytes(Path.Combine(RecordOf(digest), scope), []);
        }
        else if (Directory.Exists(RecordOf(digest)))
        {
            FolderRemoval.Remove(RecordOf(digest));
        }
    }

    private string RecordOf(Digest digest) => Path.Combine(_folder, digest.ToString());
}
