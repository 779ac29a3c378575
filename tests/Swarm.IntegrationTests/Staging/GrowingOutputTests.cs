using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>An output that is hashed while it grows gets the digest and the copy of its final content.</summary>
public sealed class GrowingOutputTests : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    private readonly TestNet _net = TestNet.Create();
    private readonly Random _random = new(1);
    private readonly TestSite _site;
    private readonly Workspace _workspace;
    private readonly GrowingOutputs _growing;

    public GrowingOutputTests()
    {
        _net.SharesLargeInputs = true;
        _site = _net.Add("alpha");
        ActivitySpec spec = Sh("make", "true", "d") with { OutputPatterns = [new OutputPattern("*.bam")] };
        _workspace = new Workspace(_site.Folders, Orders.Single(spec));
        _workspace.Create();
        Directory.CreateDirectory(_workspace.PathOf("d"));
        File.WriteAllText(_workspace.PathOf("empty.bam"), "");
        _growing = new GrowingOutputs(_workspace, _site.Store, path => path == "d/f");
    }

    private long HashedBytes => _growing.HashedPrefixes.Values.Sum(prefix => prefix.SizeBytes);

    private string[] Copies =>
        Directory.Exists(_site.Folders.Scratch) ? Directory.GetFiles(_site.Folders.Scratch, "input-*") : [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData(null, 18 * MiB)]
    [InlineData(null, (19 * MiB) + 5)]
    [InlineData(null, (18 * MiB) - 1)]
    [InlineData(null, 16 * MiB)]
    [InlineData(null, 0)]
    [InlineData(0, 18 * MiB)]
    [InlineData((16 * MiB) - 1, 18 * MiB)]
    [InlineData((18 * MiB) - 1, 20 * MiB)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task The_digest_is_right_whatever_the_program_does_afterwards(int? rewritten, int length)
    {
        await GrowAsync("d/f", 9 * MiB, 9 * MiB);
        Assert.Equal(18 * MiB, HashedBytes);
        byte[] content = File.ReadAllBytes(_workspace.PathOf("d/f"));
        Array.Resize(ref content, length);
        if (rewritten is { } offset)
        {
            content[offset] ^= 1;
        }

        File.WriteAllBytes(_workspace.PathOf("d/f"), content);

        StoredOutputs made = await _site.Staging.Collector.CollectAsync(
            new InputLayout(_workspace, []), 0, _growing, _site.Fabric.BeginPinScope(), step => step(), _ => { },
            default);

        Assert.Equal((Digest.Of(content), (long)length), (made.Files[0].Digest, made.Files[0].SizeBytes));
        Assert.Empty(_growing.HashedPrefixes);

        // A copy that has no confirmed part is left to the first reader.
        bool isCopied = length >= 16 * MiB && (rewritten is null or >= 16 * MiB);
        Assert.Equal(isCopied ? [Digest.Of(content)] : [], Copies.Select(copy => Digest.Of(File.ReadAllBytes(copy))));
        if (isCopied)
        {
            string early = Copies[0], blob = _site.Store.Require(made.Files[0].Digest, executable: false).Path;
            SharedCopies.Copy read = await _site.Store.Shared.OfBlobAsync(
                blob, made.Files[0].Digest, ContentModes.Like(blob, executable: false), default);
            Assert.Equal(early, read.Path);
        }
    }

    [Fact]
    public async Task The_copy_keeps_the_holes_of_its_hashed_part_and_of_the_rest()
    {
        byte[] content = new byte[(24 * MiB) + 3];
        await using (FileStream file = new(_workspace.PathOf("d/f"), FileMode.Create, FileAccess.Write, 0, 0))
        {
            foreach (int offset in (int[])[4 * MiB, (9 * MiB) + 7, (20 * MiB) - 1])
            {
                await _growing.AdvanceAsync(default);
                file.Position = offset;
                file.WriteByte(content[offset] = 1);
            }

            file.SetLength(content.Length);
        }

        Assert.Equal(9 * MiB, HashedBytes);
        await _site.Staging.Collector.CollectAsync(
            new InputLayout(_workspace, []), 0, _growing, _site.Fabric.BeginPinScope(), step => step(), _ => { },
            default);

        Assert.Equal(Digest.Of(content), Digest.Of(File.ReadAllBytes(Assert.Single(Copies))));
        Assert.InRange(DiskUse.BytesOf(Copies[0]), 0, MiB / 2);
    }

    [Theory]
    [InlineData("d/f", 1)]
    [InlineData("a.bam", 0)]
    public async Task Only_a_file_with_a_next_reader_is_copied_and_the_copy_goes_with_it(string name, int copies)
    {
        await GrowAsync(name, 4 * MiB, MiB);
        Assert.Equal(copies, Copies.Length);

        File.Delete(_workspace.PathOf(name));
        await _growing.AdvanceAsync(default);

        Assert.Empty(Copies);
    }

    [Fact]
    public async Task The_copy_is_given_up_when_the_outputs_need_its_room()
    {
        await GrowAsync("d/f", 4 * MiB, MiB);
        Assert.Single(Copies);
        using (FileStream sparse = File.Create(_workspace.PathOf("a.bam")))
        {
            sparse.SetLength(DiskFailure.FreeBytes(_workspace.Root));
        }

        await _growing.AdvanceAsync(default);

        Assert.Empty(Copies);
        Assert.Equal(5 * MiB, HashedBytes);
    }

    [Theory]
    [InlineData("a.bam", MiB + 1, 5 * MiB)]
    [InlineData("a.bam", 0, 0)]
    [InlineData("scratch", MiB, 0)]
    public async Task Only_whole_chunks_of_outputs_that_grow_are_hashed(string name, int growth, long hashed)
    {
        await GrowAsync(name, 4 * MiB, growth);

        Assert.Equal(hashed, HashedBytes);
    }

    [Fact]
    public async Task A_prefix_matches_its_own_chunks_and_is_dropped_with_its_file()
    {
        await GrowAsync("a.bam", 4 * MiB, MiB);
        byte[] second = File.ReadAllBytes(_workspace.PathOf("a.bam"))[MiB..(2 * MiB)];
        PrefixHash prefix = _growing.HashedPrefixes.Values.Single();
        Assert.Equal((false, true), (prefix.Matches(0, second), prefix.Matches(MiB, second)));

        File.Delete(_workspace.PathOf("a.bam"));
        await _growing.AdvanceAsync(default);

        Assert.Empty(_growing.HashedPrefixes);
    }

    [Fact]
    public void A_link_in_place_of_the_file_is_not_opened()
    {
        string link = Path.Combine(FileCalls.RealPath(_workspace.WorkingDir)!, "a.bam");
        File.CreateSymbolicLink(link, _site.WriteOutside("secret", "text"));

        Assert.Contains("was replaced", Assert.Throws<IOException>(() => LiveFile.Open(link)).Message);
    }

    // The file is locked meanwhile, as HDF5 locks its own.
    private async Task GrowAsync(string name, params int[] steps)
    {
        await using FileStream file = new(_workspace.PathOf(name), FileMode.Create, FileAccess.Write, FileShare.None);
        foreach (byte[] more in steps.Select(step => new byte[step]))
        {
            _random.NextBytes(more);
            await file.WriteAsync(more);
            await _growing.AdvanceAsync(default);
        }
    }
}
