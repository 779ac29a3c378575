using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>LRU eviction from a store with a budget, and the content that is exempt.</summary>
public sealed class ContentBudgetTests : IDisposable
{
    private const int SizeBytes = 1000;
    private const int MaxBytes = 10 * SizeBytes;

    private readonly TempFolder _folder = new();
    private readonly TestNeeds _needs = new();
    private readonly SteppedTime _time = new();
    private readonly DiskContentStore _store;

    public ContentBudgetTests() => _store = Open();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_least_recently_used_blob_is_evicted_first()
    {
        Digest[] kept = await Fill();
        Use(kept[0]);
        Digest more = await Import(10);

        Assert.NotNull(_store.SizeOf(more));
        Assert.NotNull(_store.SizeOf(kept[0]));
        Assert.Null(_store.SizeOf(kept[1]));
        Assert.InRange(_store.Usage.Bytes, SizeBytes, MaxBytes);
        Assert.Equal(_store.Usage.Bytes, SizeBytes * Held(kept, more));
    }

    [Fact]
    public async Task The_LRU_order_survives_a_restart()
    {
        Digest[] kept = await Fill();
        Use(kept[0]);
        DiskContentStore again = Open();
        await again.ImportAsync(Write(10), CancellationToken.None);

        Assert.NotNull(again.SizeOf(kept[0]));
        Assert.Null(again.SizeOf(kept[1]));
    }

    [Fact]
    public async Task One_eviction_pass_frees_space_for_several_imports()
    {
        await Fill();
        await Import(10);
        await Import(11);

        Assert.Equal(1, _needs.QueryCount);
    }

    [Fact]
    public async Task Pinned_blobs_are_kept_until_they_are_released()
    {
        Digest[] kept = await Fill();
        ContentPins.Scope use = _store.BeginPinScope();
        Array.ForEach(kept, use.Pin);

        SwarmException full = await Assert.ThrowsAsync<SwarmException>(() => Import(10));
        Assert.Equal(ErrorCode.DiskFull, full.Code);
        Assert.Contains("fabric.contentMaxBytes", full.Message, StringComparison.Ordinal);
        Assert.Equal(10, Held(kept));

        use.Dispose();
        _time.Advance(TimeSpan.FromSeconds(2));
        await Import(10);
        Assert.InRange(Held(kept), 1, 9);
    }

    [Fact]
    public async Task Outputs_that_the_log_needs_from_this_agent_are_kept()
    {
        Digest[] kept = await Fill();
        _needs.Needed = ContentNeeds.None with
        {
            Manifests = [OutputManifest.Of(kept[..5].Select(one => new OutputFile("f", SizeBytes, one, false)))],
            Uploads = kept[5..8].ToHashSet(),
        };

        await Import(10);

        Assert.Equal(8, Held(kept[..8]));
        Assert.Equal(0, Held(kept[8..]));
    }

    [Fact]
    public async Task The_files_of_a_stored_manifest_are_kept_with_it()
    {
        Digest[] kept = await Fill(9);
        OutputFile[] files =
            [.. Enumerable.Range(0, 30).Select(i => new OutputFile($"f{i:d2}", SizeBytes, kept[i % 4], false))];
        byte[] list = OutputManifest.Encode(files);
        Assert.InRange(list.Length, 1, 2 * SizeBytes);
        DiskContentStore larger = Open(MaxBytes + (2 * SizeBytes));
        await larger.ImportAsync(list, CancellationToken.None);
        _needs.Needed = ContentNeeds.None with { Manifests = [OutputManifest.Of(files)] };

        await larger.ImportAsync(Write(20), CancellationToken.None);
        await larger.ImportAsync(Write(21), CancellationToken.None);

        Assert.Equal(4, kept[..4].Count(one => larger.SizeOf(one) is not null));
        Assert.NotNull(larger.SizeOf(Digest.Of(list)));
    }

    [Fact]
    public async Task Nothing_is_evicted_while_the_needed_content_is_unknown()
    {
        Digest[] kept = await Fill();
        _needs.Needed = null;

        await Assert.ThrowsAsync<SwarmException>(() => Import(10));
        Assert.Equal(10, Held(kept));
    }

    [Fact]
    public async Task Outputs_awaiting_publication_are_kept()
    {
        Digest[] kept = await Fill();
        string run = Directory.CreateDirectory(Path.Combine(_store.Folders.Runs, "c1", "0.1")).FullName;
        PublishItem.Write(run, [.. kept.Select((one, i) => new PublishItem($"f{i}", "", one.ToString(), false))]);

        await Assert.ThrowsAsync<SwarmException>(() => Import(10));
        FolderRemoval.Remove(run);
        _time.Advance(TimeSpan.FromSeconds(2));
        await Import(10);
    }

    [Fact]
    public async Task An_upload_can_be_marked_while_another_attempt_marks_it()
    {
        Digest digest = await Import(0);
        _store.MarkUpload(digest);
        using FileStream other = new(
            $"{_store.Folders.Uploads}/{digest}", FileMode.Open, FileAccess.Write, FileShare.Write);
        _time.Advance(TimeSpan.FromHours(2));

        _store.MarkUpload(digest);

        Assert.InRange(new UploadMarks(_store.Folders, _time).Read()[digest].TotalHours, -1, 1);
    }

