namespace Swarm.Simulation.Runs;

/// <summary>Parsed command-line options. Unknown ones are an error.</summary>
internal sealed class Arguments
{
    private readonly Dictionary<string, string> _values = [];

    private Arguments()
    {
    }

    /// <summary>Parses the arguments after the command.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="flags">Options without a value.</param>
    /// <param name="options">Options with a value.</param>
    /// <exception cref="ArgumentException">An argument is unknown or lacks its value.</exception>
    internal static Arguments Parse(IReadOnlyList<string> args, string[] flags, string[] options)
    {
        Arguments arguments = new();
        for (int i = 0; i < args.Count; i++)
        {
            bool isOption = options.Contains(args[i]);
            if (!isOption && !flags.Contains(args[i]))
            {
                throw new ArgumentException(
                    $"'{args[i]}' is not an option; choose from {string.Join(' ', [.. options, .. flags])}");
            }

            if (isOption && i + 1 == args.Count)
            {
                throw new ArgumentException($"{args[i]} needs a value");
            }

            arguments._values[args[i]] = isOption ? args[++i] : "";
        }

        return arguments;
    }

    internal bool Has(string name) => _values.ContainsKey(name);

    internal string Text(string name, string otherwise) => _values.GetValueOrDefault(name, otherwise);

    internal long Number(string name, long otherwise) =>
        !_values.TryGetValue(name, out string? text) ? otherwise
            : long.TryParse(text, out long number) ? number
            : throw new ArgumentException($"{name} needs a number, not '{text}'");

    /// <summary>A comma-separated list of numbers, or null if the option is absent.</summary>
    internal IReadOnlyList<int>? Numbers(string name) =>
        !_values.TryGetValue(name, out string? text) ? null
            : [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
}
