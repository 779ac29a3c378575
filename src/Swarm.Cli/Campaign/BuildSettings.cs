namespace Swarm.Cli.Campaign;

/// <summary>Finds the settings outside a campaign file that only MSBuild or <c>dotnet run</c> would apply.</summary>
internal static class BuildSettings
{
    /// <summary>In the nearest <c>Directory.Build.props</c>, says that build files serve only other tools.</summary>
    internal const string IgnoreMark = "<!-- swarm: ignore build files -->";

    // NuGet's files are not among them, because they matter only with packages.
    private static readonly string[] s_files =
        ["global.json", "Directory.Build.targets", "Directory.Build.rsp", "Directory.Packages.props", "MSBuild.rsp"];

    // MSBuild takes every variable as a property. These change the program or its errors.
    private static readonly string[] s_variables =
    [
        "AllowUnsafeBlocks", "CheckForOverflowUnderflow", "Configuration", "CustomAfterMicrosoftCommonTargets",
        "DefineConstants", "DirectoryBuildPropsPath", "DirectoryBuildTargetsPath", "LangVersion", "NoWarn", "Optimize",
        "TreatWarningsAsErrors", "WarningsAsErrors",
    ];

    /// <summary>Describes the first setting that applies; null if none does.</summary>
    /// <param name="files">The campaign file, and then its includes.</param>
    /// <param name="variable">Reads an environment variable.</param>
    internal static string? Find(IReadOnlyList<string> files, Func<string, string?> variable)
    {
        if (s_variables.FirstOrDefault(name => !string.IsNullOrEmpty(variable(name))) is { } set)
        {
            return $"the variable {set} sets a build property";
        }

        return (LaunchProfileOf(files[0]) ?? BuildFileOf(files)) is { } file ? $"'{file}' applies to it" : null;
    }

    /// <summary>The launch profile that <c>dotnet run</c> reads for a file; null if there is none.</summary>
    internal static string? LaunchProfileOf(string file) => Array.Find(
        [Path.ChangeExtension(file, ".run.json"), $"{Path.GetDirectoryName(file)}/Properties/launchSettings.json"],
        File.Exists);

    private static string? BuildFileOf(IReadOnlyList<string> files)
    {
        // MSBuild reads only the nearest. That of 'swarm campaign new' has no effect on the command's builds.
        if (Above(files[0], [EditorSdk.PropsFile]).FirstOrDefault() is { } props)
        {
            string text = CampaignSources.ContentOf(props);
            if (text.Contains(IgnoreMark, StringComparison.Ordinal))
            {
                return null;
            }

            if (text.Replace("\r", "", StringComparison.Ordinal) != Starter.TemplateOf(EditorSdk.PropsFile))
            {
                return props;
            }
        }

        return Above(files[0], s_files).FirstOrDefault()
            ?? files.SelectMany(file => Above(file, [".editorconfig", ".globalconfig"])).FirstOrDefault(SetsSeverities);
    }

    private static bool SetsSeverities(string config) => CampaignSources.ContentOf(config) is var text
        && (text.Contains("_diagnostic.", StringComparison.OrdinalIgnoreCase)
            || text.Contains("generated_code", StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<string> Above(string file, string[] names)
    {
        for (string? folder = Path.GetDirectoryName(file); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            foreach (string path in names.Select(name => Path.Combine(folder, name)).Where(File.Exists))
            {
                yield return path;
            }
        }
    }
}
