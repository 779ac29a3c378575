namespace Swarm.Sdk.Authoring;

/// <summary>Groups a script's files by the folder that they come from, so that an index stays with its file.</summary>
internal sealed class FileGroups
{
    private const int MaxLookups = 16;

    private readonly Dictionary<(string Reference, bool IsWritable), Group> _groups = [];

    /// <summary>Groups files and their companions.</summary>
    internal FileGroups(IEnumerable<Input> inputs)
    {
        Input[] files = [.. inputs.SelectMany(Companions.With).DistinctBy(file => (file.Reference, file.IsWritable))];
        HashSet<string> ambiguous =
        [
            .. files.DistinctBy(file => file.Reference).GroupBy(file => StemOf(NameOf(file))).Where(HasEqualNames)
                .Select(related => related.Key),
        ];
        Dictionary<(string, int), Group> byFolder = [];
        Dictionary<(string, string), int> copies = [];
        foreach (Input file in files)
        {
            // One folder gives a name twice for a writable copy, and for URLs that differ in their queries.
            (string folder, string name) = (FolderOf(file), NameOf(file));
            int copy = copies[(folder, name)] = copies.GetValueOrDefault((folder, name)) + 1;
            byFolder.TryAdd((folder, copy), new Group());
            Group group = _groups[(file.Reference, file.IsWritable)] = byFolder[(folder, copy)];
            group.Claims.Add(name);

            // With two files x.bam, an x.bam.bai from a third folder could belong to either.
            if (ambiguous.Contains(StemOf(name)))
            {
                group.Claims.Add($"{StemOf(name)}/");
            }
        }
    }

    /// <summary>The name of a file at its source.</summary>
    internal static string NameOf(Input file) => Campaign.Read(file)?.BaseName ?? "input";

    /// <summary>The reference of a file up to its name.</summary>
    internal static string FolderOf(Input file)
    {
        string path = Campaign.Read(file) is DataRef.Relative bundled ? bundled.Path
            : (file.Reference ?? "").Split('?')[0].TrimEnd('/');
        return path[..(path.LastIndexOf('/') + 1)];
    }

    /// <summary>The group of one of the files.</summary>
    internal Group Of(Input file) => _groups[(file.Reference, file.IsWritable)];

    // Also if the script names only one of the two: a/x.bam with b/x.bai, where there is a b/x.bam.
    private static bool HasEqualNames(IEnumerable<Input> related)
    {
        string[] names = [.. related.Select(NameOf)];
        string[] folders = [.. related.Select(FolderOf).Distinct().Select(UserFiles.PathOf).OfType<string>()];
        return names.Distinct().Count() < names.Length || (folders.Length > 1
            && names.Take(MaxLookups).Any(name => folders.Count(folder => File.Exists(folder + name)) > 1));
    }

    private static string StemOf(string name) => name.IndexOf('.') is > 0 and int dot ? name[..dot] : name;

    /// <summary>Files that are staged in one folder.</summary>
    internal sealed class Group
    {
        /// <summary>What no other group may have there: their names, and each ambiguous stem with a '/'.</summary>
        internal HashSet<string> Claims { get; } = new(StringComparer.Ordinal);

        /// <summary>That folder; null until it is chosen.</summary>
        internal string? Folder { get; set; }
    }
}
