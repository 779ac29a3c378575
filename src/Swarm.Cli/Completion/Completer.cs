using System.CommandLine;
using System.Globalization;
using Swarm.Cli.Local;
using Swarm.Sdk;

namespace Swarm.Cli.Completion;

/// <summary>Answers the completion scripts with commands, options, and names that a running agent knows.</summary>
internal sealed class Completer(CommandBinder binder, RootCommand root)
{
    private const string Directive = "[suggest";

    /// <summary>The command line up to the cursor, if the arguments ask for its completions; else null.</summary>
    internal static string? LineOf(string[] args)
    {
        if (args is not [string directive, string line] || !directive.StartsWith(Directive, StringComparison.Ordinal))
        {
            return null;
        }

        ReadOnlySpan<char> number = directive.AsSpan(Directive.Length).Trim(":]");
        return int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int cursor)
            ? line[..Math.Min(cursor, line.Length)] : line;
    }

    /// <summary>Prints the candidates for the last word of a line.</summary>
    internal async Task<int> RunAsync(string line, CancellationToken cancellationToken)
    {
        string word = line[(line.LastIndexOf(' ') + 1)..];
        string[] before = [.. line[..^word.Length].Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1)];
        ParserConfiguration configuration = new() { ResponseFileTokenReplacer = null };
        ParseResult parsed = root.Parse(string.Join(' ', [.. before, word]), configuration);
        Command command = parsed.CommandResult.Command;
        Option? option = command.Options.Concat(root.Options).FirstOrDefault(
            one => before is [.., string last] && (one.Name == last || one.Aliases.Contains(last)));
        option = option?.ValueType == typeof(bool) ? null : option;

        CommandContext context = binder.ContextOf(
            before.SkipWhile(one => one is not ("--agent" or "-a")).Skip(1).FirstOrDefault());
        if (before.Contains(LocalOption.Name))
        {
            context = context with { Local = LocalFolder.Of(context.Locator, Environment.MachineName) };
        }

        // Without candidates the shell completes file names, so options are offered only after a hyphen.
        IEnumerable<string> syntax = parsed.GetCompletions()
            .Select(item => option == binder.Output ? item.Label.ToLowerInvariant() : item.Label)
            .Where(label => !label.StartsWith('/') && (word.StartsWith('-') || !label.StartsWith('-')));
        string[] given =
        [
            .. root.Parse(before, configuration).CommandResult.Children
                .OfType<System.CommandLine.Parsing.ArgumentResult>().SelectMany(one => one.Tokens)
                .Select(token => token.Value),
        ];
        IReadOnlyList<string> names = word.StartsWith('-') ? []
            : await new NameSource(context).ReadAsync(command, option, given, word, cancellationToken);

        // Other users choose names too, and a shell inserts a candidate without quoting it.
        foreach (string candidate in syntax.Concat(names.Where(name => ShellWords.Quote(name) == name))
            .Where(candidate => candidate.StartsWith(word, StringComparison.Ordinal)).Distinct())
        {
            await context.Terminal.Output.WriteLineAsync(candidate.AsMemory(), cancellationToken);
        }

        return ExitCode.Done;
    }
}
