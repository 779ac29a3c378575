namespace Swarm.Sdk.Authoring;

/// <summary>Finds the values of parameters on a command line, and remembers which arguments were used.</summary>
internal sealed class ParameterArguments(IReadOnlyList<string> arguments)
{
    private readonly bool[] _used = new bool[arguments.Count];

    /// <summary>Whether the user asks for the help.</summary>
    internal bool AsksForHelp => Unused.Any(argument => argument is "--help" or "-h");

    /// <summary>The arguments that belong to no parameter so far.</summary>
    internal IEnumerable<string> Unused => arguments.Where((_, i) => !_used[i]);

    /// <summary>The option's name in an argument such as <c>--name=value</c>; null if it is no option.</summary>
    /// <remarks>A word such as <c>--fast -k 2</c> is a value: the options for another program.</remarks>
    internal static string? NameIn(string argument) =>
        argument.StartsWith("--", StringComparison.Ordinal) && argument[2..].Split('=', 2)[0] is var name
        && !name.Contains(' ') ? name : null;

    /// <summary>The texts given for a parameter, in order. Null stands for an option without its value.</summary>
    internal List<string?> Take(ParameterDraft parameter)
    {
        string key = ParameterDraft.KeyOf(parameter.Name);
        bool isFlag = parameter.ItemType == typeof(bool);
        List<string?> found = [];
        for (int i = 0; i < arguments.Count; i++)
        {
            string? name = NameIn(arguments[i]) is { } option ? ParameterDraft.KeyOf(option) : null;
            if (isFlag && name == $"no_{key}" && !arguments[i].Contains('='))
            {
                _used[i] = true;
                found.Add("false");
            }
            else if (name == key)
            {
                _used[i] = true;
                found.AddRange(arguments[i].Split('=', 2) is [_, var value] ? [value] : After(i, parameter, isFlag));
            }
        }

        return found;
    }

    // A list takes all words up to the next option, as a shell's glob gives them.
    private List<string?> After(int option, ParameterDraft parameter, bool isFlag)
    {
        List<string?> values =
        [
            .. arguments.Skip(option + 1)
                .TakeWhile(word => NameIn(word) is null && (!isFlag || ParameterTypes.FlagOf(word) is not null))
                .Take(parameter.Type.IsArray ? arguments.Count : 1),
        ];
        Array.Fill(_used, true, option + 1, values.Count);
        return values.Count > 0 ? values : [isFlag ? "true" : null];
    }
}
