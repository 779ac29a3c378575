using System.Collections.Concurrent;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// The references to files of the submitting machine. They look like bundled files below one reserved folder, which
/// stands for the root of the file system.
/// </summary>
internal static class UserFiles
{
    internal const string Folder = UserPaths.Folder;

    /// <summary>
    /// The same for the files of a program that the swarm runs. It may change them before a step gets them.
    /// </summary>
    internal const string ProgramFolder = ".swarm-program";

    /// <summary>In such a program, the folder that stands for the root of the submitting machine; else empty.</summary>
    internal static string Root { get; set; } = "";

    /// <summary>Collects the files that a program names until it is handed to the swarm; null in any other.</summary>
    internal static ConcurrentDictionary<string, bool>? Named { get; } =
        CampaignNotice.IsDetached || LaunchRequest.OfProcess.IsForTrigger ? [] : null;

    internal static string ReferenceTo(string fullPath) => Folder + InRoot(fullPath)[Root.Length..];

    /// <summary>The full path that a bundled path means; null if it is beside the campaign file.</summary>
    internal static string? PathOf(string bundled) =>
        RefPath.IsWithin(bundled, Folder) ? Root + bundled[Folder.Length..]
        : RefPath.IsWithin(bundled, ProgramFolder) ? bundled[ProgramFolder.Length..] : null;

    /// <summary>Where this process finds a full path of the submitting machine.</summary>
    internal static string InRoot(string path) =>
        Root.Length == 0 || !Path.IsPathRooted(path) || RefPath.IsWithin(path, Root) ? path : Root + path;

    /// <summary>
    /// The full path of what a user typed. Sheets and files of parameters have no shell to expand '~'.
    /// </summary>
    internal static string FullPathOf(string path, string folder)
    {
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        string expanded = path is ['~', '/', ..] && home.Length > 0 ? home + path[1..] : path;
        string full = InRoot(Path.Combine(folder, expanded.Replace('\0', '\uFFFD')));

        // After a link to a folder, '..' leads to the parent of its target.
        string resolved = Path.GetPathRoot(full) ?? "";
        foreach (string segment in full[resolved.Length..].Split('/').Where(segment => segment is not ("" or ".")))
        {
            resolved = segment == ".."
                ? Path.GetDirectoryName(RealPaths.Of(resolved)) ?? resolved : Path.Combine(resolved, segment);
        }

        Named?.TryAdd(resolved, true);
        return resolved;
    }

    /// <summary>Reports the user's files that do not exist, and leaves them out.</summary>
    internal static ActivitySpec WithoutMissing(ActivitySpec spec, List<CampaignProblem> problems)
    {
        ActivityInput[] missing = [.. spec.Inputs.Where(input => FixedPathOf(input) is { } path && !Path.Exists(path))];
        problems.AddRange(missing.Select(input => new CampaignProblem(
            spec.Name,
            $"it reads '{Printable.Of(FixedPathOf(input)!, 300)}', which does not exist",
            "a path in a sheet starts at the sheet's folder, and any other at the current folder")));
        return missing.Length == 0 ? spec : spec with { Inputs = [.. spec.Inputs.Except(missing)] };
    }

    /// <summary>The activity for an agent of this machine, which reads the user's files where they are.</summary>
    internal static ActivitySpec InPlace(ActivitySpec spec, LinkedFolders folders)
    {
        // Programs and images are found by their references, which the command and the options have too.
        bool Stays(ActivityInput input) => input.Executable || FixedPathOf(input) is not { } path
            || AwaitedFiles.Contains(path)
            || spec.Arguments.Concat(spec.Options.Values)
                .Any(word => word.Contains(input.Ref.ToString(), StringComparison.Ordinal));
        return spec.Inputs.All(Stays) ? spec : spec with
        {
            Inputs = [.. spec.Inputs.SelectMany(input => Stays(input) ? [input] : InPlace(input, folders))],
            InPlaceBytes = spec.Automatic == AutomaticLimits.None ? 0
                : spec.Inputs.Where(input => !Stays(input)).Sum(input => folders.BytesOf(FixedPathOf(input)!)),
            Environment = spec.Plugin is "noop" or "transfer" ? spec.Environment
                : new Dictionary<string, string>(spec.Environment) { [UserPaths.InPlaceVariable] = "1" },
        };
    }

    private static IEnumerable<ActivityInput> InPlace(ActivityInput input, LinkedFolders folders) =>
        folders.PartsOf(FixedPathOf(input)!).Select(part => input with
        {
            Ref = new DataRef.Uri("file", Path.Join(FixedPathOf(input), part)),
            Name = RefPath.Join(input.Name, part),
            IsReadOnly = !input.IsWritable,
        });

    // A path with an item's placeholder is known only when its block runs.
    private static string? FixedPathOf(ActivityInput input) =>
        input.Ref is DataRef.Relative bundled && !Placeholders.Any.IsMatch(bundled.Path) ? PathOf(bundled.Path) : null;
}