    [Fact]
    public async Task An_upload_is_kept_for_a_day_or_until_the_log_refers_to_it()
    {
        Digest[] kept = await Fill();
        Array.ForEach(kept, _store.MarkUpload);
        await Assert.ThrowsAsync<SwarmException>(() => Import(10));

        _needs.Needed = ContentNeeds.None with { Uploads = kept[..2].ToHashSet() };
        _time.Advance(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAsync<SwarmException>(() => Import(10));

        _needs.Needed = ContentNeeds.None;
        _time.Advance(TimeSpan.FromSeconds(2));
        await Import(10);
        Assert.Equal(0, Held(kept[..2]));
        Assert.Equal(8, Held(kept[2..]));

        _time.Advance(TimeSpan.FromDays(2));
        await Import(11);
        await Import(12);
        Assert.InRange(Held(kept[2..]), 1, 7);
    }

    [Fact]
    public async Task A_blob_larger_than_the_budget_is_refused_without_eviction()
    {
        Digest[] kept = await Fill(3);
        byte[] large = new byte[MaxBytes + 1];

        SwarmException full = await Assert.ThrowsAsync<SwarmException>(
            async () => await _store.ImportAsync(large, CancellationToken.None));

        Assert.Contains($"no room for {MaxBytes + 1} bytes", full.Message, StringComparison.Ordinal);
        Assert.Equal((0, 3), (_needs.QueryCount, Held(kept)));
    }

    [Fact]
    public async Task Space_reserved_for_a_transfer_counts_against_the_budget()
    {
        await Fill(6);
        byte[] first = [.. Enumerable.Repeat((byte)1, 3 * SizeBytes)];
        byte[] second = [.. Enumerable.Repeat((byte)2, 3 * SizeBytes)];
        _needs.Needed = null;
        TaskCompletionSource<Stream> slow = new();
        ValueTask filling = _store.ReceiveAsync(
            Digest.Of(first), first.Length, (_, _) => new ValueTask<Stream>(slow.Task), CancellationToken.None);

        await Assert.ThrowsAsync<SwarmException>(
            async () => await _store.ImportAsync(second, CancellationToken.None));
        slow.SetResult(new MemoryStream(first));
        await filling;
        Assert.Equal(9 * SizeBytes, _store.Usage.Bytes);
    }

    [Fact]
    public async Task A_failed_transfer_releases_its_reservation()
    {
        await Fill(9);
        _needs.Needed = null;
        await Assert.ThrowsAsync<SwarmException>(async () => await _store.ReceiveAsync(
            Digest.Of("x"u8), SizeBytes, (_, _) => new(new MemoryStream([1])), CancellationToken.None));

        await Import(9);
        Assert.Equal(MaxBytes, _store.Usage.Bytes);
    }

    [Fact]
    public async Task Concurrent_imports_stay_within_the_budget()
    {
        // A blob is pinned while it is imported. With four at a time, something can always be evicted.
        Digest[] all = new Digest[200];
        var fourAtATime = new ParallelOptions { MaxDegreeOfParallelism = 4 };
        await Parallel.ForAsync(0, all.Length, fourAtATime, async (i, _) => all[i] = await Import(i));

        Assert.InRange(_store.Usage.Bytes, 1, MaxBytes);
        Assert.Equal(Held(all) * SizeBytes, _store.Usage.Bytes);
        Assert.Equal(
            _store.Usage.Bytes,
            new DirectoryInfo(_store.Folders.Content).EnumerateFiles("*", SearchOption.AllDirectories)
                .Sum(file => file.Length));
    }

    [Fact]
    public async Task Without_a_budget_the_disk_size_is_the_limit()
    {
        using TinyDisk disk = TinyDisk.Mount(_folder.Below("tiny"), megabytes: 16);
        DiskContentStore store = new(new FabricOptions { Root = disk.Path }, _needs, _time, NullLogger.Instance);
        byte[] content = Agent.Platform.RandomBytes.New(1 << 20);
        Digest shown = await store.ImportAsync(content, CancellationToken.None);
        await store.PublishAsync(
            shown, Path.Combine(disk.Path, "shown"), executable: false, null, CancellationToken.None);

        for (byte i = 1; i <= 40; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(2));
            content[0] = i;
            Digest next = await store.ImportAsync(content, CancellationToken.None);
            Assert.Equal(content.Length, store.SizeOf(next));
        }

        Assert.InRange(store.Usage.Files, 8, 15);

        // Evicting a blob that has another hard link frees no space.
        Assert.NotNull(store.SizeOf(shown));
    }

    private DiskContentStore Open(long maxBytes = MaxBytes) => new(
        new FabricOptions { Root = _folder.Below("root"), ContentMaxBytes = maxBytes },
        _needs,
        _time,
        NullLogger.Instance);

    private async Task<Digest[]> Fill(int count = 10)
    {
        Digest[] kept = new Digest[count];
        for (int i = 0; i < count; i++)
        {
            kept[i] = await Import(i);
            Use(kept[i]);
        }

        return kept;
    }

    // One second apart, so that the order does not depend on the file system's timestamp resolution.
    private void Use(Digest digest)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.NotNull(_store.SizeOf(digest));
    }

    private async Task<Digest> Import(int number) =>
        await _store.ImportAsync(Write(number), CancellationToken.None);

    private string Write(int number) => _folder.Write($"f{number}", $"{number}".PadRight(SizeBytes));

    private int Held(params Digest[] digests) => digests.Count(digest => File.Exists(Path.Combine(
        _store.Folders.Content, digest.ToString()[..2], digest.ToString())));

    private int Held(Digest[] digests, Digest more) => Held([.. digests, more]);
}
