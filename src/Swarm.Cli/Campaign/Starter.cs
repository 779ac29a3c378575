using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>Writes the folder of a starter campaign from the templates in this assembly.</summary>
internal static class Starter
{
    /// <summary>The name of the campaign's file.</summary>
    internal const string CampaignFile = "campaign.cs";

    private const int MaxNameLength = 64;

    private static readonly string[] s_files = [CampaignFile, "campaign.csproj", EditorSdk.PropsFile, ".gitignore"];

    /// <summary>Writes it. Nothing is overwritten, and a failure leaves nothing behind.</summary>
    /// <param name="path">The folder, which must be new or empty; its last segment names the campaign.</param>
    /// <returns>The campaign's name.</returns>
    /// <exception cref="FormatException">The name is not allowed, or the path is taken.</exception>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    internal static string Write(string path)
    {
        string name = NameOf(path);
        string folder = Path.GetFullPath(path);
        bool existed = Directory.Exists(folder);
        if (existed ? Directory.EnumerateFileSystemEntries(folder).Any() : Path.Exists(folder))
        {
            throw new FormatException(
                $"'{Printable.Of(path)}' exists already, and nothing was changed. Choose another name, or an empty "
                + "folder.");
        }

        List<string> written = [];
        try
        {
            Directory.CreateDirectory(folder);
            foreach (string file in s_files)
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

            EditorSdk.CopyTo(folder);
            return name;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            Undo(folder, written, existed);
            throw new IOException(
                $"The campaign cannot be written to '{Printable.Of(path)}': {refused.Message} Choose a folder that you "
                + "can write to.",
                refused);
        }
    }

    private static string NameOf(string path)
    {
        string name = Path.GetFileName(path.TrimEnd('/'));
        if (name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        {
            throw new FormatException(
                $"'{Printable.Of(name, 80)}' looks like a file, but a new campaign is a folder. Leave out '.cs'.");
        }

        return name.Length is > 0 and <= MaxNameLength && char.IsLetterOrDigit(name[0])
            && name.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.')
            ? name
            : throw new FormatException(
                $"'{Printable.Of(name, 80)}' cannot name a campaign. Use 1 to {MaxNameLength} letters, digits, '-', "
                + "'_' and '.', beginning with a letter or digit, such as 'my-study'.");
    }

    /// <summary>The template of one of its files.</summary>
    internal static string TemplateOf(string file)
    {
        using StreamReader reader = new(typeof(Starter).Assembly.GetManifestResourceStream(file.TrimStart('.'))!);
        return reader.ReadToEnd();
    }

    private static void Undo(string folder, List<string> written, bool existed)
    {
        try
        {
            written.ForEach(File.Delete);
            if (written.Count == s_files.Length)
            {
                Directory.Delete(Path.Combine(folder, ".swarm"), recursive: true);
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
