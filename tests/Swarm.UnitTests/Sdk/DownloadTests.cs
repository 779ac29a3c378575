using System.Text;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>A fetched folder stays a folder, with its empty folders and the order of its files.</summary>
public sealed class DownloadTests : IAsyncLifetime
{
    private FakeControl _agent = null!;

    private string Target => Path.Combine(_agent.Folder.FullName, "out");

    public async ValueTask InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Theory]
    [InlineData("c/tree", "/obs.ms/TABLE/f")]
    [InlineData("c/tree/obs.ms", "/obs.ms/TABLE/f")]
    [InlineData("a://raw/obs.ms", "/obs.ms/TABLE/f")]
    [InlineData("c/tree/obs.ms/TABLE/f", "")]
    [InlineData("c/tree/f", "")]
    public async Task One_file_is_saved_as_a_file_only_if_the_reference_names_it(string reference, string below)
    {
        Keep("obs.ms/TABLE/f");
        using SwarmClient client = _agent.Connect();

        Assert.Equal([Target + below], await client.Find(reference).SaveAsAsync(Target));
        Assert.True(File.Exists(Target + below));
    }

    [Fact]
    public async Task Empty_folders_are_saved_also_without_any_file()
    {
        _agent.Located.EmptyDirectories.Add("hits");
        using SwarmClient client = _agent.Connect();

        Assert.Empty(await client.Find("c/none").SaveAsAsync(Target));
        Assert.True(Directory.Exists($"{Target}/hits"));
    }

    [Fact]
    public async Task Saving_into_a_folder_keeps_the_name_of_a_single_file_however_long()
    {
        string name = new('n', 255);
        Keep(name);
        using SwarmClient client = _agent.Connect();

        Assert.Equal([$"{Target}/{name}"], await client.Find("c/one").SaveIntoAsync(Target));
    }

    [Fact]
    public async Task Files_get_their_times_in_the_order_of_writing()
    {
        Keep("a", 1);
        Keep("b", 0);
        Keep("c", 1);
        using SwarmClient client = _agent.Connect();

        DateTime[] times = [.. (await client.Find("c/all").SaveAsAsync(Target)).Select(File.GetLastWriteTimeUtc)];

        Assert.True(times[0] > times[1]);
        Assert.Equal(times[0], times[2]);
    }

    [Fact]
    public async Task A_batch_of_files_is_saved_with_its_contents_and_its_order()
    {
        string[] names = [.. Enumerable.Range(0, 100).Select(i => $"d/{i}")];
        Array.ForEach(names, name => Keep(name, Array.IndexOf(names, name) / 2));
        using SwarmClient client = _agent.Connect();

        IReadOnlyList<string> saved = await client.Find("c/all").SaveAsAsync(Target);

        Assert.Equal(names, saved.Select(File.ReadAllText));
        DateTime[] times = [.. saved.Select(File.GetLastWriteTimeUtc)];
        Assert.Equal(times.Distinct().Order().SelectMany(time => new[] { time, time }), times);
        Assert.Equal(100, Directory.GetFiles($"{Target}/d").Length);
    }

    [Fact]
    public async Task Small_files_take_one_call_for_each_batch()
    {
        _agent.HasBatches = true;
        string[] names = [.. Enumerable.Range(0, 600).Select(i => $"d/{i}")];
        Array.ForEach(names, name => Keep(name));
        using SwarmClient client = _agent.Connect();

        IReadOnlyList<string> saved = await client.Find("c/all").SaveAsAsync(Target);

        Assert.Equal(names, saved.Select(File.ReadAllText));
        Assert.Equal(["FetchBatch", "FetchBatch"], _agent.Calls.Where(call => call is "Fetch" or "FetchBatch"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_corrupt_file_in_a_batch_leaves_nothing_and_those_before_it_are_saved(bool hasBatches)
    {
        _agent.HasBatches = hasBatches;
        string[] names = [.. Enumerable.Range(100, 70).Select(i => $"{i}")];
        Array.ForEach(names, name => Keep(name));
        Keep("bad");
        _agent.Blobs[Digest.Of("bad"u8)] = [1, 2, 3];
        using SwarmClient client = _agent.Connect();

        SwarmException error = await Assert.ThrowsAsync<SwarmException>(() => client.Find("c/all").SaveAsAsync(Target));

        Assert.Equal(ErrorCode.ChecksumMismatch, error.Code);
        Assert.Equal(names, Directory.GetFiles(Target).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_partial_file_of_a_killed_download_is_removed_and_that_of_a_running_one_stays()
    {
        Keep("f");
        Directory.CreateDirectory(Target);
        string running = PartFiles.For($"{Target}/f", Environment.ProcessId);
        File.WriteAllText(running, "");
        File.WriteAllText(PartFiles.For($"{Target}/f", int.MaxValue), "");
        using SwarmClient client = _agent.Connect();

        await client.Find("c/all").SaveAsAsync(Target);

        Assert.Equal([running, $"{Target}/f"], Directory.GetFiles(Target).Order(StringComparer.Ordinal));
    }

    private void Keep(string path, int order = 0)
    {
        byte[] content = Encoding.UTF8.GetBytes(path);
        _agent.Blobs[Digest.Of(content)] = content;
        _agent.Located.Files.Add(
            ModelCodec.Encode(new OutputFile(path, content.Length, Digest.Of(content), false) { WriteOrder = order }));
    }
}
