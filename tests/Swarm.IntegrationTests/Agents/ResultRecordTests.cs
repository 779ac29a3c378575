using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>The record of a results folder under damage and concurrent downloads.</summary>
public sealed class ResultRecordTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string RecordPath => _folder.Below(ResultRecord.FileName);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Damaged_lines_and_paths_that_leave_the_folder_are_ignored()
    {
        await Open().AddAsync([Saved("é \"1\""), Saved("../x"), Saved("/x"), Saved("y") with { Sha256 = "" }], default);
        string written = File.ReadAllText(RecordPath).ReplaceLineEndings("\r\n");
        File.WriteAllText(RecordPath, $"\uFEFF{written}\nnull\n{{}}\n[1]\n\0\0\n{written[..40]}");

        await Open().AddAsync([Saved("later")], default);

        Assert.Equal(["later", "é \"1\""], await PathsAsync());
        ResultRecord damaged = Open();
        await damaged.ReadAsync(default);
        Assert.Contains("was damaged", Assert.Single(damaged.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_download_waits_for_the_lock_and_keeps_the_lines_of_others()
    {
        ResultRecord first = Open();
        await first.AddAsync([Saved("a"), Saved("a"), Saved("gone")], default);
        Task adding;
        using (File.Open(RecordPath, FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            adding = Open().AddAsync([Saved("b")], default);
            Assert.False(adding.IsCompleted);
        }

        await adding;
        await first.CompactAsync(file => file.Path == "gone", default);

        Assert.Equal(["a", "b"], await PathsAsync());
        Assert.Equal(2, File.ReadAllLines(RecordPath).Length);
    }

    [Fact]
    public async Task A_link_in_its_place_is_reported_and_not_written()
    {
        File.CreateSymbolicLink(RecordPath, _folder.Write("notes", "mine"));
        ResultRecord record = Open();

        await record.AddAsync([Saved("a")], default);

        Assert.Contains("it is a link", Assert.Single(record.Warnings));
        Assert.Equal("mine", File.ReadAllText(RecordPath));
    }

    private static SavedResult Saved(string path) =>
        new(path, 0, $"{Digest.Of([])}", "name", "run", DateTimeOffset.UnixEpoch, "make", 1);

    private ResultRecord Open() => new(new ResultFolder(_folder.Path, "run"), TimeProvider.System);

    private async Task<string[]> PathsAsync()
    {
        ResultRecord record = Open();
        await record.ReadAsync(default);
        return [.. record.Files.Select(file => file.Path).Order(StringComparer.Ordinal)];
    }
}
