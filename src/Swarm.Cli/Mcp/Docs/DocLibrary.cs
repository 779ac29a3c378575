using Swarm.Model;

namespace Swarm.Cli.Mcp.Docs;

/// <summary>The manual and the SDK reference. A page's name is only looked up, never opened as a path.</summary>
internal sealed record DocLibrary(IReadOnlyList<DocPage> Pages)
{
    /// <summary>Reads the pages that were installed with this program.</summary>
    /// <exception cref="HostConfigurationException">They are missing.</exception>
    internal static DocLibrary Installed()
    {
        string folder = Path.Combine(AppContext.BaseDirectory, "manual");
        try
        {
            return new DocLibrary(
            [
                .. Directory.EnumerateFiles(folder, "*.md", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
                    .Select(file => new DocPage(Path.GetRelativePath(folder, file), File.ReadAllLines(file))),
                .. SdkPages.Create(),
            ]);
        }
        catch (IOException missing)
        {
            throw new HostConfigurationException(
                $"{missing.Message} Restart this server if Swarm was upgraded, or else install Swarm again.", missing);
        }
    }

    /// <summary>Finds a page by its name, or by a link to it such as <c>../authors/data.md#inputs</c>.</summary>
    /// <exception cref="FormatException">No page or several have that name.</exception>
    internal DocPage Find(string name)
    {
        string wanted = name.Split('#')[0].Trim().TrimStart('.', '/');
        DocPage[] found = [.. Pages.Where(page => EndsWith(page, wanted) || EndsWith(page, $"{wanted}.md"))];
        if (found.FirstOrDefault(page => page.Name == wanted || found.Length == 1) is { } only)
        {
            return only;
        }

        throw new FormatException(found.Length > 0
            ? $"Several pages have that name. Use one of {string.Join(", ", found.Select(page => page.Name))}."
            : $"There is no page '{Printable.Of(name)}'. Use search_docs, or read index.md or sdk for a list.");
    }

    private static bool EndsWith(DocPage page, string end) =>
        $"/{page.Name}".EndsWith($"/{end}", StringComparison.OrdinalIgnoreCase);
}
