namespace Swarm.Simulation.Mutants;

/// <summary>A bug to inject into the core, and the command that must find it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="What">A description of the bug.</param>
/// <param name="Command">The simulator command that must find it.</param>
/// <param name="Edits">Each edit's file in the core, the text that occurs there once, and its replacement.</param>
public sealed record Mutant(
    string Name, string What, string Command, IReadOnlyList<(string File, string From, string To)> Edits)
{
    private const string ModelPrefix = "../Swarm.Model/";

    /// <summary>Whether it changes the model, whose checks of a campaign are replicated rules too.</summary>
    public bool IsInModel => Edits[0].File.StartsWith(ModelPrefix, StringComparison.Ordinal);

    /// <summary>The name of the project that it changes.</summary>
    public string Project => IsInModel ? "Swarm.Model" : "Swarm.Core";

    /// <summary>The path of an edit's file in that project.</summary>
    public string PathOf(string file) => IsInModel ? file[ModelPrefix.Length..] : file;

    /// <summary>Parses the list of mutants.</summary>
    /// <exception cref="FormatException">A line is malformed.</exception>
    public static IReadOnlyList<Mutant> Read(string text)
    {
        List<Mutant> mutants = [];
        foreach (string part in text.Split("\n== ").Skip(2))
        {
            mutants.Add(ReadOne(part));
        }

        return mutants;
    }

    private static Mutant ReadOne(string part)
    {
        string[] lines = part.Split('\n');
        string command = "";
        List<(string File, string From, string To)> edits = [];
        foreach (string line in lines.Skip(2).Where(line => line.Length > 0))
        {
            string rest = line.Length > 2 ? line[2..] : "";
            (string File, string From, string To) last = edits.Count > 0 ? edits[^1] : default;
            switch (line[0])
            {
                case 'b':
                    command = line[3..];
                    break;
                case 'i':
                    edits.Add((line[3..], "", ""));
                    break;
                case '-':
                    edits[^1] = last with { From = Append(last.From, rest) };
                    break;
                case '+':
                    edits[^1] = last with { To = Append(last.To, rest) };
                    break;
                default:
                    throw new FormatException($"'{line}' is malformed in mutant {lines[0]}");
            }
        }

        return new Mutant(lines[0], lines[1], command, edits);
    }

    private static string Append(string text, string line) => text.Length == 0 ? line : $"{text}\n{line}";
}
