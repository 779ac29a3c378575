using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Ownership;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

public sealed class FileOwnersTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-owners-").FullName;
    private string _root;
    private FileOwners _owners;

    public FileOwnersTests()
    {
        _root = Directory.CreateDirectory(Path.Combine(_folder, "root")).FullName;
        _owners = new(new AgentFolders(_root));
    }

    private string[] Journals => Directory.GetFiles(new AgentFolders(_root).Owners);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_file_keeps_its_owner_when_the_root_is_restored_elsewhere()
    {
        Publish("x", "one", "ann");
        File.Delete(PathOf("x"));
        Directory.Move(_root, _root = Path.Combine(_folder, "restored"));
        Write("x", "one");
        Restart();

        Assert.Equal("ann", OwnerOf("x"));
    }

    [Fact]
    public void A_file_that_is_replaced_by_hand_has_no_owner_even_at_the_same_size()
    {
        Publish("x", "one", "ann");
        Write("x", "two");

        Assert.Null(OwnerOf("x"));
    }

    [Fact]
    public void A_withdrawn_publication_gives_the_file_back_to_its_earlier_owner()
    {
        Publish("x", "one", "ann");
        File.Move(PathOf("x"), PathOf("backup"));
        Publish("x", "two", "bob");
        Assert.Equal("bob", OwnerOf("x"));

        File.Move(PathOf("backup"), PathOf("x"), overwrite: true);

        Assert.Equal("ann", OwnerOf("x"));
    }

    [Fact]
    public void A_line_that_a_crash_cut_short_costs_no_other_record()
    {
        Publish("x", "one", "ann");
        string journal = Assert.Single(Journals);
        File.AppendAllText(journal, File.ReadAllText(journal).Replace("ann", "bob")[..^4]);
        Publish("y", "two", "bob");
        Restart();

        Assert.Equal(("ann", "bob"), (OwnerOf("x"), OwnerOf("y")));
    }

    [Fact]
    public void A_file_that_is_replaced_again_and_again_does_not_fill_the_journal()
    {
        Publish("kept", "once", "ann");
        for (int i = 0; i < 3000; i++)
        {
            Publish("total", $"{i}", "root");
        }

        Restart();
        Assert.Equal(("ann", "root"), (OwnerOf("kept"), OwnerOf("total")));
        Assert.InRange(new FileInfo(Assert.Single(Journals)).Length, 1, 128 << 10);
    }

    private void Restart() => _owners = new(new AgentFolders(_root));

    private string PathOf(string name) => Path.Combine(_root, name);

    // Two writes within one tick of the file system's clock would get the same time.
    private FileStat Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        File.SetLastWriteTimeUtc(PathOf(name), DateTime.UnixEpoch.AddSeconds(Random.Shared.Next()));
        return FileCalls.Stat(PathOf(name), follow: false)!.Value;
    }

    private void Publish(string name, string text, string user)
    {
        FileOwner owner = new(user, user == "root", CampaignId.Parse("c"));
        _owners.Add([(PathOf(name), OwnedFile.Of(owner, Digest.Of(Encoding.UTF8.GetBytes(text)), Write(name, text)))]);
    }

    private string? OwnerOf(string name) =>
        _owners.Find(PathOf(name), FileCalls.Stat(PathOf(name), follow: false)!.Value)?.Name;
}
