using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>The rsync mover with an old local rsync.</summary>
public sealed class RsyncMoverTests : TestWithPrograms
{
    // Like the rsync of RHEL 8, it knows '-s' but neither its later long name nor --mkpath.
    private const string OldRsync = """
        #!/bin/sh
        for word; do
          case $word in
            --version)
              echo "rsync  version 3.1.3  protocol version 31"
              exit;;
            --secluded-args|--mkpath)
              echo "rsync: $word: unknown option" >&2
              echo "rsync error: syntax or usage error (code 1) at main.c(1575) [client=3.1.3]" >&2
              exit 1;;
          esac
        done
        exec rsync "$@"
        """;

    [RequiresTool("rsync")]
    public async Task An_old_rsync_can_fetch_and_leaves_sending_to_another_mover()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        host.Write("in/one file", [.. "one"u8]);
        IDataMover mover = BuiltInMovers.All(
            new MoverOptions { RsyncPasswordFile = host.PasswordFile },
            new MoverTools(
                new WithOldRsync(_runner, _files.Write("rsync", OldRsync, executable: true)),
                TimeSpan.FromSeconds(20),
                TimeProvider.System)).Single(one => one.Name == "rsync");

        MoveRequest download = Request(host.Ref("in"), _files.Below("here"), await mover.ListAsync(
            Assert.IsType<DataRef.Uri>(DataRef.Parse(host.Ref("in"))), CancellationToken.None));
        Directory.CreateDirectory(download.LocalPath);
        await mover.FetchAsync(download, CancellationToken.None);
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => mover.SendAsync(Request(host.Ref("out"), download.LocalPath, download.Files), CancellationToken.None)
                .AsTask());

        PluginReport report = await mover.ReportAsync(CancellationToken.None);

        Assert.Contains("can only fetch", Assert.Single(report.Findings), StringComparison.Ordinal);
        Assert.Equal("one", await File.ReadAllTextAsync(Path.Combine(download.LocalPath, "one file")));
        Assert.True(refused.Code == ErrorCode.CannotStart, refused.ToString());
    }

    private static MoveRequest Request(string place, string localPath, IReadOnlyList<RemoteFile> files) => new()
    {
        Remote = Assert.IsType<DataRef.Uri>(DataRef.Parse(place)),
        Files = files,
        LocalPath = localPath,
        Moved = _ => { },
    };

    /// <summary>Substitutes an old rsync for the host's.</summary>
    private sealed class WithOldRsync(IProcessRunner runner, string rsync) : IProcessRunner
    {
        public ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken) =>
            runner.RunAsync(
                Path.GetFileName(process.FileName) == "rsync" ? process with { FileName = rsync } : process,
                cancellationToken);
    }
}
