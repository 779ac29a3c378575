using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The data of an interrupted transfer is kept for four days, for resuming.</summary>
public sealed class PartialContentTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly SteppedTime _time = new();
    private readonly AgentFolders _folders;
    private readonly DiskContentStore _store;

    public PartialContentTests()
    {
        _folders = new AgentFolders(_folder.Below("root"));
        _store = Open();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Abandoned_partial_files_are_removed_while_the_agent_runs()
    {
        string file = _folder.Write($"root/.swarm/partial/{Digest.Of("a"u8)}", "beginning");
        _folder.Write("root/.swarm/partial/folder/data/deep/file", "beginning");
        _time.Advance(TimeSpan.FromHours(95));
        await _store.ImportAsync([1], CancellationToken.None);
        Assert.True(File.Exists(file));

        _time.Advance(TimeSpan.FromHours(2));
        await _store.ImportAsync([2], CancellationToken.None);

        Assert.Empty(Directory.GetFileSystemEntries(_folders.Partial));
    }

    [Fact]
    public async Task A_partial_file_in_use_is_kept_however_old_it_is()
    {
        byte[] content = [.. "beginning and end"u8];
        _folder.Write($"root/.swarm/partial/{Digest.Of(content)}", "beginning");
        _time.Advance(TimeSpan.FromDays(5));
        await _store.ReceiveAsync(
            Digest.Of(content),
            async (offset, token) =>
            {
                _time.Advance(TimeSpan.FromDays(5));
                await _store.ImportAsync([1], token);
                Assert.Equal("beginning".Length, offset);
                return new MemoryStream(content[(int)offset..]);
            },
            CancellationToken.None);

        Assert.Equal(content.Length, _store.SizeOf(Digest.Of(content)));
    }

    [Fact]
    public void A_recently_written_partial_folder_survives_a_restart()
    {
        string file = _folder.Write("root/.swarm/partial/folder/data/deep/file", "beginning");
        for (string above = Path.GetDirectoryName(file)!; above != _folders.Partial;)
        {
            Directory.SetLastWriteTimeUtc(above, _time.GetUtcNow().UtcDateTime.AddDays(-5));
            above = Path.GetDirectoryName(above)!;
        }

        Open();

        Assert.True(File.Exists(file));
    }

    [Fact]
    public async Task A_folder_that_vanishes_during_cleanup_does_not_stop_it()
    {
        // A name that is not UTF-8 is listed, but cannot be found under its decoded name.
        ToolDaemon.Run("sh", "-c", $"mkdir '{_folders.Partial}'/$(printf 'a\\377')");
        string file = _folder.Write($"root/.swarm/partial/{Digest.Of("a"u8)}", "beginning");
        _time.Advance(TimeSpan.FromHours(97));
        await _store.ImportAsync([1], CancellationToken.None);

        Assert.False(File.Exists(file));
    }

    [Fact]
    public async Task A_failed_cleanup_does_not_block_a_later_import_of_the_same_content()
    {
        Directory.Delete(_folders.Partial, recursive: true);
        _time.Advance(TimeSpan.FromHours(2));
        await Assert.ThrowsAnyAsync<IOException>(() => _store.ImportAsync([1], CancellationToken.None).AsTask());
        Directory.CreateDirectory(_folders.Partial);
        await _store.ImportAsync([1], CancellationToken.None).AsTask().WaitAsync(TimeSpan.FromSeconds(60));

        Assert.Equal(1, _store.SizeOf(Digest.Of([1])));
    }

    private DiskContentStore Open() =>
        new(new FabricOptions { Root = _folders.Root }, new TestNeeds(), _time, NullLogger.Instance);
}
