using System.Text.RegularExpressions;

namespace Swarm.Cli.Pegasus;

/// <summary>Recognizes a Pegasus workflow, which can have any name.</summary>
internal static partial class PegasusFile
{
    private const int HeadLength = 64 << 10;

    /// <summary>Whether a name alone shows that.</summary>
    internal static bool HasYamlName(string file) => Path.GetExtension(file).ToLowerInvariant() is ".yml" or ".yaml";

    /// <summary>Whether its name or its beginning shows that.</summary>
    internal static bool IsWorkflow(FileInfo file) => HasYamlName(file.Name)
        || (file is { Extension: not (".cs" or ".csproj" or ".dll"), Exists: true, Length: > 0 }
            && BeginsLikeOne(file));

    private static bool BeginsLikeOne(FileInfo file)
    {
        try
        {
            using StreamReader reader = new(file.FullName);
            char[] head = new char[HeadLength];
            return TopLevelKey().IsMatch(head.AsSpan(0, reader.ReadBlock(head)));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // The command reports that when it reads the file.
            return false;
        }
    }

    // YAML, JSON, or the XML of Pegasus 4, for which the importer has a remedy.
    [GeneratedRegex(
        """^((x-)?pegasus|jobs|jobDependencies):\s|\A\s*\{[^{]*"(x-)?pegasus"\s*:|^<adag\b""", RegexOptions.Multiline)]
    private static partial Regex TopLevelKey();
}
