namespace Swarm.UnitTests.Fuzzing;

/// <summary>A temporary folder for the inputs of readers that take a path.</summary>
internal sealed class ScratchFolder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-fuzz-");

    internal string Write(string name, byte[] bytes)
    {
        // Truncating a file makes ext4 write it to the disk.
        string path = Path.Combine(_folder.FullName, name);
        File.Delete(path);
        File.WriteAllBytes(path, bytes);
        return path;
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
