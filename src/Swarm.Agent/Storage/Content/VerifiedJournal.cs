using System.Runtime.InteropServices;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Keeps the keys of <see cref="VerifiedFiles"/> across restarts. It is a cache: a lost key costs one hashing.
/// </summary>
internal sealed class VerifiedJournal(string path)
{
    private readonly Lock _gate = new();

    /// <summary>Reads the latest keys, and drops the others and a torn end.</summary>
    internal ulong[] Load(int maxKeys)
    {
        ulong[] keys = [];
        Try(() =>
        {
            byte[] bytes = File.ReadAllBytes(path);
            keys = [.. MemoryMarshal.Cast<byte, ulong>(bytes.AsSpan()).ToArray().TakeLast(maxKeys)];
            if (bytes.Length != keys.Length * sizeof(ulong))
            {
                File.WriteAllBytes(path, MemoryMarshal.AsBytes(keys.AsSpan()));
            }
        });
        return keys;
    }

    internal void Append(ulong key) => Try(() => File.AppendAllBytes(path, BitConverter.GetBytes(key)));

    private void Try(Action access)
    {
        try
        {
            lock (_gate)
            {
                access();
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // It does not exist yet, or the disk is full.
        }
    }
}
