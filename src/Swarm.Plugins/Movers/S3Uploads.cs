using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Interrupted multipart uploads, kept so that a later attempt with the same content resumes them.</summary>
internal sealed class S3Uploads
{
    private const int MaxUploads = 256;

    private readonly Dictionary<(S3Options Store, string Object, Digest Content), Upload> _open = [];

    /// <summary>Removes and returns an unfinished upload; null if there is none.</summary>
    internal Upload? Take(S3Options store, string name, Digest content)
    {
        lock (_open)
        {
            return _open.Remove((store, name, content), out Upload? upload) ? upload : null;
        }
    }

    /// <summary>Keeps an unfinished upload; false if the table is full.</summary>
    internal bool TryKeep(S3Options store, string name, Digest content, Upload upload)
    {
        lock (_open)
        {
            return _open.Count < MaxUploads && _open.TryAdd((store, name, content), upload);
        }
    }

    /// <summary>A multipart upload, and the entity tags of the parts that arrived.</summary>
    internal sealed record Upload(string Id, List<string> Parts);
}
