using Swarm.Cli.Mcp.Docs;
using static Swarm.Cli.Mcp.Tools.ToolParameter;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>The tools that search and read the manual and the SDK reference.</summary>
internal static class DocTools
{
    private const int HitsPerReply = 10;

    private static readonly ToolParameter s_query = Required("query", "A few words, or the name of a method or option");
    private static readonly ToolParameter s_skip =
        Number("skip", "How many matches to skip", 0, 100_000).WithDefault(0);

    private static readonly ToolParameter s_page = Text(
        "page",
        "A page such as authors/writing.md, or a type such as sdk/Activity. index.md lists the pages, and sdk the "
        + "types").WithDefault("index.md");

    private static readonly ToolParameter s_line =
        Number("line", "The first line to read", 1, int.MaxValue).WithDefault(1);

    internal static ToolDefinition[] Create()
    {
        Lazy<DocLibrary> library = new(DocLibrary.Installed);
        return
        [
            new("search_docs", ToolEffect.Reads,
                "Searches the manual and the C# SDK reference of the installed version of Swarm.",
                [s_query, s_skip], (given, _) => Task.FromResult(Search(library.Value, given))),
            new("read_docs", ToolEffect.Reads,
                "Reads a page of the manual or the C# SDK reference of the installed version of Swarm.",
                [s_page, s_line], (given, _) => Task.FromResult(Read(library.Value, given))),
        ];
    }

    private static ToolReply Search(DocLibrary library, ToolArguments given)
    {
        IReadOnlyList<DocSearch.Hit> hits = DocSearch.Find(library.Pages, given.Text(s_query));
        int skip = given.Number(s_skip);
        if (skip >= hits.Count)
        {
            return new ToolReply($"There are {hits.Count} matches. Try other words, or read index.md.");
        }

        int next = Math.Min(skip + HitsPerReply, hits.Count);
        return new ToolReply(
            string.Concat(hits.Take(skip..next).Select(
                hit => $"{hit.Page}, line {hit.Line}: {hit.Heading}\n    {hit.Excerpt}\n"))
            + $"[Matches {skip + 1} to {next} of {hits.Count}."
            + (next < hits.Count ? $" Continue with skip={next}.]" : "]"));
    }

    private static ToolReply Read(DocLibrary library, ToolArguments given)
    {
        DocPage page = library.Find(given.Text(s_page));
        int start = given.Number(s_line) - 1;
        if (start >= page.Lines.Length)
        {
            throw new FormatException($"{page.Name} has {page.Lines.Length} lines. Use a lower 'line'.");
        }

        int end = start + 1;
        int room = ToolReply.MaxContentLength - page.Lines[start].Length;
        while (end < page.Lines.Length && page.Lines[end].Length < room)
        {
            room -= page.Lines[end++].Length + 1;
        }

        return new ToolReply(
            $"{string.Join('\n', page.Lines[start..end])}\n[{page.Name}, lines {start + 1} to {end} of "
            + $"{page.Lines.Length}.{(end < page.Lines.Length ? $" Continue with line={end + 1}." : "")}]");
    }
}
