using System.CommandLine;
using System.CommandLine.Parsing;
using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>The arguments of a campaign program: everything after its file that is not one of our options.</summary>
internal static class ProgramArguments
{
    internal static Argument<string[]> Create() => new("ARGS")
    {
        Description = "Arguments for the campaign's program, after '--'",
        Arity = ArgumentArity.ZeroOrMore,
    };

    /// <summary>Warnings for arguments before <c>--</c> that look like misspelt options of the command.</summary>
    /// <exception cref="FormatException">An unknown option appears where the file is expected.</exception>
    internal static IReadOnlyList<string> NearMisses(ParseResult parsed, Argument<string[]> arguments, FileInfo file)
    {
        string[] known = [.. OptionsOf(parsed.CommandResult)];
        if (!file.Exists && file.ToString() is ['-', ..] option)
        {
            throw new FormatException(
                $"There is no option '{Printable.Of(option, 60)}'. "
                + (Nearest(option, known) is { } meant
                    ? $"Did you mean '{meant}'?" : "Put the program's own options after the file."));
        }

        // Such a program refuses what is not one of its parameters.
        if (file.Exists && ProgramFile.Is(file.Name) && CampaignSources.DeclaresParameters(file.FullName))
        {
            return [];
        }

        HashSet<Token> passed = new(parsed.GetResult(arguments)?.Tokens ?? [], ReferenceEqualityComparer.Instance);
        return
        [
            .. from token in parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
               where passed.Contains(token)
               let meant = Nearest(token.Value, known)
               where meant is not null
               select $"Warning: '{Printable.Of(token.Value.Split('=')[0], 60)}' is passed to the campaign program. "
                   + $"Did you mean '{meant}'? Put the program's arguments after '--' to silence this.",
        ];
    }

    private static IEnumerable<string> OptionsOf(CommandResult command) =>
        command.Command.Options.Select(option => option.Name)
            .Concat(command.Parent is CommandResult parent ? OptionsOf(parent) : []);

    // A short option such as --id is two edits away from too many words to suggest it.
    private static string? Nearest(string argument, string[] known)
    {
        string name = argument.Split('=')[0].ToLowerInvariant().Replace('\u2013', '-').Replace("\u2014", "--");
        if (!name.StartsWith('-') || name.TrimStart('-').Length < 2)
        {
            return null;
        }

        name = "--" + name.TrimStart('-');
        return known.FirstOrDefault(option => option == name || option.StartsWith(name + "-", StringComparison.Ordinal))
            ?? EditDistance.Nearest(name, known.Where(option => option.Length > 6));
    }
}
