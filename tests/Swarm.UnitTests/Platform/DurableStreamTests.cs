using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

/// <summary>A file that is written as a stream appears complete or not at all.</summary>
public sealed class DurableStreamTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-durable");

    private string Target => Path.Combine(_folder.FullName, "backup.tar");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_old_content_stays_until_the_new_is_complete()
    {
        await File.WriteAllTextAsync(Target, "old");

        await DurableFile.ReplaceAsync(Target, async draft =>
        {
            await draft.WriteAsync("new"u8.ToArray());
            await draft.FlushAsync();
            Assert.Equal("new", await File.ReadAllTextAsync(draft.Name));
            Assert.Equal("old", await File.ReadAllTextAsync(Target));
        });

        Assert.Equal("new", await File.ReadAllTextAsync(Target));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Target));
        Assert.Equal([Target], Directory.GetFiles(_folder.FullName));
    }

    [Fact]
    public async Task A_failure_keeps_the_old_content_and_leaves_no_draft()
    {
        await File.WriteAllTextAsync(Target, "old");

        await Assert.ThrowsAsync<IOException>(() => DurableFile.ReplaceAsync(Target, async draft =>
        {
            await draft.WriteAsync("half"u8.ToArray());
            throw new IOException("the connection was lost");
        }));

        Assert.Equal("old", await File.ReadAllTextAsync(Target));
        Assert.Equal([Target], Directory.GetFiles(_folder.FullName));
    }

    [Fact]
    public void Only_the_drafts_of_the_named_file_are_deleted()
    {
        string other = Path.Combine(_folder.FullName, "other.draft");
        foreach (string file in (string[])[Target, other, Target + ".draft", Target + ".0a1b2c3d.draft"])
        {
            File.WriteAllText(file, "");
        }

        DurableFile.DeleteDrafts(Target);

        Assert.Equal([Target, other], Directory.GetFiles(_folder.FullName).Order(StringComparer.Ordinal));
    }
}
