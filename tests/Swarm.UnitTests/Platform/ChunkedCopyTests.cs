using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

public sealed class ChunkedCopyTests : IDisposable
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    private string Source => Path.Combine(_folder, "source");

    private string Target => Path.Combine(_folder, "target");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_copy_has_the_content_the_mode_and_the_time()
    {
        byte[] content = RandomBytes.New(ChunkedCopy.ChunkBytes + 17);
        await File.WriteAllBytesAsync(Source, content);
        File.SetUnixFileMode(Source, Mode | UnixFileMode.SetUser);
        FileCalls.TrySetWriteTime(Source, 1_000_000_123);

        await ChunkedCopy.RunAsync(Source, Target, default);

        Assert.True(File.ReadAllBytes(Target).AsSpan().SequenceEqual(content));
        Assert.Equal(Mode, File.GetUnixFileMode(Target));
        Assert.Equal(File.GetLastWriteTimeUtc(Source), File.GetLastWriteTimeUtc(Target));
    }

    [Fact]
    public async Task A_file_that_the_kernel_does_not_copy_is_read()
    {
        await ChunkedCopy.RunAsync("/proc/version", Target, default);

        Assert.Equal(File.ReadAllText("/proc/version"), File.ReadAllText(Target));
    }

    [Fact]
    public async Task A_canceled_copy_leaves_nothing()
    {
        await File.WriteAllTextAsync(Source, "data");

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ChunkedCopy.RunAsync(Source, Target, new(true)));

        Assert.False(File.Exists(Target));
    }

    [Fact]
    public async Task A_file_that_cannot_fit_is_refused_before_it_fills_the_disk()
    {
        await using (FileStream sparse = File.Create(Source))
        {
            sparse.SetLength(DiskFailure.FreeBytes(Source) + (1L << 40));
        }

        // Without the refusal, the canceled token keeps the disk safe.
        Assert.True(DiskFailure.IsFull(
            await Assert.ThrowsAsync<IOException>(() => ChunkedCopy.RunAsync(Source, Target, new(true)))));
    }
}
