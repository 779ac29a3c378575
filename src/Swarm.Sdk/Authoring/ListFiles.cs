using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// The bundled files that hold the lists of long scripts. They are named by their content and kept in the state folder,
/// because another process may send them, as <c>swarm trigger add</c> does.
/// </summary>
internal static class ListFiles
{
    private const string Prefix = ".swarm-lists-";
    private const int KeptDays = 7;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    // No agent's name starts with a dot.
    private static string Folder => Path.Combine(AgentLocator.Default.StateRoot, ".lists");

    /// <summary>The full path of such a file; null for any other bundled path.</summary>
    internal static string? PathOf(string bundled) =>
        bundled.StartsWith(Prefix, StringComparison.Ordinal) ? Path.Combine(Folder, bundled) : null;

    /// <summary>Writes a file, deletes old ones, and returns its bundled path.</summary>
    /// <exception cref="SwarmException">The state folder cannot be written.</exception>
    internal static string Write(string text)
    {
        byte[] content = Encoding.UTF8.GetBytes(text);
        string name = Prefix + Convert.ToHexStringLower(Digest.Of(content).ToArray(), 0, 16);
        try
        {
            CreatePrivate(AgentLocator.Default.StateRoot);
            DirectoryInfo folder = CreatePrivate(Folder);
            string part = Path.Combine(Folder, Path.GetRandomFileName());
            File.WriteAllBytes(part, content);
            DateTime expired = File.GetLastWriteTimeUtc(part).AddDays(-KeptDays);
            File.Move(part, PathOf(name)!, overwrite: true);
            foreach (FileInfo old in folder.EnumerateFiles().Where(file => file.LastWriteTimeUtc < expired))
            {
                old.Delete();
            }

            return name;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The lists of a long script cannot be saved: {refused.Message} Set XDG_STATE_HOME to a folder that "
                + "you can write.",
                refused);
        }
    }

    private static DirectoryInfo CreatePrivate(string folder) =>
        OperatingSystem.IsWindows() ? Directory.CreateDirectory(folder) : Directory.CreateDirectory(folder, OwnerOnly);
}
