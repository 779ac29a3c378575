namespace Swarm.Sdk.Wire;

/// <summary>Compares a file of this machine with outputs.</summary>
internal static class FileContent
{
    /// <summary>Whether it has the content of one of the outputs. False for a link, and if it cannot be read.</summary>
    internal static async Task<bool> IsAsync(
        string path, IReadOnlyCollection<OutputFile> outputs, CancellationToken cancellationToken)
    {
        FileInfo file = new(path);
        try
        {
            if (file is not { Exists: true, LinkTarget: null } || outputs.All(one => one.SizeBytes != file.Length))
            {
                return false;
            }

            Digest digest = await DigestOfAsync(file, cancellationToken).ConfigureAwait(false);
            return outputs.Any(one => one.Digest == digest);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    internal static async Task<Digest> DigestOfAsync(FileInfo file, CancellationToken cancellationToken)
    {
        // A pipe has no length either, and opening it would block.
        if (file.Length == 0)
        {
            return Digest.Of([]);
        }

        using FileStream content = file.OpenRead();
        using DigestBuilder digest = new();
        byte[] buffer = new byte[Math.Clamp(content.Length, 1, 1 << 17)];
        int read;
        while ((read = await content.ReadAsync(buffer, cancellationToken).ConfigureAwait(false)) > 0)
        {
            digest.Append(buffer.AsSpan(0, read));
        }

        return digest.Finish();
    }
}
