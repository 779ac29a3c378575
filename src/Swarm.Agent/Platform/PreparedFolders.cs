namespace Swarm.Agent.Platform;

/// <summary>Prepares many paths below one root, and resolves each folder only once. It is not thread-safe.</summary>
internal sealed class PreparedFolders(string root)
{
    private readonly Dictionary<string, string> _real = new(StringComparer.Ordinal);

    /// <inheritdoc cref="SafePath.Prepare"/>
    internal string Prepare(string path)
    {
        int name = path.LastIndexOf('/') + 1;
        if (_real.TryGetValue(path[..name], out string? folder))
        {
            SafePath.Check(path);
            return Path.Join(folder, path.AsSpan(name));
        }

        string full = SafePath.Prepare(root, path);
        _real[path[..name]] = Path.GetDirectoryName(full)!;
        return full;
    }
}
