using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Transfers with real rsync and ssh servers, and their faults.</summary>
[Trait("Tier", "Full")]
public sealed class MoverTests
{
    // An interrupted ssh loses up to its 2 MiB window, which must be well within the allowed retransmission.
    private const int SizeBytes = 10 << 20;

    private static readonly byte[] s_content = Content();

    [RequiresTool("rsync")]
    public async Task A_file_and_a_folder_come_from_an_rsync_daemon_and_outputs_go_there()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using TestNet net = NetFor(host);
        host.Write("in/one file.txt", [.. "one\n"u8]);
        host.Write("in/deep/2.sh", [.. "#!/bin/sh\necho two\n"u8]);
        File.SetUnixFileMode(Path.Combine(host.Data, "in/deep/2.sh"), (UnixFileMode)0x1ed);
        TestSite site = net.Add("alpha");

        RunOrder order = Orders.Single(Orders.Sh(
            "use", "cat 'one file.txt' 'in/one file.txt' > got; in/deep/2.sh >> got; cp -r in made",
            host.Ref("out/got"), host.Ref("out/made")).Reads(host.Ref("in/one file.txt"), host.Ref("in")));
        await site.Succeed(order);

        Assert.Equal("one\none\ntwo\n", File.ReadAllText(Path.Combine(host.Data, "out/got")));
        Assert.Equal("one\n", File.ReadAllText(Path.Combine(host.Data, "out/made/one file.txt")));
        Assert.Equal("one\none\ntwo\n", site.Read($"campaigns/{order.Activity.Campaign}/use/got"));
        Assert.Empty(Directory.EnumerateFileSystemEntries(site.Folders.Partial));
    }

    [RequiresTool("rsync")]
    public async Task An_output_named_like_a_temporary_file_is_not_overwritten()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using TestNet net = NetFor(host);

        await net.Add("alpha").Succeed(Orders.Single(Orders.Sh(
            "make", "mkdir made; echo 1 > made/1; echo mine > made.list", host.Ref("made"), host.Ref("made.list"))));

        Assert.Equal("1\n", File.ReadAllText(Path.Combine(host.Data, "made/1")));
        Assert.Equal("mine\n", File.ReadAllText(Path.Combine(host.Data, "made.list")));
    }

    [RequiresTool("rsync", "sshd", "ssh")]
    public async Task A_folder_comes_over_ssh_and_outputs_go_there_with_rsync_and_without()
    {
        foreach (bool hasRsync in new[] { true, false })
        {
            await using SshHost host = await SshHost.StartAsync(hasRsync);
            await using TestNet net = new() { Movers = new MoverOptions { Ssh = host.Options } };
            host.Write("in/one file.txt", [.. "one\n"u8]);
            host.Write("in/deep/2", [.. "two\n"u8]);
            TestSite site = net.Add("alpha");

            string line = "cat 'in/one file.txt' in/deep/2 > got; cp -r in made";
            await site.Succeed(Orders.Single(
                Orders.Sh("use", line, host.Ref("out/got"), host.Ref("out/made")).Reads(host.Ref("in"))));

            Assert.Equal("one\ntwo\n", File.ReadAllText(Path.Combine(host.Data, "out/got")));
            Assert.Equal("two\n", File.ReadAllText(Path.Combine(host.Data, "out/made/deep/2")));
        }
    }

    [RequiresTool("rsync", "sshd", "ssh")]
    public async Task A_truncated_folder_listing_is_refused()
    {
        foreach (bool hasRsync in new[] { true, false })
        {
            await using SshHost host = await SshHost.StartAsync(hasRsync);
            await using TestNet net = new() { Movers = new MoverOptions { Ssh = host.Options } };
            Array.ForEach([.. Enumerable.Range(0, 200)], i => host.Write($"in/{i}", [1]));
            TestSite site = net.Add("alpha", new ExecutionOptions { MaxLogBytes = 5000 });

            await Refused(site, host.Ref("in"), ErrorCode.TransferFailed, "raise execution.maxLogBytes");
        }
    }

    [RequiresTool("rsync")]
    public async Task An_upload_obeys_its_links_rate_limit_and_is_counted()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using TestNet net = NetFor(host);
        TestSite site = net.Add("alpha", fabric: new FabricOptions
        {
            Root = "unused",
            LinkTransfers = 1,
            LinkBytesPerSecond = 1 << 20,
        });
        RunOrder order = Orders.Single(Orders.Sh("make", "head -c 1048576 /dev/urandom > big", host.Ref("out/big")));
        await site.Succeed(order);

        TrafficRow sent = Assert.Single(site.Fabric.Traffic.Rows);
        Assert.Equal(
            ("rsync://127.0.0.1", order.Activity.Campaign.Text, 1L), (sent.Link, sent.Campaign, sent.Transfers));
        Assert.InRange(sent.Bytes, 1 << 20, 2 << 20);
        Assert.InRange(sent.BusyMicros, 500_000, long.MaxValue);
    }

    [RequiresTool("rsync")]
    public async Task An_rsync_transfer_recovers_from_a_cut_and_from_a_flipped_bit()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        // Archives keep files read-only, and rsync copies the mode of the source.
        File.SetUnixFileMode(host.Write("big", s_content), UnixFileMode.UserRead);
        await CutAndCheck(NetFor(host), host.Port, port => host.Ref("big", port));
        await FlipAndCheck(NetFor(host), host.Port, port => host.Ref("big", port));
    }

    [RequiresTool("rsync", "sshd", "ssh")]
    public async Task An_interrupted_ssh_transfer_resumes_with_and_without_rsync()
    {
        foreach (bool hasRsync in new[] { true, false })
        {
            await using SshHost host = await SshHost.StartAsync(hasRsync);
            host.Write("big", s_content);
            await CutAndCheck(
                new TestNet { Movers = new MoverOptions { Ssh = host.Options } },
                host.Port,
                port =>
                {
                    host.KnowAt(port);
                    return host.Ref("big", port);
                });
        }
    }

    [RequiresTool("sshd", "ssh")]
    public async Task A_rejected_key_a_changed_host_key_a_closed_port_and_a_timeout_have_distinct_errors()
    {
        await using SshHost host = await SshHost.StartAsync();
        SshOptions hasty = host.Options with { ConnectTimeout = TimeSpan.FromSeconds(1) };
        await using TestNet hastyNet = new() { Movers = new MoverOptions { Ssh = hasty } };
        await using TestNet net = new() { Movers = new MoverOptions { Ssh = host.Options } };
        host.Write("f", [1]);
        TestSite site = net.Add("alpha");
        using TcpListener mute = new(IPAddress.Loopback, 0);
        mute.Start();

        host.ForgetUser();
        await Refused(site, host.Ref("f"), ErrorCode.PeerRefused, "accepts none of this agent's keys");
        host.ChangeKnownKey();
        await Refused(site, host.Ref("f"), ErrorCode.PeerRefused, "key is unknown or has changed");
        await Refused(site, host.Ref("f", LoopbackPort.Reserve()), ErrorCode.PeerUnreachable, "connection was refused");
        int mutePort = ((IPEndPoint)mute.LocalEndpoint).Port;
        await Refused(hastyNet.Add("alpha"), host.Ref("f", mutePort), ErrorCode.PeerUnreachable, "host timed out");
    }

    [RequiresTool("rsync")]
    public async Task A_wrong_password_and_a_missing_file_are_told_apart()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using TestNet net = NetFor(host);
        TestSite site = net.Add("alpha");

        await Refused(site, host.Ref("nothing"), ErrorCode.BadReference, "check that the path exists");
        host.SetPassword("wrong");
        await Refused(site, host.Ref("f"), ErrorCode.PeerRefused, "movers.rsyncPasswordFile");
    }

    [RequiresTool("rsync", AsRoot = true)]
    public async Task A_full_local_disk_is_reported_and_the_partial_file_is_removed()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        host.Write("big", s_content);
        string root = Directory.CreateTempSubdirectory("swarm-tiny-").FullName;
        using (TinyDisk disk = TinyDisk.Mount(root, megabytes: 4))
        {
            await using TestNet net = NetFor(host);
            TestSite site = net.Add("alpha", fabric: new FabricOptions { Root = disk.Path });

            await Refused(site, host.Ref("big"), ErrorCode.DiskFull, "free some");
            Assert.True(DiskFailure.FreeBytes(root) > 3 << 20);

            // Now even the listing does not fit.
            File.WriteAllBytes($"{root}/filler", new byte[DiskFailure.FreeBytes(root)]);
            await Refused(site, host.Ref("big"), ErrorCode.DiskFull, "scratch' is full");
        }

        Directory.Delete(root);
    }

    [RequiresTool("rsync", "sshd", "ssh", AsRoot = true)]
    public async Task A_full_remote_disk_is_reported_and_no_partial_output_is_visible()
    {
        await using RsyncHost daemon = await RsyncHost.StartAsync();
        await FillAndCheck(NetFor(daemon), daemon.Data, daemon.Ref("small/out/big"));
        foreach (bool hasRsync in new[] { true, false })
        {
            await using SshHost host = await SshHost.StartAsync(hasRsync);
            TestNet net = new() { Movers = new MoverOptions { Ssh = host.Options } };
            await FillAndCheck(net, host.Data, host.Ref("small/out/big"));
        }
    }

    private static TestNet NetFor(RsyncHost host) =>
        new() { Movers = new MoverOptions { RsyncPasswordFile = host.PasswordFile } };

    private static async Task CutAndCheck(TestNet net, int port, Func<int, string> refAt)
    {
        await using FaultyProxy proxy = new(port);
        await using (net)
        {
            TestSite site = net.Add("alpha");
            proxy.CutAfter(SizeBytes * 6 / 10);
            await site.Succeed(Orders.Single(Orders.Sh("use", "true").Reads(refAt(proxy.Port))));

            Assert.Equal(1, proxy.Faults);
            Assert.Equal(SizeBytes, site.Store.SizeOf(Digest.Of(s_content)));
            Assert.InRange(proxy.Passed, SizeBytes, SizeBytes * 13 / 10);
        }
    }

    private static async Task FlipAndCheck(TestNet net, int port, Func<int, string> refAt)
    {
        await using FaultyProxy proxy = new(port);
        await using (net)
        {
            TestSite site = net.Add("alpha");
            proxy.FlipAt(SizeBytes / 2);
            await site.Succeed(Orders.Single(Orders.Sh("use", "true").Reads(refAt(proxy.Port))));

            Assert.Equal(1, proxy.Faults);
            Assert.Equal(SizeBytes, site.Store.SizeOf(Digest.Of(s_content)));
        }
    }

    private static async Task FillAndCheck(TestNet net, string data, string output)
    {
        using TinyDisk disk = TinyDisk.Mount(Path.Combine(data, "small"), megabytes: 16);
        await using (net)
        {
            TestSite site = net.Add("alpha");
            string ballast = Path.Combine(disk.Path, "ballast");
            await File.WriteAllBytesAsync(ballast, new byte[12 << 20]);
            ActivitySpec make = Orders.Sh("make", $"head -c {SizeBytes} /dev/zero > big", output);

            ActivityOutcome.Failed full = await site.Fail(Orders.Single(make with { WaitLimit = TimeSpan.Zero }));
            string[] shown =
                [.. FilesOf(disk).Where(path => !path.Contains(".swarm-partial", StringComparison.Ordinal))];
            File.Delete(ballast);
            await site.Succeed(Orders.Single(make));

            Assert.Equal(ErrorCode.WaitExpired, full.Code);
            Assert.Contains($"last: '{output}': the destination disk is full", full.Message, StringComparison.Ordinal);
            Assert.Equal([ballast], shown);
            Assert.Equal([Path.Combine(disk.Path, "out/big")], FilesOf(disk));
            Assert.Equal(SizeBytes, new FileInfo(Path.Combine(disk.Path, "out/big")).Length);
        }
    }

    private static IEnumerable<string> FilesOf(TinyDisk disk) =>
        Directory.EnumerateFiles(disk.Path, "*", SearchOption.AllDirectories);

    private static async Task Refused(TestSite site, string reference, ErrorCode code, string why)
    {
        ActivityOutcome outcome = await site.Start(Orders.Single(Orders.Sh("use", "true").Reads(reference)));
        (ErrorCode got, string message) = outcome switch
        {
            ActivityOutcome.Failed failed => (failed.Code, failed.Message),
            ActivityOutcome.Released released => (released.Code, released.Message),
            _ => (ErrorCode.None, outcome.ToString()),
        };
        Assert.True(got == code, $"{got}: {message}");
        Assert.Contains(why, message, StringComparison.Ordinal);
    }

    private static byte[] Content()
    {
        byte[] content = new byte[SizeBytes];
        new Random(7).NextBytes(content);
        return content;
    }
}
