using System.Text;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>A fetched folder stays a folder, with its empty folders and the order of its files.</summary>
public sealed class DownloadTests : IAsyncLifetime
{
    private FakeControl _agent = null!;

    private string Target => Path.Combine(_agent.Folder.FullName, "out");

    public async Task InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async Task DisposeAsync() => await _agent.DisposeAsync();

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

    private void Keep(string path, int order = 0)
    {
        byte[] content = Encoding.UTF8.GetBytes(path);
        _agent.Blobs[Digest.Of(content)] = content;
        _agent.Located.Files.Add(
            ModelCodec.Encode(new OutputFile(path, content.Length, Digest.Of(content), false) { WriteOrder = order }));
    }
}
