using System.CommandLine;
using System.Text;
using Swarm.Cli.Help;

namespace Swarm.UnitTests.Docs;

/// <summary>Generates <c>docs/reference/cli.md</c> from the command tree.</summary>
internal static class CliReference
{
    public static string Of(RootCommand root)
    {
        StringBuilder page = new(GeneratedPage.Header("Command line"));
        page.Append("`swarm COMMAND --help` prints the same text. See also the [exit codes](exit-codes.md).\n\n");
        page.Append("Every command takes these options. Where a command has its own `-a`, write `--agent`.\n\n");
        AppendTable(page, root.Options.Where(option => option.Recursive).Select(Row));
        foreach (Command command in Commands(root).Skip(1))
        {
            string path = HelpWithExamples.PathOf(command);
            page.Append($"{(path.Count(c => c == ' ') == 1 ? "##" : "###")} {path}\n\n");
            page.Append($"{GeneratedPage.Escape(command.Description!).TrimEnd('.')}.\n\n");
            if (command.Subcommands.Count == 0)
            {
                AppendUsage(page, command, path);
            }
        }

        return page.ToString().TrimEnd() + "\n";
    }

    /// <summary>A command and all visible commands below it.</summary>
    public static IEnumerable<Command> Commands(Command command) =>
        command.Subcommands.Where(child => !child.Hidden).SelectMany(Commands).Prepend(command);

    private static void AppendUsage(StringBuilder page, Command command, string path)
    {
        Argument[] arguments = [.. command.Arguments.Where(argument => !argument.Hidden)];
        page.Append($"```text\n{string.Join(' ', [path, .. arguments.Select(Usage), "[options]"])}\n```\n\n");
        AppendTable(
            page,
            arguments.Select(argument => (argument.Name, argument.Description ?? ""))
                .Concat(command.Options.Where(option => !option.Hidden).Select(Row)));
        page.Append($"```console\n{string.Concat(CommandExamples.Of(path, false).Select(one => $"$ {one}\n"))}```\n\n");
    }

    private static string Usage(Argument argument)
    {
        string name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }

    private static (string Name, string Description) Row(Option option)
    {
        bool isFlag = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0;
        string names = string.Join(", ", option.Aliases.Where(alias => alias[0] == '-').Order().Append(option.Name));
        string value = isFlag ? "" : $" {option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant()}";
        string fallback = !isFlag && option.HasDefaultValue && option.GetDefaultValue() is { } given and not Array
            ? $" (default: {given})" : "";
        return (names + value, option.Description + fallback);
    }

    private static void AppendTable(StringBuilder page, IEnumerable<(string Name, string Description)> rows)
    {
        string body = string.Concat(rows.Select(row =>
            $"| `{row.Name.Replace('|', '/')}` | {GeneratedPage.Escape(row.Description)} |\n"));
        page.Append(body.Length == 0 ? "" : $"| Name | Meaning |\n| --- | --- |\n{body}\n");
    }
}
