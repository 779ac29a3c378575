namespace Swarm.Sdk.Authoring;

/// <summary>Stages the companions of a user's file, such as its index, beside it.</summary>
internal static class Companions
{
    /// <summary>An input, and then each of its companions.</summary>
    internal static IEnumerable<Input> With(Input input) => input.CompanionSuffixes is not { } suffixes ? [input] :
        suffixes.Prepend("").Select(suffix => input with
        {
            Reference = Apply(suffix, input.Reference),
            Name = input.Name is { } name ? Apply(suffix, name) : null,
            CompanionSuffixes = null,
        });

    /// <summary>An activity's inputs with their companions.</summary>
    internal static List<InputDraft> InputsOf(ActivityDraft draft)
    {
        List<InputDraft> inputs =
        [
            .. draft.Inputs.SelectMany(
                one => With(one.Input).Select((file, i) => new InputDraft(file, one.IsScript && i == 0))),
        ];
        return draft.Keys is not null && inputs.Exists(IsUnderOwnName) ? [.. BesideScriptFiles(inputs)] : inputs;
    }

    // An index that a step reads with .Reads(index) also goes beside the file that its script names.
    private static IEnumerable<InputDraft> BesideScriptFiles(List<InputDraft> inputs)
    {
        ILookup<string, string> staged = (
            from file in inputs.Select(one => one.Input)
            let name = FileGroups.NameOf(file)
            where file.Name is { } path && RefPath.IsWithin(path, ScriptInputs.Folder) && RefPath.BaseName(path) == name
            from stem in new[] { name, Apply("^", name) }
            select (Source: FileGroups.FolderOf(file) + stem, Folder: file.Name![..^name.Length]))
            .ToLookup(one => one.Source, one => one.Folder);
        HashSet<(string, string?)> known = [.. inputs.Select(one => (one.Input.Reference, one.Input.Name))];
        Dictionary<string, int> counts =
            inputs.Where(IsUnderOwnName).Distinct().CountBy(one => FileGroups.NameOf(one.Input)).ToDictionary();
        foreach (InputDraft input in inputs)
        {
            string name = FileGroups.NameOf(input.Input);
            string[] folders =
                IsUnderOwnName(input) ? [.. staged[FileGroups.FolderOf(input.Input) + Apply("^", name)]] : [];

            // The indexes of two samples cannot both be in the working directory.
            if (folders.Length == 0 || counts[name] == 1)
            {
                yield return input;
            }

            foreach (string folder in folders.Where(folder => known.Add((input.Input.Reference, folder + name))))
            {
                yield return new InputDraft(input.Input.As(folder + name));
            }
        }
    }

    private static bool IsUnderOwnName(InputDraft input) =>
        Campaign.Read(input.Input) is { } file and not DataRef.Output
        && (input.Input.Name ?? file.BaseName) == file.BaseName;

    // As in CWL's secondaryFiles, each '^' removes one extension.
    private static string Apply(string suffix, string path) =>
        suffix.StartsWith('^') ? Apply(suffix[1..], Path.ChangeExtension(path, null)) : path + suffix;
}
