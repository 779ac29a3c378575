using System.Security.Cryptography;
using System.Text.Json;

namespace Swarm.Faults;

/// <summary>
/// An append-only file of results, one line of JSON for each run. Lines of other builds are kept but ignored.
/// </summary>
internal sealed class Journal
{
    private readonly string _file;
    private readonly List<Verdict> _verdicts = [];

    internal Journal(string file)
    {
        _file = file;
        Build = BuildOf(SwarmBinary.Repository);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        if (File.Exists(file))
        {
            _verdicts.AddRange(File.ReadLines(file).Select(line => JsonSerializer.Deserialize<Verdict>(line)!));
        }
    }

    /// <summary>The build under test: a digest of its sources.</summary>
    internal string Build { get; }

    /// <summary>This build's latest result for each test and seed.</summary>
    internal IReadOnlyList<Verdict> Verdicts =>
    [
        .. _verdicts.Where(verdict => verdict.Build == Build)
            .GroupBy(verdict => (verdict.Test, verdict.Seed))
            .Select(same => same.Last()),
    ];

    /// <summary>Whether a test has passed with a seed. Failed runs are repeated.</summary>
    internal bool HasPassed(string test, int seed) =>
        Verdicts.Any(verdict => verdict.Held && verdict.Test == test && verdict.Seed == seed);

    /// <summary>Appends a result and syncs it to disk.</summary>
    internal void Append(Verdict verdict)
    {
        _verdicts.Add(verdict);
        using FileStream file = new(_file, FileMode.Append);
        file.Write(JsonSerializer.SerializeToUtf8Bytes(verdict));
        file.WriteByte((byte)'\n');
        file.Flush(flushToDisk: true);
    }

    private static string BuildOf(string repository)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (string file in new[] { "src", "proto" }
            .SelectMany(folder => Directory.EnumerateFiles(
                Path.Combine(repository, folder), "*", SearchOption.AllDirectories))
            .Where(file => Path.GetExtension(file) is ".cs" or ".csproj" or ".proto")
            .Order(StringComparer.Ordinal))
        {
            hash.AppendData(File.ReadAllBytes(file));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..12];
    }
}
