using System.Text.RegularExpressions;

namespace Swarm.Cli;

/// <summary>
/// Explains a refusal of the file system. The runtime's message has no remedy, and often names a temporary file.
/// </summary>
internal static partial class DeniedAccess
{
    internal static string Describe(UnauthorizedAccessException refusal)
    {
        if (DeniedPath().Match(refusal.Message) is not { Success: true } match)
        {
            return refusal.Message;
        }

        string path = match.Groups[1].Value;
        if (Directory.Exists(path))
        {
            return $"'{path}' is a folder where a file is expected, or you may not open it. Name a file, or check "
                + "its permissions with 'ls -ld'.";
        }

        if (File.Exists(path))
        {
            return $"Permission denied for the file '{path}'. Check its permissions with 'ls -l', or name another.";
        }

        string? folder = Path.GetDirectoryName(path);
        while (folder is not null && !Directory.Exists(folder))
        {
            folder = Path.GetDirectoryName(folder);
        }

        return $"Permission denied in the folder '{folder}'. Check its permissions with 'ls -ld', or name another.";
    }

    [GeneratedRegex("^Access to the path '(.+)' is denied", RegexOptions.Singleline)]
    private static partial Regex DeniedPath();
}
