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
        AppendTable(page, root.Options.Where(option => option.Recursive).Select(option => HelpRow.Of(option, [])));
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
        page.Append($"```text\n{HelpPage.UsageOf(command)}\n```\n\n");
        ILookup<bool, HelpSection> byEveryday =
            OptionSections.Of(command).ToLookup(section => section.Heading == OptionSections.Everyday);
        AppendTable(
            page,
            HelpPage.ArgumentsOf(command).Select(HelpRow.Of).Concat(byEveryday[true].SelectMany(first => first.Rows)));
        foreach (HelpSection section in byEveryday[false])
        {
            page.Append($"{section.Heading}:\n\n");
            AppendTable(page, section.Rows);
        }

        page.Append($"```console\n{string.Concat(CommandExamples.Of(path, false).Select(one => $"$ {one}\n"))}```\n\n");
    }

    private static void AppendTable(StringBuilder page, IEnumerable<HelpRow> rows)
    {
        string body = string.Concat(rows.Select(row =>
            $"| `{row.Name.Replace('|', '/')}` | {GeneratedPage.Escape(row.Description)} |\n"));
        page.Append(body.Length == 0 ? "" : $"| Name | Meaning |\n| --- | --- |\n{body}\n");
    }
}
