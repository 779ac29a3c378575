using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;
using Swarm.Model;

namespace Swarm.Cli.Help;

/// <summary>One argument, option or subcommand, as the help and the CLI reference show it.</summary>
internal sealed record HelpRow(string Name, string Description)
{
    /// <summary>A subcommand with the first sentence of its description.</summary>
    internal static HelpRow Of(Command command) => new(command.Name, (command.Description ?? "").Split(". ")[0]);

    internal static HelpRow Of(Argument argument) => new(
        argument.Name,
        Describe(argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null, hasChoices: true));

    /// <summary>An option with its aliases and the placeholder of its value.</summary>
    /// <param name="option">The option.</param>
    /// <param name="takenAliases">Aliases to leave out, because they mean another option in this command.</param>
    internal static HelpRow Of(Option option, IEnumerable<string> takenAliases)
    {
        IEnumerable<string> aliases = option.Aliases.Except(takenAliases).Where(alias => alias[0] == '-');
        string names = string.Join(", ", aliases.Order(StringComparer.Ordinal).Append(option.Name));
        if (option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0)
        {
            return new HelpRow(names, option.Description ?? "");
        }

        if (option.ValueType == typeof(bool?))
        {
            return new HelpRow($"{names} [true|false]", option.Description ?? "");
        }

        // The completions of --agent are the agents of this machine, and not all that it accepts.
        string description =
            Describe(option, option.HasDefaultValue ? option.GetDefaultValue() : null, hasChoices: !option.Recursive);
        return new HelpRow(
            $"{names} {option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant()}",
            option.Required ? $"{description} (required)" : description);
    }

    // Adds the choices and the default, unless the description already gives them.
    private static string Describe(Symbol symbol, object? byDefault, bool hasChoices)
    {
        string text = symbol.Description ?? "";
        string[] choices =
            hasChoices ? [.. symbol.GetCompletions(CompletionContext.Empty).Select(one => one.Label)] : [];
        string fallback = byDefault switch
        {
            null or Array => "",
            _ when text.Contains("default", StringComparison.Ordinal) => "",
            TimeSpan span => DurationParser.Write(span),
            _ => Convert.ToString(byDefault, CultureInfo.InvariantCulture) ?? "",
        };
        bool namesChoices = Array.TrueForAll(choices, one => text.Contains(one, StringComparison.OrdinalIgnoreCase));
        return text
            + (namesChoices ? "" : $" (one of: {string.Join(", ", choices)})")
            + (fallback.Length == 0 ? "" : $" (default: {fallback})");
    }
}
