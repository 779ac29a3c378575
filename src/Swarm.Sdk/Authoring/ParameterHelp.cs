using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>The help of a pipeline, which lists its parameters.</summary>
internal static class ParameterHelp
{
    private const int Width = 80;
    private const int MaxIndent = 30;

    internal static string Of(string campaign, IReadOnlyList<ParameterDraft> parameters)
    {
        StringBuilder help = new($"Parameters of {Printable.Of(campaign)}:\n");
        int indent = Math.Min(MaxIndent, parameters.Max(one => OptionOf(one).Length) + 2);
        foreach (ParameterDraft parameter in parameters)
        {
            string line = OptionOf(parameter);
            bool isFull = line.Length + 2 > indent;
            foreach (string word in DescriptionOf(parameter).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries))
            {
                if (isFull || (line.Length > indent && line.Length + 1 + word.Length >= Width))
                {
                    help.Append(line).Append('\n');
                    (line, isFull) = ("", false);
                }

                line = $"{line.PadRight(indent - 1)} {word}";
            }

            help.Append(line).Append('\n');
        }

        return help.Append("\nGive them after the file, or in a YAML or JSON file with --params FILE.\n")
            .Append("'swarm campaign run --help' lists the options of the command. A parameter with\n")
            .Append("the name of one, such as output or id, goes last, after '--': -- --output VALUE\n").ToString();
    }

    private static string OptionOf(ParameterDraft parameter) => parameter.ItemType == typeof(bool)
        ? $"  --[no-]{parameter.Name}"
        : $"  --{parameter.Name} {ParameterTypes.Of(parameter.ItemType)!.Placeholder}"
            + (parameter.Type.IsArray ? "..." : "");

    private static string DescriptionOf(ParameterDraft parameter)
    {
        string value = parameter.Default is UserFile { IsReference: false } file
            ? Path.GetRelativePath(".", file.Path) : ParameterTypes.TextOf(parameter.Default);
        value = value.Length > 0 ? ExportRedactor.Metadata(parameter.Name, value) : "none";
        return parameter.IsRequired ? $"{parameter.Description} (required)"
            : $"{parameter.Description} (default: {value})";
    }
}
