using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>Writes the folder of a starter campaign from the templates in this assembly.</summary>
internal static class Starter
{
    /// <summary>The name of the campaign's file.</summary>
    internal const string CampaignFile = "campaign.cs";

    private const int MaxNameLength = 64;
    private const string IgnoreFile = ".gitignore";
    private const string OwnFolder = ".swarm";

    private static readonly string[] s_projectFiles = ["campaign.csproj", EditorSdk.PropsFile];

    // A build file also applies to the projects below it. The depth bounds the search in a folder of data.
    private static readonly EnumerationOptions s_nearby = new() { RecurseSubdirectories = true, MaxRecursionDepth = 2 };

    /// <summary>Writes it. Nothing is overwritten, and a failure leaves nothing behind.</summary>
    /// <param name="path">The folder, which may have other files; its last segment names the campaign.</param>
    /// <returns>The campaign's name, and a sentence for each part that was left out.</returns>
    /// <exception cref="FormatException">The name is not allowed, or the campaign's file exists.</exception>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    internal static (string Name, IReadOnlyList<string> Notes) Write(string path)
    {
        string name = NameOf(path);
        string folder = Path.GetFullPath(path);
        bool existed = Directory.Exists(folder);
        string taken = existed ? Path.Combine(path, CampaignFile) : path;
        if (Path.Exists(taken))
        {
            throw new FormatException(
                $"'{Printable.Of(taken)}' exists already, and nothing was changed. Choose another name or folder.");
        }

        string? other = existed ? OtherProjectIn(folder) : null;
        bool hasIgnoreFile = Path.Exists(Path.Combine(folder, IgnoreFile));
        string[] files = other is not null ? [CampaignFile]
            : hasIgnoreFile ? [CampaignFile, .. s_projectFiles] : [CampaignFile, .. s_projectFiles, IgnoreFile];
        WriteFiles(path, name, files, withSdk: other is null);
        return (name, other is not null
            ? [$"Left '{Printable.Of(other)}' as it is, and wrote no project for editors, which could disturb it. "
                + "The campaign runs without one."]
            : hasIgnoreFile ? [$"Left '{IgnoreFile}' as it is. Add {OwnFolder}/, bin/ and obj/ to it."] : []);
    }

    private static string? OtherProjectIn(string folder) =>
        s_projectFiles.Append(OwnFolder).Select(file => Path.Combine(folder, file)).Where(Path.Exists)
            .Concat(Directory.EnumerateFiles(folder, "*.??proj", s_nearby))
            .Select(file => Path.GetRelativePath(folder, file)).FirstOrDefault();

    private static void WriteFiles(string path, string name, string[] files, bool withSdk)
    {
        string folder = Path.GetFullPath(path);
        bool existed = Directory.Exists(folder);
        List<string> written = [];
        try
        {
            Directory.CreateDirectory(folder);
            foreach (string file in files)
            {
                using StreamWriter writer = new(Path.Combine(folder, file), new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,

                    // The umask applies: 755 for the campaign, which has a #! line, and 644 for the others.
                    UnixCreateMode = (UnixFileMode)(file == CampaignFile ? 0b111_111_111 : 0b110_110_110),
                });
                written.Add(Path.Combine(folder, file));
                writer.Write(TemplateOf(file).Replace("{{name}}", name, StringComparison.Ordinal));
            }

            if (withSdk)
            {
                EditorSdk.CopyTo(folder);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            Undo(folder, written, hasSdk: withSdk && written.Count == files.Length, existed);
            throw new IOException(
                $"The campaign cannot be written to '{Printable.Of(path)}': {refused.Message} Choose a folder that you "
                + "can write to.",
                refused);
        }
    }

    private static string NameOf(string path)
    {
        string name = Path.GetFileName(path.TrimEnd('/'));
        if (name == ".")
        {
            // The user did not choose this folder's name for a campaign, so it is adapted and not refused.
            string own = Path.GetFileName(Path.GetFullPath(path).TrimEnd('/'));
            own = string.Concat(own.SkipWhile(c => !char.IsLetterOrDigit(c)).Select(c => IsAllowed(c) ? c : '-'));
            return own.Length > 0 ? own[..Math.Min(own.Length, MaxNameLength)] : "campaign";
        }

        if (name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        {
            throw new FormatException(
                $"'{Printable.Of(name, 80)}' looks like a file, but a new campaign is a folder. Leave out '.cs'.");
        }

        return name.Length is > 0 and <= MaxNameLength && char.IsLetterOrDigit(name[0]) && name.All(IsAllowed)
            ? name
            : throw new FormatException(
                $"'{Printable.Of(name, 80)}' cannot name a campaign. Use 1 to {MaxNameLength} letters, digits, '-', "
                + "'_' and '.', beginning with a letter or digit, such as 'my-study'.");
    }

    private static bool IsAllowed(char c) => char.IsLetterOrDigit(c) || c is '-' or '_' or '.';

    /// <summary>The template of one of its files.</summary>
    internal static string TemplateOf(string file)
    {
        using StreamReader reader = new(typeof(Starter).Assembly.GetManifestResourceStream(file.TrimStart('.'))!);
        return reader.ReadToEnd();
    }

    private static void Undo(string folder, List<string> written, bool hasSdk, bool existed)
    {
        try
        {
            written.ForEach(File.Delete);
            if (hasSdk)
            {
                Directory.Delete(Path.Combine(folder, OwnFolder), recursive: true);
            }

            if (!existed)
            {
                Directory.Delete(folder);
            }
        }
        catch (Exception left) when (left is IOException or UnauthorizedAccessException)
        {
            // The first failure is the one to report.
        }
    }
}
