using System.Text;
using Swarm.Model;
using Swarm.Sdk.Authoring;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Hashes the local files that travel with a campaign, and gives each a path in it.</summary>
internal sealed class BundledFiles(CancellationToken cancellationToken) : ILocalFiles
{
    /// <summary>The folder for files that have no logical name, in the campaign and in a working directory.</summary>
    internal const string PrivateFolder = ".pegasus";

    private readonly Dictionary<string, CarriedFile> _hashed = [];
    private readonly Dictionary<string, LocalFile> _bundled = [];
    private readonly Dictionary<string, DataRef> _added = [];
    private readonly byte[] _buffer = new byte[1 << 17];

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, DataRef> Added => _added;

    /// <inheritdoc/>
    public DataRef? Add(string fullPath, string name, out string problem)
    {
        problem = File.Exists(fullPath) ? "" : Directory.Exists(fullPath) ? "is a folder" : "does not exist";
        if (problem.Length > 0)
        {
            return null;
        }

        if (!_hashed.TryGetValue(fullPath, out CarriedFile? file))
        {
            try
            {
                _hashed[fullPath] = file = Hash(fullPath);
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                problem = "cannot be read";
                return null;
            }
        }

        return Bundle(fullPath, name, file);
    }

    /// <summary>Adds a file that does not exist yet. Its entry has a placeholder for the digest.</summary>
    internal DataRef AddMissing(string fullPath, string name)
    {
        CarriedFile placeholder = new("", 1, Digest.Of(Encoding.UTF8.GetBytes(fullPath)), false);
        return _added[fullPath] = Bundle(fullPath, name, placeholder) with { Digest = null };
    }

    private DataRef Bundle(string fullPath, string name, CarriedFile file)
    {
        // Sub-workflows can give one name to different files, and a reference cannot begin with '@'.
        bool isFree = name[0] != '@'
            && (!_bundled.TryGetValue(name, out LocalFile? other) || other.FullPath == fullPath);
        string path = isFree ? name : $"{PrivateFolder}/{file.Digest}/{name}";
        _bundled.TryAdd(path, new LocalFile(fullPath, file with { Path = path }));
        DataRef reference = new DataRef.Relative(path) { Digest = file.Digest };
        _added.TryAdd(fullPath, reference);
        return reference;
    }

    /// <inheritdoc/>
    public string? PathOf(DataRef reference) =>
        reference is DataRef.Relative relative ? _bundled.GetValueOrDefault(relative.Path)?.FullPath : null;

    /// <summary>The files that these references name.</summary>
    internal LocalFile[] Select(IEnumerable<DataRef> references) =>
        [.. references.OfType<DataRef.Relative>().Select(one => one.Path).Distinct().Select(path => _bundled[path])];

    /// <summary>The entry of a file, without a path.</summary>
    internal CarriedFile Hash(string fullPath)
    {
        using FileStream stream = new(fullPath, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        using DigestBuilder digest = new();

        // A device or pipe may never end.
        long length = stream.CanSeek ? stream.Length : throw new IOException("not a regular file");
        long sizeBytes = 0;
        for (int read; sizeBytes < length && (read = stream.Read(_buffer)) > 0; sizeBytes += read)
        {
            cancellationToken.ThrowIfCancellationRequested();
            digest.Append(_buffer.AsSpan(0, read));
        }

        bool isExecutable =
            !OperatingSystem.IsWindows() && File.GetUnixFileMode(fullPath).HasFlag(UnixFileMode.UserExecute);
        return new CarriedFile("", sizeBytes, digest.Finish(), isExecutable);
    }
}
