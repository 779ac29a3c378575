namespace Swarm.Sdk.Authoring;

/// <summary>
/// The bundled files that the SDK makes itself: the lists of long scripts, and the code and large values of functions.
/// They are named by their content and kept in the state folder, because another process may send them, as
/// <c>swarm trigger add</c> does.
/// </summary>
internal static class GeneratedFiles
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string[] s_prefixes = [".swarm-lists-", ".swarm-code-", CallKey.ValuePrefix];
    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(1);
    private static int s_isSwept;

    /// <summary>Passes the content of a file on in pieces. It is called more than once.</summary>
    internal delegate void Content(Action<ReadOnlySpan<byte>> append);

    // No agent's name starts with a dot.
    private static string Folder => Path.Combine(AgentLocator.Default.StateRoot, ".lists");

    /// <summary>Whether a bundled path is that of such a file.</summary>
    internal static bool Is(string bundled) =>
        s_prefixes.Any(prefix => bundled.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The full path of such a file; null for any other bundled path.</summary>
    internal static string? PathOf(string bundled) => Is(bundled) ? Path.Combine(Folder, bundled) : null;

    internal static Digest DigestOf(Content content)
    {
        using DigestBuilder digest = new();
        content(piece => digest.Append(piece));
        return digest.Finish();
    }

    /// <summary>Writes a file, deletes old ones, and returns its bundled path.</summary>
    /// <param name="kind"><c>lists</c>, <c>code</c> or <c>value</c>.</param>
    /// <param name="content">Its content.</param>
    /// <exception cref="SwarmException">The state folder cannot be written.</exception>
    internal static string Write(string kind, Content content)
    {
        string name = $".swarm-{kind}-{Convert.ToHexStringLower(DigestOf(content).ToArray(), 0, 16)}";
        string part = Path.Combine(Folder, Path.GetRandomFileName());
        try
        {
            CreatePrivate(AgentLocator.Default.StateRoot);
            DirectoryInfo folder = CreatePrivate(Folder);
            using (FileStream file = File.Create(part))
            {
                content(file.Write);
            }

            DateTime expired = File.GetLastWriteTimeUtc(part) - s_lifetime;
            File.Move(part, PathOf(name)!, overwrite: true);
            foreach (FileInfo old in Interlocked.Exchange(ref s_isSwept, 1) == 1 ? []
                : folder.EnumerateFiles().Where(file => file.LastWriteTimeUtc < expired))
            {
                old.Delete();
            }

            return name;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            if (File.Exists(part))
            {
                File.Delete(part);
            }

            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The campaign's generated files cannot be saved: {refused.Message} Set XDG_STATE_HOME to a folder "
                + "that you can write.",
                refused);
        }
    }

    internal static DirectoryInfo CreatePrivate(string folder) =>
        OperatingSystem.IsWindows() ? Directory.CreateDirectory(folder) : Directory.CreateDirectory(folder, OwnerOnly);
}
