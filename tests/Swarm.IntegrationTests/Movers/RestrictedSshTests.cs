using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Keys that may only run the real rrsync, or only sftp.</summary>
[Trait("Tier", "Full")]
public sealed class RestrictedSshTests
{
    [RequiresTool("rsync", "rrsync", "sshd", "ssh")]
    public async Task A_key_restricted_to_rrsync_fetches_and_sends_several_places_at_once()
    {
        await using SshHost host = await SshHost.StartAsync();
        host.Restrict($"{RequiresToolAttribute.Find("rrsync")} {host.Data}");
        host.Write("in/deep/two files", [.. "1"u8]);
        File.CreateSymbolicLink(Path.Combine(host.Data, "link"), host.Write("a $b;c", [.. "2"u8]));
        await using TestNet net = TestNet.Create(new MoverOptions { Ssh = host.Options });
        TestSite site = net.Add("alpha");
        string Ref(string path) => $"sftp://{Environment.UserName}@127.0.0.1:{host.Port}/{path}";

        await site.Succeed(Orders.Single(
            Orders.Sh("use", "cat in/deep/* a* > got", Ref("out/got")).Reads(Ref("in"), Ref("a $b;c"))));
        ActivityOutcome.Failed link = await site.Fail(Orders.Single(Orders.Sh("use", "true").Reads(Ref("link"))));

        Assert.Equal("12", await File.ReadAllTextAsync(Path.Combine(host.Data, "out/got")));
        Assert.Equal(ErrorCode.BadReference, link.Code);
        Assert.Contains("is a symbolic link", link.Message, StringComparison.Ordinal);
    }

    [RequiresTool("rsync", "sshd", "ssh")]
    public async Task Over_sftp_a_file_rewritten_within_its_minute_is_fetched_again()
    {
        await using SshHost host = await SshHost.StartAsync();
        host.Restrict("internal-sftp");
        await using TestNet net = TestNet.Create(new MoverOptions { Ssh = host.Options });
        TestSite site = net.Add("alpha");
        DateTime written = TimeProvider.System.GetUtcNow().UtcDateTime;

        foreach (string content in new[] { "old", "new" })
        {
            File.SetLastWriteTimeUtc(host.Write("f", System.Text.Encoding.UTF8.GetBytes(content)), written);
            await site.Succeed(Orders.Single(Orders.Sh("use", $"grep {content} f").Reads(host.Ref("f"))));
        }

        // A file that has not changed for an hour is cached.
        File.SetLastWriteTimeUtc(Path.Combine(host.Data, "f"), written.AddHours(-1));
        await site.Succeed(Orders.Single(Orders.Sh("use", "true").Reads(host.Ref("f"))));
        await site.Succeed(Orders.Single(Orders.Sh("use", "true").Reads(host.Ref("f"))));
        Assert.Equal(9, site.Fabric.Traffic.Rows.Sum(row => row.Bytes));
    }
}
