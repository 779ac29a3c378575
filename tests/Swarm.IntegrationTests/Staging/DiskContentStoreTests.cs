using System.Diagnostics;
using System.IO.Pipelines;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

public sealed class DiskContentStoreTests : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private readonly TempFolder _folder = new();
    private readonly AgentFolders _folders;
    private readonly DiskContentStore _store;

    public DiskContentStoreTests()
    {
        _folders = new AgentFolders(_folder.Below("root"));
        _store = Open(_folders.Root);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_imported_file_is_found_by_its_digest_and_is_read_only()
    {
        string path = _folder.Write("root/.swarm/runs/c/0.1/a", "hello");
        Digest digest = await _store.ImportAsync(path, CancellationToken.None);

        Assert.Equal(Digest.Of("hello"u8), digest);
        Assert.Equal(5, _store.SizeOf(digest));
        Assert.Equal("hello", Read(digest));
        string kept = Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories).Single();
        Assert.False(FileCalls.Stat(kept, follow: false)!.Value.IsWritable);
        Assert.Equal(SharesBlocks(kept, path), FileCalls.Stat(path, follow: false)!.Value.IsWritable);
        Assert.Equal(new ContentUsage(1, 5), _store.Usage);
    }

    [Fact]
    public async Task Concurrent_imports_of_the_same_content_store_it_once()
    {
        string[] paths = [.. Enumerable.Range(0, 40).Select(i => _folder.Write($"f{i}", "same"))];
        Digest[] digests = await Task.WhenAll(
            paths.Select(path => Task.Run(async () => await _store.ImportAsync(path, CancellationToken.None))));

        Assert.Single(digests.Distinct());
        Assert.Equal(new ContentUsage(1, 4), _store.Usage);
    }

    [Fact]
    public async Task A_restarted_store_finds_its_content()
    {
        await _store.ImportAsync(_folder.Write("a", "hello"), CancellationToken.None);
        DiskContentStore again = Open(_folders.Root);

        Assert.Equal(new ContentUsage(1, 5), again.Usage);
        Assert.Equal(5, again.SizeOf(Digest.Of("hello"u8)));
    }

    [Fact]
    public async Task Content_edited_through_its_published_name_is_never_served()
    {
        Digest digest = await _store.ImportAsync(_folder.Write("a", "hello"), CancellationToken.None);
        string published = _folder.Below("root", "seen");
        await _store.PublishAsync(digest, published, executable: false, null, CancellationToken.None);
        Assert.Equal("hello", await File.ReadAllTextAsync(published));

        EditInPlace(published, "jello");
        if (SharesBlocks(Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories).Single(), published))
        {
            Assert.Equal("hello", Read(digest));
            return;
        }

        Assert.Null(_store.SizeOf(digest));
        Assert.Null(_store.TryOpen(digest));
        Assert.Single(Directory.GetFiles(_folders.Quarantine));
        Assert.Equal(new ContentUsage(0, 0), _store.Usage);

        // It can be imported again from another source.
        await _store.ImportAsync(_folder.Write("b", "hello"), CancellationToken.None);
        Assert.Equal("hello", Read(digest));
    }

    [Fact]
    public async Task Content_truncated_by_a_power_cut_is_never_served()
    {
        Digest digest = await _store.ImportAsync(_folder.Write("a", "hello"), CancellationToken.None);
        string kept = Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories).Single();
        DateTime written = File.GetLastWriteTimeUtc(kept);
        FileCalls.SetMode(kept, 0x1a4);
        using (FileStream file = new(kept, FileMode.Open, FileAccess.Write))
        {
            file.SetLength(3);
        }

        File.SetLastWriteTimeUtc(kept, written);

        Assert.Null(_store.TryOpen(digest));
        Assert.Single(Directory.GetFiles(_folders.Quarantine));
    }

    [Theory]
    [InlineData("hello", true, true)]
    [InlineData("jello", true, false)]
    [InlineData("jello", false, false)]
    public async Task A_small_output_is_verified_without_changing_its_time(string text, bool restarts, bool isServed)
    {
        Digest digest = await _store.ImportAsync(_folder.Write("root/.swarm/runs/c/0.1/a", "hello"), default);
        string kept = _store.PathOf(digest, executable: false)!;
        EditInPlace(kept, text);
        DateTime written = File.GetLastWriteTimeUtc(kept);

        string? found = (restarts ? Open(_folders.Root) : _store).PathOf(digest, executable: false);

        Assert.Equal(isServed, found is not null);
        Assert.Equal(written, File.GetLastWriteTimeUtc(found ?? Directory.GetFiles(_folders.Quarantine).Single()));
    }

    [Fact]
    public void The_size_of_an_owners_copies_follows_each_change()
    {
        CopySet first = new(CampaignId.New(), Digest.Of("a"u8), 2, 10, "ana", null);
        CopySet second = first with { List = Digest.Of("b"u8), Bytes = 200 };
        long After(CopySet added)
        {
            _store.Copies.Add(added);
            return _store.Copies.BytesOf("ana");
        }

        CopySet[] sets = [first, second, first with { List = default, Owner = "bo" }, first with { Bytes = 3 }];
        Assert.Equal([10, 210, 210, 203], Array.ConvertAll(sets, After));
        _store.Copies.Remove([second]);

        // Adding up the sets again would allocate more than looking up the total does.
        Assert.Equal(AllocatedByTotal(), AllocatedByTotal());
        Assert.Equal(3, _store.Copies.BytesOf("ana"));

        long AllocatedByTotal()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            _store.Copies.BytesOf("ana");
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public async Task Staging_a_small_input_does_not_undo_the_chmod_of_another_reader()
    {
        Digest digest = await _store.ImportAsync(_folder.Write("a", "hello"), default);
        string[] inputs = [_folder.Below("first"), _folder.Below("second")];
        await _store.ShareIntoAsync(digest, inputs[0], executable: false, default);
        FileCalls.SetMode(inputs[0], FileStat.Runnable);

        await _store.ShareIntoAsync(digest, inputs[1], executable: false, default);

        Assert.Equal([true, false], inputs.Select(path => FileCalls.Stat(path, follow: false)!.Value.IsExecutable));
    }

    [Fact]
    public async Task A_file_whose_status_never_matches_what_was_hashed_is_refused()
    {
        // Its size is 0 whatever it holds, as if it were truncated after each pass.
        SwarmException error =
            await Assert.ThrowsAsync<SwarmException>(async () => await _store.ImportAsync("/proc/version", default));

        Assert.Equal(ErrorCode.OutputRejected, error.Code);
        Assert.Equal(new ContentUsage(0, 0), _store.Usage);
    }

    [Fact]
    public async Task A_touched_file_is_hashed_again_and_stays()
    {
        Digest digest = await _store.ImportAsync(_folder.Write("a", "hello"), CancellationToken.None);
        string kept = Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories).Single();
        File.SetLastWriteTimeUtc(kept, new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc));

        Assert.Equal(5, _store.SizeOf(digest));
        Assert.Empty(Directory.GetFiles(_folders.Quarantine));
    }

    [Fact]
    public async Task A_program_that_writes_to_its_input_does_not_change_the_store()
    {
        Digest digest = await _store.ImportAsync(_folder.Write("a", "hello"), CancellationToken.None);
        string input = _folder.Below("input");
        await _store.LinkIntoAsync(digest, input, executable: false, CancellationToken.None);

        // Root can write regardless of the mode; any other user is refused.
        using Process writer = Process.Start("sh", ["-c", $"echo spoiled > {input}"]);
        await writer.WaitForExitAsync();

        Assert.Equal("hello", Read(digest));
    }

    [Fact]
    public async Task Executable_content_is_executable_only_where_it_is_asked_for()
    {
        Digest digest = await _store.ImportAsync(
            _folder.Write("run.sh", "#!/bin/sh\necho ran\n", executable: true), CancellationToken.None);
        await _store.LinkIntoAsync(digest, _folder.Below("x"), executable: true, CancellationToken.None);
        await _store.LinkIntoAsync(digest, _folder.Below("plain"), executable: false, CancellationToken.None);

        Assert.True(FileCalls.Stat(_folder.Below("x"), follow: false)!.Value.IsExecutable);
        Assert.False(FileCalls.Stat(_folder.Below("plain"), follow: false)!.Value.IsExecutable);
    }

    [Fact]
    public async Task The_executable_copy_of_a_blob_is_verified_too()
    {
        Digest digest = await _store.ImportAsync(
            _folder.Write("run.sh", "#!/bin/sh\necho ran\n", executable: true), CancellationToken.None);
        string kept = Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories).Single();
        await _store.LinkIntoAsync(digest, _folder.Below("plain"), executable: false, CancellationToken.None);
        EditInPlace(kept, "#!/bin/sh\necho bad\n");

        await _store.LinkIntoAsync(digest, _folder.Below("x"), executable: true, CancellationToken.None);

        Assert.Equal("#!/bin/sh\necho ran\n", await File.ReadAllTextAsync(_folder.Below("x")));
        Assert.Equal(digest, Assert.Single(_store.Quarantined).Digest);
    }

    [Fact]
    public async Task An_interrupted_transfer_resumes_at_its_offset()
    {
        byte[] content = RandomBytes(1_000_000);
        Digest digest = Digest.Of(content);
        List<long> offsets = [];
        ValueTask<Stream> Open(long offset, int length)
        {
            offsets.Add(offset);
            return ValueTask.FromResult<Stream>(new MemoryStream(content, (int)offset, length - (int)offset));
        }

        SwarmException broken = await Assert.ThrowsAsync<SwarmException>(async () => await _store.ReceiveAsync(
            digest, content.Length, (offset, _) => Open(offset, 600_000), CancellationToken.None));
        await _store.ReceiveAsync(
            digest, content.Length, (offset, _) => Open(offset, content.Length), CancellationToken.None);

        Assert.Equal(ErrorCode.TransferFailed, broken.Code);
        Assert.Equal([0, 600_000], offsets);
        Assert.Equal(content.Length, _store.SizeOf(digest));
        Assert.Empty(Directory.GetFiles(_folders.Partial));
    }

    [Fact]
    public async Task Wrong_bytes_are_discarded_and_both_digests_are_named()
    {
        Digest wanted = Digest.Of("right"u8);
        SwarmException wrong = await Assert.ThrowsAsync<SwarmException>(async () => await _store.ReceiveAsync(
            wanted, (_, _) => ValueTask.FromResult<Stream>(new MemoryStream([.. "wrong"u8])), CancellationToken.None));

        Assert.Equal(ErrorCode.ChecksumMismatch, wrong.Code);
        Assert.Contains(wanted.ToString(), wrong.Message, StringComparison.Ordinal);
        Assert.Contains(Digest.Of("wrong"u8).ToString(), wrong.Message, StringComparison.Ordinal);
        Assert.Null(_store.SizeOf(wanted));
        Assert.Empty(Directory.GetFiles(_folders.Partial));
    }

    [Fact]
    public async Task A_sender_that_never_ends_is_stopped_at_the_promised_length()
    {
        Digest wanted = Digest.Of("right"u8);
        SwarmException wrong = await Assert.ThrowsAsync<SwarmException>(async () => await _store.ReceiveAsync(
            wanted, 5, (_, _) => ValueTask.FromResult<Stream>(File.OpenRead("/dev/zero")), CancellationToken.None));

        Assert.Equal(ErrorCode.ChecksumMismatch, wrong.Code);
    }

    [Fact]
    public async Task A_stalled_sender_times_out()
    {
        DiskContentStore impatient = new(
            new FabricOptions { Root = _folder.Below("other"), StallTimeout = TimeSpan.FromMilliseconds(50) },
            new TestNeeds(),
            TimeProvider.System,
            NullLogger.Instance);
        Pipe silent = new();
        SwarmException stalled = await Assert.ThrowsAsync<SwarmException>(async () => await impatient.ReceiveAsync(
            Digest.Of("right"u8), (_, _) => ValueTask.FromResult(silent.Reader.AsStream()), CancellationToken.None));

        Assert.Equal(ErrorCode.TransferFailed, stalled.Code);
    }

    [Fact]
    public async Task A_late_open_is_canceled_and_its_stream_is_closed()
    {
        DiskContentStore impatient = new(
            new FabricOptions { Root = _folder.Below("other"), StallTimeout = TimeSpan.FromMilliseconds(50) },
            new TestNeeds(),
            TimeProvider.System,
            NullLogger.Instance);
        MemoryStream late = new([1]);
        async ValueTask<Stream> OpenLate(CancellationToken cancellationToken)
        {
            TaskCompletionSource canceled = new();
            await using CancellationTokenRegistration registration = cancellationToken.Register(canceled.SetResult);
            await canceled.Task;
            return late;
        }

        SwarmException stalled = await Assert.ThrowsAsync<SwarmException>(() => impatient.ReceiveAsync(
            Digest.Of("right"u8), (_, token) => OpenLate(token), CancellationToken.None).AsTask());

        Assert.Equal(ErrorCode.TransferFailed, stalled.Code);
        Assert.False(late.CanRead);
    }

    [Fact]
    public async Task A_long_transfer_does_not_block_other_imports()
    {
        byte[] slow = RandomBytes(1000);
        TaskCompletionSource<Stream> opened = new();
        ValueTask first = _store.ReceiveAsync(
            Digest.Of(slow), slow.Length, (_, _) => new ValueTask<Stream>(opened.Task), CancellationToken.None);

        for (int i = 0; i < 500; i++)
        {
            await _store.ImportAsync(BitConverter.GetBytes(i), CancellationToken.None).AsTask().WaitAsync(s_timeout);
        }

        Assert.Equal(500, _store.Usage.Files);
        opened.SetResult(new MemoryStream(slow));
        await first;
    }

    [Theory]
    [InlineData("root/theirs", "root/theirs")]
    [InlineData("theirs", "root/.swarm/runs/c/0.1/output")]
    public async Task Importing_a_file_that_the_store_does_not_own_leaves_it_unchanged(string name, string imported)
    {
        string theirs = _folder.Write(name, "hello");
        string output = _folder.Below(imported);
        Directory.CreateDirectory(Path.GetDirectoryName(output)!);
        Assert.Equal(name != imported, FileCalls.TryLink(theirs, output));
        await _store.ImportAsync(output, CancellationToken.None);

        Assert.True(FileCalls.Stat(theirs, follow: false)!.Value.IsWritable);
        await File.WriteAllTextAsync(theirs, "other");
        Assert.Equal("hello", Read(Digest.Of("hello"u8)));
    }

    [Fact]
    public async Task Temporary_files_of_a_killed_process_are_removed()
    {
        Digest digest = await _store.ImportAsync(_folder.Write("a", "hello"), CancellationToken.None);
        string kept = Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories).Single();
        await File.WriteAllTextAsync($"{kept}.{Guid.NewGuid():N}", "half");

        Assert.Equal(new ContentUsage(1, 5), Open(_folders.Root).Usage);
        Assert.Equal([kept], Directory.GetFiles(_folders.Content, "*", SearchOption.AllDirectories));
        Assert.Equal("hello", Read(digest));
    }

    [Fact]
    public async Task The_same_content_received_twice_at_once_is_received_once()
    {
        byte[] content = RandomBytes(300_000);
        int opened = 0;
        Task Receive() => _store.ReceiveAsync(
            Digest.Of(content),
            content.Length,
            (offset, _) =>
            {
                Interlocked.Increment(ref opened);
                return ValueTask.FromResult<Stream>(new MemoryStream(content, (int)offset,
                    content.Length - (int)offset));
            },
            CancellationToken.None).AsTask();

        await Task.WhenAll(Receive(), Receive(), Receive());

        Assert.Equal(1, opened);
    }

    [Fact]
    public async Task Content_imported_during_its_transfer_leaves_no_partial_file()
    {
        byte[] content = RandomBytes(1000);
        string file = _folder.Below("same");
        await File.WriteAllBytesAsync(file, content);

        await _store.ReceiveAsync(
            Digest.Of(content),
            async (_, token) =>
            {
                await _store.ImportAsync(file, token);
                return new MemoryStream(content);
            },
            CancellationToken.None);

        Assert.Empty(Directory.GetFiles(_folders.Partial));
    }

    [Fact]
    public async Task A_full_disk_is_reported_with_its_path()
    {
        using TinyDisk disk = TinyDisk.Mount(_folder.Below("tiny"), megabytes: 1);
        DiskContentStore store = Open(disk.Path);
        byte[] content = RandomBytes(2_000_000);
        string file = _folder.Below("big");
        await File.WriteAllBytesAsync(file, content);

        SwarmException received = await Assert.ThrowsAsync<SwarmException>(async () => await store.ReceiveAsync(
            Digest.Of(content), (_, _) =>
                ValueTask.FromResult<Stream>(new MemoryStream(content)), CancellationToken.None));
        SwarmException imported = await Assert.ThrowsAsync<SwarmException>(
            async () => await store.ImportAsync(file, CancellationToken.None));

        Assert.All([received, imported], full =>
        {
            Assert.Equal(ErrorCode.DiskFull, full.Code);
            Assert.Contains("errno 28", full.Message, StringComparison.Ordinal);
            Assert.Contains(disk.Path, full.Message, StringComparison.Ordinal);
        });
        Assert.Equal(new ContentUsage(0, 0), store.Usage);

        // A child of another test holds copies of this process's descriptors until its exec, and with them the blocks.
        await Until.HoldsAsync(
            () => new DriveInfo(disk.Path).AvailableFreeSpace > 0, TimeSpan.FromSeconds(30), "the blocks are free");
        Digest small = await store.ImportAsync(_folder.Write("small", "fits"), CancellationToken.None);
        Assert.Equal(4, store.SizeOf(small));
    }

    private static DiskContentStore Open(string root) =>
        new(new FabricOptions { Root = root }, new TestNeeds(), TimeProvider.System, NullLogger.Instance);

    private static byte[] RandomBytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(7).NextBytes(bytes);
        return bytes;
    }

    // On btrfs and xfs the two are reflinks; elsewhere they are hard links.
    private static bool SharesBlocks(string kept, string other) =>
        FileCalls.Stat(kept, follow: false)!.Value.Inode != FileCalls.Stat(other, follow: false)!.Value.Inode;

    private static void EditInPlace(string path, string text)
    {
        FileCalls.SetMode(path, 0x1a4);
        using FileStream file = new(path, FileMode.Open, FileAccess.Write);
        file.Write(System.Text.Encoding.UTF8.GetBytes(text));
    }

    private string Read(Digest digest)
    {
        using StreamReader reader = new(_store.TryOpen(digest)!);
        return reader.ReadToEnd();
    }
}
