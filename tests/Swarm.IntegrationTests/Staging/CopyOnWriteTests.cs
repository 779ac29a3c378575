using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

public sealed class CopyOnWriteTests
{
    [Theory]
    [InlineData(1, FileMode.Append)]
    [InlineData(100_000, FileMode.Open)]
    [InlineData(100_000, FileMode.Truncate)]
    public async Task A_write_through_a_link_changes_neither_the_store_nor_the_published_file(int lines, FileMode mode)
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        OutputManifest made = await site.Succeed(Orders.Single(Orders.Sh("a", $"seq {lines} > x", "alpha://x")));
        (Digest digest, string published, string input) = (made.Files![0].Digest, $"{site.Root}/x", $"{site.Root}/in");
        Assert.True(FileCalls.TryLink(published, input));
        FileStat before = FileCalls.Stat(input, follow: false)!.Value;
        CopyOnWrite guard =
            new(site.Store, _ => new[] { published }.ToAsyncEnumerable(), TimeProvider.System, NullLogger.Instance);
        using FileLease first = await TakeOnEndedThreadAsync(input), second = await TakeOnEndedThreadAsync(input);
        Task guards =
            Task.WhenAll(new[] { first, second }.Select(one => guard.GuardAsync(one, before, digest, () => { })));

        FileCalls.SetMode(input, (ushort)(before.Permissions | FileStat.OwnerWrites));
        await using (FileStream writer = await Task.Run(() => File.Open(input, mode, FileAccess.Write)))
        {
            writer.WriteByte(0);
        }

        await guards.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.NotEqual(digest, Digest.Of(File.ReadAllBytes(input)));
        Assert.Equal(digest, Digest.Of(File.ReadAllBytes(published)));
        Assert.Equal(digest, Digest.Of(File.ReadAllBytes(site.Store.PathOf(digest, executable: false)!)));
        FileStat after = FileCalls.Stat(published, follow: false)!.Value;
        Assert.Equal(
            (before.Mode, before.WrittenNanos, before.Links - 1), (after.Mode, after.WrittenNanos, after.Links));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_writer_is_refused_while_the_copy_fails_or_is_late(bool isLate)
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        OutputManifest made = await site.Succeed(Orders.Single(Orders.Sh("a", "seq 100000 > x", "alpha://x")));
        (Digest digest, string path) = (made.Files![0].Digest, $"{site.Root}/x");
        FileStat before = FileCalls.Stat(path, follow: false)!.Value;
        Channel<string> published = Channel.CreateUnbounded<string>();
        Assert.True(isLate || published.Writer.TryComplete(new IOException("No space left on device")));
        CopyOnWrite guard =
            new(site.Store, _ => published.Reader.ReadAllAsync(), TimeProvider.System, NullLogger.Instance)
            {
                Limit = isLate ? TimeSpan.FromMilliseconds(1) : TimeSpan.FromHours(1),
            };
        using FileLease first = FileLease.TryTake(path)!, second = FileLease.TryTake(path)!;
        Task guards =
            Task.WhenAll(new[] { first, second }.Select(one => guard.GuardAsync(one, before, digest, () => { })));
        string[] unprivileged = FileSharing.IgnoresModes ? ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] : [];

        string script = $"for i in $(seq 40); do chmod 644 {path} || exit; echo > {path}; done";
        using Process writer = Process.Start(
            new ProcessStartInfo("env", ["LC_ALL=C", .. unprivileged, "sh", "-c", script])
            {
                RedirectStandardError = true,
            })!;
        Assert.Equal(41, (await writer.StandardError.ReadToEndAsync()).Split("Permission denied").Length);
        if (FileSharing.IgnoresModes && !isLate)
        {
            using Process root = Process.Start("env", ["SWARM_ATTEMPT=1", "sh", "-c", script]);
            await root.WaitForExitAsync();
            Assert.Equal(128 + Libc.SignalKill, root.ExitCode);
        }

        published.Writer.TryComplete();
        first.StopWaiting();
        second.StopWaiting();
        await guards.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(digest, Digest.Of(File.ReadAllBytes(path)));
        Assert.Equal(before.Mode, FileCalls.Stat(path, follow: false)!.Value.Mode);
    }

    private static async Task<FileLease> TakeOnEndedThreadAsync(string path)
    {
        (FileLease? lease, string? thread) = await Task.Factory.StartNew(
            () => (FileLease.TryTake(path), FileCalls.RealPath("/proc/thread-self")),
            default,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default);
        await Until.HoldsAsync(() => !Directory.Exists(thread), TimeSpan.FromMinutes(1), "the thread's end");
        return lease!;
    }
}
