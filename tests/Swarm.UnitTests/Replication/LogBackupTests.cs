using System.Formats.Tar;
using System.Text;
using Swarm.Agent.Replication;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Replication;

/// <summary>A backup is verified before anything is replaced.</summary>
public sealed class LogBackupTests : IDisposable
{
    private static readonly string s_manifest = $$$"""
        {"format": 1, "swarm": "s", "created": "2026-01-02T03:04:05Z", "streams": [
          {"config": {"name": "LOG"}, "state": {"last_seq": 7}, "sha256": "{{{Digest.Of("log"u8)}}}"},
          {"config": {"name": "OBJ"}, "state": {"last_seq": 0}, "sha256": "{{{Digest.Of("blobs"u8)}}}"}]}
        """;

    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public async Task Format_1_opens()
    {
        LogBackup backup = await OpenAsync(Archive("log", s_manifest));

        Assert.Equal([("LOG", 7), ("OBJ", 0)], backup.Streams);
        Assert.Equal("s", backup.Swarm);
    }

    [Theory]
    [InlineData("lot", "", "", "checksums")]
    [InlineData("log", "\"format\": 1", "\"format\": 2", "newer version")]
    [InlineData("log", "\"swarm\"", "\"other\"", "checksums")]
    [InlineData("log", "\"swarm\": \"s\"", "\"swarm\": 1", "another kind")]
    [InlineData("log", "2026-01-02T03:04:05Z", "soon", "another kind")]
    [InlineData("log", "7}", "\"x\"}", "another kind")]
    [InlineData("log", "]}", "", "another kind")]
    public async Task A_damaged_backup_is_refused(string log, string text, string replacement, string reason)
    {
        byte[] archive = Archive(log, text.Length == 0 ? s_manifest : s_manifest.Replace(text, replacement));

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => OpenAsync(archive));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_truncated_backup_is_refused()
    {
        byte[] archive = Archive("log", s_manifest);

        for (int length = 0; length < Array.LastIndexOf(archive, (byte)'}'); length += 97)
        {
            await Assert.ThrowsAsync<SwarmException>(() => OpenAsync(archive[..length]));
        }
    }

    private static byte[] Archive(string log, string manifest)
    {
        using MemoryStream bytes = new();
        using (TarWriter tar = new(bytes))
        {
            foreach ((string name, string text)
                in new[] { ("LOG", log), ("OBJ", "blobs"), ("manifest.json", manifest) })
            {
                using MemoryStream content = new(Encoding.UTF8.GetBytes(text));
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content });
            }
        }

        return bytes.ToArray();
    }

    private async Task<LogBackup> OpenAsync(byte[] archive)
    {
        await File.WriteAllBytesAsync(_path, archive);
        return await LogBackup.OpenAsync(_path, CancellationToken.None);
    }
}
