using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The bounded digest cache of user files that peers may fetch.</summary>
public sealed class FileDigestCacheTests : IDisposable
{
    private const int MaxFiles = 10;

    private readonly TempFolder _folder = new();
    private readonly FileDigestCache _files = new(MaxFiles);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task All_files_of_a_folder_can_be_opened_whatever_was_cached_before()
    {
        await _files.DescribeAsync(Folder("first", 6), CancellationToken.None);

        IReadOnlyList<OutputFile> second = await _files.DescribeAsync(Folder("second", 8), CancellationToken.None);

        Assert.All(second, file =>
        {
            using FileStream? content = _files.TryOpen(file.Digest);
            Assert.Equal(file.SizeBytes, content?.Length);
        });
    }

    [Fact]
    public async Task A_folder_with_more_files_than_the_cache_holds_is_refused()
    {
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => _files.DescribeAsync(Folder("large", MaxFiles + 1), CancellationToken.None).AsTask());

        Assert.Equal(ErrorCode.BadReference, refused.Code);
        Assert.Contains("11 files", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_is_still_served_when_an_equal_one_was_edited()
    {
        string first = _folder.Write("run1/config", "same");
        string second = _folder.Write("run2/config", "same");
        await _files.DescribeAsync(first, CancellationToken.None);
        await _files.DescribeAsync(second, CancellationToken.None);
        await File.WriteAllTextAsync(second, "edited");

        (Digest digest, _) = await _files.DescribeAsync(first, CancellationToken.None);

        using FileStream? content = _files.TryOpen(digest);
        Assert.Equal(first, content?.Name);
    }

    private FoundFile[] Folder(string name, int count)
    {
        for (int i = 0; i < count; i++)
        {
            _folder.Write($"{name}/{i}", $"{name} {i}");
        }

        return [.. LocalFiles.Walk(_folder.Below(name))];
    }
}
