using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>An upload replaces only what a campaign has put there.</summary>
[Trait("Run", "CI")]
public sealed class KeptUploadTests
{
    [RequiresTool("rsync")]
    public async Task Rsync_keeps_other_files_whether_it_lists_them_singly_or_by_their_folder()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using TestNet net = TestNet.Create(new MoverOptions { RsyncPasswordFile = host.PasswordFile });
        TestSite site = net.Add("alpha");

        await CheckAsync(site, $"{host.Data}/few", host.Ref("few"), others: 1);
        await CheckAsync(site, $"{host.Data}/many", host.Ref("many"), others: 12);
    }

    [RequiresTool("sshd", "ssh")]
    [Trait("Tier", "Full")]
    public async Task So_does_sftp()
    {
        await using SshHost host = await SshHost.StartAsync(hasRsync: false);
        await using TestNet net = TestNet.Create(new MoverOptions { Ssh = host.Options });

        await CheckAsync(net.Add("alpha"), $"{host.Data}/out", host.Ref("out"), others: 1);
    }

    [RequiresTool("rsync")]
    public async Task A_large_file_that_has_its_recorded_version_is_not_downloaded()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using TestNet net = TestNet.Create(new MoverOptions { RsyncPasswordFile = host.PasswordFile });
        TestSite site = net.Add("alpha");

        // A listed time counts as a version once it is two seconds old.
        await site.Succeed(Orders.Single(Orders.Sh("make", "seq 1000000 > x; sleep 3", host.Ref("x"))));
        await site.Succeed(Orders.Single(Orders.Sh("make", "echo new > x", host.Ref("x"))));

        Assert.Equal("new\n", await File.ReadAllTextAsync(Assert.Single(Directory.GetFileSystemEntries(host.Data))));
        Assert.DoesNotMatch(@"sent \d{7}", await File.ReadAllTextAsync(Path.Combine(host.Data, "../log")));
    }

    [RequiresTool("rsync")]
    public async Task A_drop_box_that_cannot_be_listed_still_gets_its_files()
    {
        await using RsyncHost host = await RsyncHost.StartAsync("write only = yes");
        await using TestNet net = TestNet.Create(new MoverOptions { RsyncPasswordFile = host.PasswordFile });

        await net.Add("alpha").Succeed(Orders.Single(Orders.Sh("make", "echo new > x", host.Ref("x"))));

        Assert.Equal("new\n", await File.ReadAllTextAsync(Path.Combine(host.Data, "x")));
    }

    /// <summary>Uploads twice to a URL, whose folder gets an edit and a new file in between.</summary>
    internal static async Task CheckAsync(TestSite site, string folder, string url, int others)
    {
        RunOrder Upload(string text, string names) => Orders.Single(Orders.Sh(
            "make", $"mkdir -p {RefPath.BaseName(url)}/d; cd ./*; echo {text} | tee {names} $(seq {others})", url))
            .By("ann");
        await site.Succeed(Upload("first", "edited"));
        File.Delete($"{folder}/edited");
        Directory.CreateDirectory($"{folder}/d");
        await File.WriteAllTextAsync($"{folder}/edited", "fixed\n");
        await File.WriteAllTextAsync($"{folder}/d/own", "by hand");

        ActivityOutcome outcome = await site.Start(Upload("second", "edited d/own"));

        string warning = Assert.IsType<ActivityOutcome.Succeeded>(outcome).Warning;
        ILookup<bool, string> files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .ToLookup(path => path.Contains(".swarm-old", StringComparison.Ordinal));
        Assert.Equal(["by hand", "fixed\n"], files[true].Select(File.ReadAllText).Order());
        Assert.Equal(Enumerable.Repeat("second\n", others + 2), files[false].Select(File.ReadAllText));
        Assert.All(files[true], path => Assert.Contains(Path.GetRelativePath(folder, path), warning));
        await site.Succeed(
            Orders.Single(Orders.Sh("read", $"test $(find . -type f | wc -l) = {others + 2}").Reads(url)).By("ann"));
    }
}
