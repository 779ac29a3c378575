namespace Swarm.Agent.Platform;

/// <summary>A secret file that only its owner may read. It is written atomically.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Description">Its description in error messages.</param>
internal sealed record OwnerOnlyFile(string Path, string Description)
{
    private const UnixFileMode Others =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Reads the file as text.</summary>
    /// <exception cref="SwarmException">It is unreadable, or accessible to other users.</exception>
    internal string Read() => System.Text.Encoding.UTF8.GetString(ReadBytes());

    /// <summary>Reads the file.</summary>
    /// <exception cref="SwarmException">It is unreadable, or accessible to other users.</exception>
    internal byte[] ReadBytes()
    {
        try
        {
            UnixFileMode mode = File.GetUnixFileMode(Path);
            return (mode & Others) == 0
                ? File.ReadAllBytes(Path)
                : throw Refuse(
                    $"{Description} '{Path}' is open to other users (mode {Convert.ToString((int)mode, 8)}): "
                    + $"chmod 600 '{Path}'");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refuse($"{Description} '{Path}' cannot be read ({e.Message}): make it readable for this user", e);
        }
    }

    /// <summary>Creates the file. If another process created it first, that content is kept.</summary>
    /// <exception cref="SwarmException">It cannot be written.</exception>
    internal void Create(ReadOnlySpan<byte> content)
    {
        try
        {
            DurableFile.Put(Path, content, overwrite: false);
        }
        catch (IOException) when (File.Exists(Path))
        {
            // Another process won the race, and its content is equally valid.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refuse($"{Description} '{Path}' cannot be created ({e.Message}): name another state folder", e);
        }
    }

    /// <summary>Writes a PEM text unless the file already exists.</summary>
    /// <exception cref="SwarmException">It cannot be written.</exception>
    internal void CreatePem(string pem) => Create(System.Text.Encoding.UTF8.GetBytes(pem + "\n"));

    private static SwarmException Refuse(string message, Exception? inner = null) =>
        new(ErrorCode.PeerRefused, message, inner);
}
