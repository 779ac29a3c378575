using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>File systems with reflinks.</summary>
public sealed class ReflinkTests
{
    private const int SmallestMiB = 300;

    [RequiresTool("mkfs.xfs", "filefrag", AsRoot = true)]
    public async Task The_output_the_blob_and_the_published_file_are_reflinks()
    {
        await using LoopDisk disk = await LoopDisk.CreateAsync(SmallestMiB, kind: "xfs");
        DiskContentStore store = new(
            new FabricOptions { Root = disk.Path }, new TestNeeds(), TimeProvider.System, NullLogger.Instance);
        string made = Path.Combine(store.Folders.Runs, "x");
        Directory.CreateDirectory(store.Folders.Runs);
        await File.WriteAllBytesAsync(made, new byte[1 << 20]);
        Digest digest = await store.ImportAsync(made, CancellationToken.None);
        string published = Path.Combine(disk.Path, "shown");
        await store.PublishAsync(digest, published, executable: false, null, CancellationToken.None);
        string kept = Directory.GetFiles(store.Folders.Content, "*", SearchOption.AllDirectories).Single();

        Assert.All([made, kept, published], file =>
        {
            Assert.Equal(1u, FileCalls.Stat(file, follow: false)!.Value.Links);
            Assert.Contains("shared", ExtentsOf(file), StringComparison.Ordinal);
        });
    }

    private static string ExtentsOf(string path)
    {
        ProcessStartInfo start = new(RequiresToolAttribute.Find("filefrag")!, ["-v", path])
        {
            RedirectStandardOutput = true,
        };
        using Process tool = Process.Start(start)!;
        return tool.StandardOutput.ReadToEnd();
    }
}
