using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// The folders and URLs that a generated sub-workflow may read, besides the entries of the outer catalogs. The owner
/// signs for them before any job has written the sub-workflow.
/// </summary>
internal static class GeneratedReads
{
    /// <summary>The full paths and the URLs that the property lists; null for none.</summary>
    internal static string[]? Of(IEnumerable<Property> properties, Diagnostics diagnostics)
    {
        if (properties.LastOrDefault(one => one.Key == PegasusTerms.GeneratedReads) is not { } named)
        {
            return null;
        }

        List<string> roots = [];
        foreach (string entry in named.Value.Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            string root = (SourceResolver.PathOf(new("", entry, named.Folder)) ?? entry).TrimEnd('/');
            root = root.Split("://") is [var scheme, _] && StorageSchemes.CanBe(scheme)
                ? StorageSchemes.Mark + root : root;
            if (IsUsable(root))
            {
                roots.Add(root);
            }
            else
            {
                diagnostics.Error(
                    named.At,
                    $"{Diagnostics.Quote(entry)} is not a folder or URL that a sub-workflow may read",
                    "list folders other than '/' and URLs, separated by commas");
            }
        }

        return [.. roots];
    }

    /// <summary>All references by which a job can read at or below those roots.</summary>
    internal static IEnumerable<DataRef> ReferencesOf(PegasusOptions options)
    {
        string[] stores =
        [
            "file",
            .. options.Sites.Values.Where(place => (place.Agent ?? place.Tag) is not null).Select(place => $"{place}"),
        ];
        return (options.GeneratedRoots ?? [])
            .SelectMany(root => IsPath(root) ? stores.Select(store => $"{store}://{root}") : [root])
            .Select(DataRef.Parse);
    }

    /// <summary>Whether a full path is at or below one of the roots.</summary>
    internal static bool Include(PegasusOptions options, string path) =>
        options.GeneratedRoots?.Any(root => IsPath(root) && $"{path}/".StartsWith($"{root}/", StringComparison.Ordinal))
            == true;

    private static bool IsPath(string root) => root.StartsWith('/');

    private static bool IsUsable(string root)
    {
        try
        {
            return root.Length > 0 && DataRef.Parse(IsPath(root) ? "file://" + root : root) is DataRef.Uri;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
