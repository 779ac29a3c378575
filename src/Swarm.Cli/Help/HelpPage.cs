using System.CommandLine;
using Swarm.Cli.Output;

namespace Swarm.Cli.Help;

/// <summary>Lays out the help of a command or a group of commands in 80 columns.</summary>
internal static class HelpPage
{
    private const int Width = 80;

    /// <summary>A longer name gets a line of its own, so that it does not squeeze every description.</summary>
    private const int MaxNameWidth = 22;

    /// <summary>The text, without a final line break. Examples are not wrapped, so that they can be copied.</summary>
    internal static string Of(Command command, Command root)
    {
        // A command's own option takes the alias that it shares with a global one, as '-a' in 'swarm agent list'.
        string[] taken = [.. command.Options.SelectMany(own => own.Aliases)];
        HelpSection[] sections =
        [
            new("Commands", [.. command.Subcommands.Where(verb => !verb.Hidden).Select(HelpRow.Of)]),
            new("Arguments", [.. ArgumentsOf(command).Select(HelpRow.Of)]),
            .. OptionSections.Of(command),
            new("Global options", [.. root.Options.Where(one => one.Recursive).Select(one => HelpRow.Of(one, taken))]),
        ];
        int nameWidth = sections.SelectMany(section => section.Rows, (_, row) => row.Name.Length)
            .Where(length => length <= MaxNameWidth).Max();
        List<string> lines =
            [.. TextWidth.Wrap($"{command.Description?.TrimEnd('.')}.", Width), "", $"Usage: {UsageOf(command)}"];
        foreach (HelpSection section in sections.Where(section => section.Rows.Count > 0))
        {
            lines.AddRange(["", $"{section.Heading}:", .. section.Rows.SelectMany(row => LinesOf(row, nameWidth))]);
        }

        string[] examples = [.. CommandExamples.Of(HelpWithExamples.PathOf(command), command.Subcommands.Count > 0)];
        if (examples.Length > 0)
        {
            lines.AddRange(["", "Examples:", .. examples.Select(example => $"  {example}")]);
        }

        return string.Join('\n', lines);
    }

    /// <summary>The form of a command line, such as <c>swarm campaign run FILE [ARGS...] [options]</c>.</summary>
    internal static string UsageOf(Command command)
    {
        IEnumerable<string> operands =
            command.Subcommands.Count > 0 ? ["COMMAND"] : ArgumentsOf(command).Select(PlaceholderOf);
        return $"{string.Join(' ', operands.Prepend(HelpWithExamples.PathOf(command)))} [options]";
    }

    /// <summary>The arguments that the help shows.</summary>
    internal static IEnumerable<Argument> ArgumentsOf(Command command) =>
        command.Arguments.Where(argument => !argument.Hidden);

    private static string PlaceholderOf(Argument argument)
    {
        string name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }

    private static IEnumerable<string> LinesOf(HelpRow row, int nameWidth)
    {
        int indent = nameWidth + 4;
        string start = $"  {row.Name}";
        if (row.Name.Length > nameWidth)
        {
            yield return start;
            start = "";
        }

        foreach (string line in TextWidth.Wrap(row.Description, Width - indent))
        {
            yield return start.PadRight(indent) + line;
            start = "";
        }
    }
}
