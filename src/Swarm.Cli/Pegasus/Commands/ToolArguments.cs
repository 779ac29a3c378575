using Swarm.Model;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary>A command line in the syntax of GNU getopt, with grouped letters and abbreviated names.</summary>
internal sealed class ToolArguments
{
    private readonly List<(string Name, string Value)> _given = [];
    private readonly Option[] _known;
    private readonly Queue<string> _rest;

    /// <param name="options">
    /// The options, separated by blanks. Each is <c>NAME</c> or <c>NAME,LETTERS</c>, and ends with <c>=</c> if it needs
    /// a value, or with <c>?</c> if one may be attached.
    /// </param>
    /// <param name="words">The command line.</param>
    /// <exception cref="FormatException">An option is unknown or malformed, or there are two operands.</exception>
    internal ToolArguments(string options, IReadOnlyList<string> words)
    {
        Words = words;
        _known = [.. $"{options} help,h".Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Option.Parse)];
        _rest = new(words);
        bool readsOptions = true;
        while (_rest.TryDequeue(out string? word))
        {
            if (!readsOptions || word is not ['-', _, ..])
            {
                Operand = Operand is null && word.Length > 0 ? word
                    : throw new FormatException($"'{Printable.Of(word)}' was not expected. Name one path; see --help.");
            }
            else if (word == "--")
            {
                readsOptions = false;
            }
            else if (word[1] == '-')
            {
                ReadName(word[2..].Split('=', 2));
            }
            else
            {
                ReadLetters(word);
            }
        }
    }

    internal IReadOnlyList<string> Words { get; }

    /// <summary>The word that is no option; null for none.</summary>
    internal string? Operand { get; }

    /// <summary>A line for each option.</summary>
    internal IEnumerable<string> Help => _known.Select(one =>
        $"  {(one.Letters is [var letter, ..] ? $"-{letter}," : ""),3} --{one.Name}"
        + one.Kind switch { '=' => " VALUE", '?' => "[=VALUE]", _ => "" });

    internal bool Has(string name) => All(name).Any();

    /// <summary>The last value of an option; null if it has none.</summary>
    internal string? Value(string name) => All(name).LastOrDefault() is { Length: > 0 } value ? value : null;

    internal IEnumerable<string> All(string name) => _given.Where(one => one.Name == name).Select(one => one.Value);

    /// <summary>The comma-separated values of an option.</summary>
    internal string[] List(string name) =>
    [
        .. All(name).SelectMany(
            value => value.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)),
    ];

    /// <summary>The values of an option, which must be among the choices.</summary>
    internal string[] Among(string name, params string[] choices) =>
        List(name).Except(choices).FirstOrDefault() is not { } wrong ? List(name) : throw new FormatException(
            $"--{name} cannot be '{Printable.Of(wrong)}'. Use one of {string.Join(", ", choices)}.");

    private static FormatException Unknown(string option) =>
        new($"The option '{Printable.Of(option)}' is unknown, ambiguous or not supported. --help lists the options.");

    private void ReadName(string[] parts)
    {
        Option[] matches = [.. _known.Where(one => one.Name.StartsWith(parts[0], StringComparison.Ordinal))];
        Add(
            matches.FirstOrDefault(one => matches.Length == 1 || one.Name == parts[0])
                ?? throw Unknown("--" + parts[0]),
            parts.ElementAtOrDefault(1));
    }

    private void ReadLetters(string word)
    {
        for (int at = 1; at < word.Length; at++)
        {
            Option option = _known.FirstOrDefault(one => one.Letters.Contains(word[at]))
                ?? throw Unknown($"-{word[at]}");
            if (option.TakesValue && at + 1 < word.Length)
            {
                Add(option, word[(at + 1)..]);
                return;
            }

            Add(option, null);
        }
    }

    private void Add(Option option, string? value)
    {
        // An optional value is a word of its own only if it is a number, as in "pegasus-status -w 30".
        if (value is null && _rest.TryPeek(out string? next)
            && (option.Kind == '=' || (option.Kind == '?' && next.All(char.IsAsciiDigit))))
        {
            value = _rest.Dequeue();
        }

        if (option.TakesValue ? option.Kind == '=' && string.IsNullOrEmpty(value) : value is not null)
        {
            throw new FormatException($"--{option.Name} {(option.TakesValue ? "needs a" : "takes no")} value.");
        }

        _given.Add((option.Name, value ?? ""));
    }

    private sealed record Option(string Name, string Letters, char Kind)
    {
        internal bool TakesValue => Kind is '=' or '?';

        internal static Option Parse(string text)
        {
            string[] parts = text.TrimEnd('=', '?').Split(',');
            return new(parts[0], parts.ElementAtOrDefault(1) ?? "", text[^1]);
        }
    }
}
