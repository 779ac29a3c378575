using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Read-only inputs are shared, and no way of writing to an input changes its original.</summary>
public sealed class ReadOnlyInputTests : IAsyncLifetime
{
    private const string Use = """
        if (echo edited >> m.txt) 2>/dev/null || (echo edited > ref/genome.fa) 2>/dev/null; then exit 3; fi
        cat m.txt ref/genome.fa > seen; ls -iL m.txt > inode
        """;

    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("bwrap")]
    public async Task A_read_only_input_is_not_copied_and_cannot_be_written_at_any_agent()
    {
        TestSite alpha = WithData(_net.Add("alpha"));
        TestSite beta = _net.Add("beta");
        foreach (ActivitySpec spec in new[] { Reader(Use), With(Reader(Use), CommonOptions.Sandbox, "yes") })
        {
            Assert.Equal(InodeOf($"{alpha.Root}/raw/m.txt"), await InodeSeenAsync(alpha, spec));
            ulong elsewhere = await InodeSeenAsync(beta, spec);

            // A reflink is another file that shares the blocks.
            Assert.True(
                elsewhere == InodeOf(beta.Store.PathOf(Digest.Of("original\n"u8), false)!) || HasReflinks(beta));
        }

        Assert.Equal("original\n", alpha.Read("raw/m.txt"));
    }

    [RequiresTool("bwrap")]
    public async Task A_refused_change_is_explained_also_if_the_script_goes_on()
    {
        TestSite alpha = WithData(_net.Add("alpha"));
        foreach (string line in new[] { "sed -i s/o/O/ m.txt", "ln m.txt n", "echo >> m.txt" })
        {
            Assert.Contains("hint: 'm.txt' is a shared", (await alpha.Fail(Orders.Single(Reader(line)))).Message);
            Assert.StartsWith("it could not change the read-only 'm.txt'", await WarningOfAsync(line));
        }

        Assert.NotEmpty(await WarningOfAsync("rm m.txt 2>&1"));
        Assert.Empty(await WarningOfAsync("echo opened m.txt read-only >&2"));
        Assert.NotEmpty(await WarningOfAsync("seq 50000 >&2; rm m.txt || seq 50000 >&2"));
        ActivitySpec map = Orders.Spec("map", ["sh", "-c", "rm m.txt; touch x"], "x", ("count", "2"));
        Assert.NotEmpty(Assert.IsType<ActivityOutcome.Succeeded>(
            await alpha.Start(Orders.Single(map with { Inputs = Reader("").Inputs }))).Warning);

        async Task<string> WarningOfAsync(string line) => Assert.IsType<ActivityOutcome.Succeeded>(
            await alpha.Start(Orders.Single(Reader($"{line} || true; touch seen inode")))).Warning;
    }

    [RequiresTool("podman", "runc")]
    public async Task A_container_gets_a_read_only_mount_and_its_standard_streams()
    {
        using TempFolder folder = new();
        TestSite alpha = WithData(_net.Add("alpha", PrivatePodman.OptionsIn(folder)));
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(alpha.Root, "image.tar"));
        ActivitySpec spec = With(
            Reader(Use + "; cat").Reads("alpha://image.tar"), CommonOptions.Container, "alpha://image.tar");
        spec = spec with { Outputs = [.. spec.Outputs, DataRef.Parse("out")] };
        spec = spec with { StandardInput = "m.txt", StandardOutput = "out" };
        RunOrder order = Orders.Single(spec);

        Assert.Equal(InodeOf($"{alpha.Root}/raw/m.txt"), await InodeSeenAsync(alpha, order));
        Assert.Equal("original\n", alpha.Read($"campaigns/{order.Activity.Campaign}/use/out"));
    }

    [Fact]
    public async Task Without_a_mount_a_writable_original_is_copied()
    {
        TestSite alpha = WithData(_net.Add("alpha", new ExecutionOptions { Sandbox = SandboxUse.Never }));

        await alpha.Succeed(Orders.Single(Reader("chmod u+w m.txt; echo edited > m.txt; touch seen inode")));

        Assert.Equal("original\n", alpha.Read("raw/m.txt"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_a_mount_a_protected_original_of_the_agents_user_is_linked_only_on_request(bool isAsked)
    {
        _net.SharesLargeInputs = true;
        TestSite alpha = WithData(_net.Add(
            "alpha", new() { Sandbox = SandboxUse.Never }, new() { Root = "unused", LinkOwnInputs = isAsked }));
        FileCalls.SetMode($"{alpha.Root}/raw/m.txt", FileStat.ReadOnly);

        ulong seen = await InodeSeenAsync(alpha, Reader("cat m.txt ref/genome.fa > seen; ls -iL m.txt > inode"));

        Assert.Equal(isAsked && !FileSharing.IgnoresModes, seen == InodeOf($"{alpha.Root}/raw/m.txt"));
    }

    [Fact]
    public async Task An_input_that_is_not_marked_is_a_private_writable_copy()
    {
        TestSite alpha = WithData(_net.Add("alpha"));
        RunOrder order = Orders.Single(Sh("use", "echo edited >> m.txt", "m.txt").Reads("alpha://raw/m.txt"));

        await alpha.Succeed(order);

        Assert.Equal("original\nedited\n", alpha.Read($"campaigns/{order.Activity.Campaign}/use/m.txt"));
        Assert.Equal("original\n", alpha.Read("raw/m.txt"));
    }

    [RequiresTool("bwrap")]
    public async Task The_placeholder_of_a_mount_never_becomes_an_output()
    {
        TestSite alpha = WithData(_net.Add("alpha"));

        OutputManifest passed = await alpha.Succeed(
            Orders.Single(Reader("true") with { Outputs = [DataRef.Parse("m.txt")] }));
        OutputManifest matched = await alpha.Succeed(
            Orders.Single(Reader("touch new") with { Outputs = [], OutputPatterns = [new OutputPattern("*")] }));
        OutputManifest linked = await alpha.Succeed(Orders.Single(Reader("ln -s m.txt seen; touch inode")));

        Assert.Equal(Digest.Of("original\n"u8), Assert.Single(passed.Files!).Digest);
        Assert.Equal("new", Assert.Single(matched.Files!).Path);
        Assert.Equal(Digest.Of("original\n"u8), linked.Files!.Single(file => file.Path == "seen").Digest);
    }

    [RequiresTool("bwrap")]
    public async Task A_renamed_folder_takes_the_content_of_its_mounts_along_and_leaves_the_originals_alone()
    {
        TestSite alpha = WithData(_net.Add("alpha"));
        FileStat? before = FileCalls.Stat($"{alpha.Root}/raw/ref/genome.fa", follow: false);

        // The second folder has too many files for a mount each.
        Array.ForEach([.. Enumerable.Range(0, 70)], i => alpha.Write($"many/{i}", "many"));
        await alpha.Succeed(Orders.Single(Sh("use", "echo 1 > in/ref/index && mv in out", "alpha://out") with
        {
            Inputs =
            [
                new(DataRef.Parse("alpha://raw/ref"), "in/ref") { IsReadOnly = true },
                new(DataRef.Parse("alpha://many"), "in/many") { IsReadOnly = true },
            ],
        }));

        Assert.Equal(("ACGT\n", "many"), (alpha.Read("out/ref/genome.fa"), alpha.Read("out/many/69")));
        Assert.Equal(before, FileCalls.Stat($"{alpha.Root}/raw/ref/genome.fa", follow: false));
        Assert.False(alpha.Has("raw/ref/index"));
    }

    [RequiresTool("bwrap")]
    public async Task A_mount_neither_shows_an_agents_own_files_nor_hides_another_input()
    {
        TestSite alpha = WithData(_net.Add("alpha"));
        ActivitySpec nested = Reader("cat ref/extra ref/genome.fa > seen && touch inode");
        await alpha.Succeed(Orders.Single(nested with
        {
            Inputs = [.. nested.Inputs, new ActivityInput(DataRef.Parse("alpha://raw/m.txt"), "ref/extra")],
        }));

        alpha.Write("raw/ref/.swarm/key", "secret");
        await alpha.Succeed(Orders.Single(Reader("test ! -e ref/.swarm && touch seen inode")));
    }

    private static TestSite WithData(TestSite site)
    {
        site.Write("raw/m.txt", "original\n");
        site.Write("raw/ref/genome.fa", "ACGT\n");
        return site;
    }

    private static ActivitySpec Reader(string line)
    {
        ActivitySpec spec = Sh("use", line, "seen", "inode").Reads("alpha://raw/m.txt", "alpha://raw/ref");
        return spec with { Inputs = [.. spec.Inputs.Select(input => input with { IsReadOnly = true })] };
    }

    private static ActivitySpec With(ActivitySpec spec, string option, string value) =>
        spec with { Options = new Dictionary<string, string> { [option] = value } };

    private static ulong InodeOf(string path) => FileCalls.Stat(path, follow: false)!.Value.Inode;

    private static bool HasReflinks(TestSite site) => new DriveInfo(site.Root).DriveFormat is "btrfs" or "xfs" or "zfs";

    private static Task<ulong> InodeSeenAsync(TestSite site, ActivitySpec spec) =>
        InodeSeenAsync(site, Orders.Single(spec));

    private static async Task<ulong> InodeSeenAsync(TestSite site, RunOrder order)
    {
        await site.Succeed(order);
        string folder = $"campaigns/{order.Activity.Campaign}/use";
        Assert.Equal("original\nACGT\n", site.Read($"{folder}/seen"));
        return ulong.Parse(site.Read($"{folder}/inode").Trim().Split(' ')[0]);
    }
}
