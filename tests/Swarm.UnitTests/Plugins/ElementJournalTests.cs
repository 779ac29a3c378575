using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Map;
using Xunit;

namespace Swarm.UnitTests.Plugins;

/// <summary>A map's journal survives a crash of its writer.</summary>
public sealed class ElementJournalTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("1\t1\t0\t2")]
    [InlineData("1\t1")]
    [InlineData("")]
    public void Entries_after_a_partial_line_are_read_back(string half)
    {
        string file = Path.Combine(_folder.FullName, ElementJournal.FileName);
        File.WriteAllText(file, $"element\ttries\texit_code\tmicros\tmessage\n0\t1\t0\t25\t\n{half}");

        using (ElementJournal second = new(_folder.FullName, 4))
        {
            Assert.Equal([1, 2, 3], second.Open);
            second.Add(new ElementResult(2, 1, 0, 25, ""));
            second.Add(new ElementResult(1, 1, 0, 25, ""));
            second.Add(new ElementResult(1, 1, 0, 25, ""));
        }

        using ElementJournal third = new(_folder.FullName, 4);
        Assert.Equal([3], third.Open);
        Assert.Equal(half.Length > 0 ? 5 : 4, File.ReadAllLines(file).Length);
    }

    [Fact]
    public void Entries_are_flushed_at_once()
    {
        using ElementJournal journal = new(_folder.FullName, 2);
        journal.Add(new ElementResult(1, 1, 0, 25, ""));

        Assert.Equal("1\t1\t0\t25\t", File.ReadAllLines(journal.FilePath)[^1]);
    }

    [Fact]
    public void An_array_succeeds_even_if_its_journal_hits_a_full_disk()
    {
        PluginOutcome end;
        FillingFile file = new();
        using (ElementJournal journal = new(ElementJournal.FileName, file, 2))
        {
            file.IsFull = true;
            ElementTally tally = new(journal, 2, NoProgress.Instance);
            tally.Add(0, PluginOutcome.Done);
            tally.Add(1, PluginOutcome.Done);
            end = tally.Sum(new ActivitySpec { Name = "map", Plugin = "map" });
        }

        Assert.True(end.IsDone);
    }

    [Fact]
    public void A_symlink_in_place_of_the_journal_is_not_followed()
    {
        string file = Path.Combine(_folder.FullName, ElementJournal.FileName);
        string outside = Path.Combine(_folder.FullName, "outside");
        File.WriteAllText(outside, "precious");

        using (ElementJournal first = new(_folder.FullName, 2))
        {
            File.Delete(file);
            File.CreateSymbolicLink(file, outside);
            first.Add(new ElementResult(0, 1, 1, 25, "harm"));
        }

        using ElementJournal second = new(_folder.FullName, 2);
        second.Add(new ElementResult(0, 1, 1, 25, "harm"));

        Assert.Equal("precious", File.ReadAllText(outside));
        Assert.Equal(2, File.ReadAllLines(file).Length);
    }

    private sealed class FillingFile : MemoryStream
    {
        internal bool IsFull { get; set; }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            if (IsFull)
            {
                throw new IOException("No space left on device", 28);
            }

            base.Write(buffer);
        }
    }
}
