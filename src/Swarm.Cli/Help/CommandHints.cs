using System.CommandLine;
using Swarm.Model;

namespace Swarm.Cli.Help;

/// <summary>Finds the command that a user meant by a word that names none.</summary>
internal static class CommandHints
{
    // What other tools call it.
    private static readonly Dictionary<string, string> s_synonyms = new(StringComparer.Ordinal)
    {
        ["status"] = "show",
        ["describe"] = "show",
        ["info"] = "show",
        ["view"] = "show",
        ["ls"] = "list",
        ["list"] = "ls",
        ["submit"] = "run",
        ["start"] = "run",
        ["stop"] = "cancel",
        ["kill"] = "cancel",
        ["rm"] = "delete",
        ["remove"] = "delete",
        ["init"] = "new",
        ["download"] = "get",
    };

    /// <summary>The command, as the words that replace the unknown one; null if none is near.</summary>
    internal static string? Meant(string word, Command parent)
    {
        string[] meanings = s_synonyms.TryGetValue(word, out string? synonym) ? [word, synonym] : [word];
        if (parent is RootCommand && ProgramFile.Is(word))
        {
            return $"campaign run {Printable.Of(word)}";
        }

        IEnumerable<string> deeper =
            from meaning in meanings
            from noun in Visible(parent).OrderBy(noun => noun.Name != "campaign")
            where Visible(noun).Any(verb => verb.Name == meaning)
            select $"{noun.Name} {meaning}";
        return meanings.FirstOrDefault(meaning => Visible(parent).Any(verb => verb.Name == meaning))
            ?? deeper.FirstOrDefault()
            ?? EditDistance.Nearest(word, Visible(parent).Select(verb => verb.Name));
    }

    private static IEnumerable<Command> Visible(Command parent) => parent.Subcommands.Where(verb => !verb.Hidden);
}
