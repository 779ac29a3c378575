using System.IO.Enumeration;

namespace Swarm.Sdk.Authoring;

/// <summary>The files and folders of this machine that a campaign takes as inputs.</summary>
/// <param name="real">Their paths, without links.</param>
internal sealed class InputPaths(IEnumerable<string> real)
{
    private readonly HashSet<string> _real = [.. real];

    /// <summary>Their paths, without links.</summary>
    internal IReadOnlyCollection<string> All => _real;

    /// <summary>The bundled files of a campaign, those that it reads in place, and those that defined it.</summary>
    internal static InputPaths Of(FrozenCampaign frozen)
    {
        HashSet<string> real = [];
        Stack<string> open = new(frozen.Graph.Latest.SelectMany(activity => activity.WithBodies())
            .SelectMany(activity => activity.Inputs).Select(input => input.Ref).OfType<DataRef.Uri>()
            .Where(uri => uri.Scheme is "file" or "local").Select(uri => FixedPartOf(uri.Rest))
            .Concat(frozen.Files.Select(file => file.FullPath)).Concat(frozen.Sources)
            .Where(Path.Exists).Distinct());
        while (open.TryPop(out string? path))
        {
            path = RealPaths.Of(Path.GetFullPath(path));
            if (real.Add(path) && Directory.Exists(path))
            {
                LinksBelow(path).ForEach(open.Push);
            }
        }

        return new InputPaths(real);
    }

    /// <summary>Whether a path leads to an existing input file, or to one in an input folder.</summary>
    internal bool Contains(string path) => _real.Count > 0 && File.Exists(path)
        && RefPath.WithFolders(RealPaths.Of(Path.GetFullPath(path))).Any(_real.Contains);

    // A block may read any file of the folder in which its item chooses one.
    private static string FixedPartOf(string path) => Placeholders.Any.Match(path) is { Success: true } item
        ? path[..Math.Max(0, path.LastIndexOf('/', item.Index))] : path;

    private static List<string> LinksBelow(string folder)
    {
        EnumerationOptions all = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };
        return
        [
            .. new FileSystemEnumerable<string>(folder, (ref entry) => entry.ToFullPath(), all)
            {
                ShouldIncludePredicate = (ref entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
                ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
            },
        ];
    }
}
