using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

public sealed class LeftoverStoreTests : IDisposable
{
    private const int MebiByte = 1 << 20;

    private static readonly Attempt s_first = new(1);

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swarm-ut-");
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void Leftovers_are_private_and_go_after_seven_days_also_across_a_restart()
    {
        Keep(Open(), 0, 1);
        LeftoverStore store = Open();
        Assert.Equal(
            FileStat.PrivateFolder, FileCalls.Stat($"{_root.FullName}/.swarm/leftovers", follow: false)?.Permissions);

        _time.Advance(TimeSpan.FromDays(6));
        Keep(store, 1, 1);
        store.Sweep();
        Assert.Equal([0, 1], KeptIn(store));

        _time.Advance(TimeSpan.FromDays(2));
        store.Sweep();
        Assert.Equal([1], KeptIn(store));
    }

    [Fact]
    public void The_oldest_make_room_and_the_newest_stay_until_the_disk_is_full()
    {
        LeftoverStore store = Open();
        Array.ForEach([0, 1, 1, 2], index => Keep(store, index, MebiByte));
        Assert.Equal([1, 2], KeptIn(store));

        Keep(store, 3, 4 * MebiByte);
        store.Sweep();
        Assert.Equal([3], KeptIn(store));

        store.Clear();
        Assert.Empty(Directory.GetFileSystemEntries($"{_root.FullName}/.swarm/leftovers"));
    }

    [Fact]
    public void What_cannot_be_made_again_never_makes_room_also_after_a_restart()
    {
        Keep(Open(), 0, 4 * MebiByte, isIrreplaceable: true);
        LeftoverStore store = Open();
        Array.ForEach([1, 2], index => Keep(store, index, MebiByte));
        Assert.Equal([0, 2], KeptIn(store));

        store.Clear();
        Assert.Equal([0], KeptIn(store));

        _time.Advance(TimeSpan.FromDays(8));
        store.Sweep();
        Assert.Empty(Directory.GetFileSystemEntries($"{_root.FullName}/.swarm/leftovers"));
    }

    private static ActivityId IdOf(int index) => new(CampaignId.Parse("c"), index);

    private static IEnumerable<int> KeptIn(LeftoverStore store) =>
        Enumerable.Range(0, 4).Where(index => store.FilesOf(IdOf(index), s_first).Any());

    private LeftoverStore Open() => new(new AgentFolders(_root.FullName), _time) { MaxBytes = 3 * MebiByte };

    private void Keep(LeftoverStore store, int index, int sizeBytes, bool isIrreplaceable = false)
    {
        string path = Path.Combine(_root.FullName, "made");
        File.WriteAllBytes(path, new byte[sizeBytes]);
        store.Keep(IdOf(index), s_first, [(path, "folder/made")], isIrreplaceable: isIrreplaceable);
        File.Delete(path);
    }
}
