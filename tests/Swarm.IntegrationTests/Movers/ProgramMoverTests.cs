using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Plugins;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Movers implemented as external programs.</summary>
public sealed class ProgramMoverTests : IDisposable
{
    private static readonly DataRef.Uri s_place = new("s3", "bucket/run");

    private readonly TempFolder _files = new();
    private readonly PidRegistry _records;
    private readonly ProcessRunner _runner;
    private TimeSpan _stallTimeout = TimeSpan.FromSeconds(60);

    public ProgramMoverTests()
    {
        _records = new PidRegistry(new AgentFolders(_files.Below("root")));
        _runner = new ProcessRunner(
            new ExecutionOptions { KillGrace = TimeSpan.FromMilliseconds(300) }, _records, TimeProvider.System);
    }

    public void Dispose()
    {
        _runner.Dispose();
        _records.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task The_documented_example_fetches_a_folder_and_a_file()
    {
        _files.Write("s3/bucket/run/a", "one\n");
        _files.Write("s3/bucket/run/deep/b", "two\n");
        IDataMover mover = await LoadAsync(DocExample.Of("s3").Replace("/mnt", _files.Path));

        Assert.Equal(("s3", "s3", false), (mover.Name, Assert.Single(mover.Schemes), mover.CanSend));
        Assert.Equal(TimeSpan.FromSeconds(0.1), mover.CostOf(1));
        IReadOnlyList<RemoteFile> files = await mover.ListAsync(s_place, CancellationToken.None);
        Assert.Equal([("a", 4L), ("deep/b", 4L)], files.Select(file => (file.Path, file.SizeBytes)).Order());
        Assert.Equal(8, await FetchAsync(mover, s_place, files));
        Assert.Equal("two\n", File.ReadAllText(_files.Below("here/data/deep/b")));

        DataRef.Uri one = new("s3", "bucket/run/a");
        RemoteFile file = Assert.Single(await mover.ListAsync(one, CancellationToken.None));
        Assert.Equal("", file.Path);
        Directory.Delete(_files.Below("here"), recursive: true);
        Assert.Equal(4, await FetchAsync(mover, one, [file]));
        Assert.Equal("one\n", File.ReadAllText(_files.Below("here/data")));
    }

    [Fact]
    public async Task An_unusable_mover_offers_no_schemes()
    {
        IDataMover mover = await LoadAsync("""
            #!/bin/sh
            echo '{"schemes":["https"],"usable":false,"costSeconds":0}'
            """);

        Assert.Empty(mover.Schemes);
    }

    [Theory]
    [InlineData("echo '{\"failed\":\"no such bucket\",\"code\":\"InputMissing\"}'", ErrorCode.InputMissing, "no such")]
    [InlineData("echo '{\"failed\":\"it broke off\"}'", ErrorCode.TransferFailed, "it broke off")]
    [InlineData("echo '{\"file\":\"a\"b\"}'; echo '{\"done\":true}'", ErrorCode.TransferFailed, "start like JSON")]
    [InlineData("yes beam | head -c 300000", ErrorCode.TransferFailed, "did not report that 'list' finished")]
    [InlineData("echo '{\"file\":\"a\"}'; kill -9 $$", ErrorCode.TransferFailed, "signal 9")]
    [InlineData("trap '' TERM; while :; do sleep 1; done", ErrorCode.TransferFailed, "no progress for 1 s")]
    public async Task A_misbehaving_program_fails_its_transfer(string line, ErrorCode code, string expected)
    {
        if (expected == "no progress for 1 s")
        {
            _stallTimeout = TimeSpan.FromSeconds(1);
        }

        IDataMover mover = await LoadAsync(
            $"#!/bin/bash\n[ $1 = describe ] && echo '{{\"schemes\":[\"s3\"]}}' && exit\n{line}\n");
        SwarmException failure = await Assert.ThrowsAsync<SwarmException>(
            async () => await mover.ListAsync(s_place, CancellationToken.None));

        Assert.Equal(code, failure.Code);
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_truncated_listing_fails()
    {
        // Half of the 15-byte lines are kept, and the last one kept is complete.
        using ProcessRunner capped = new(new ExecutionOptions { MaxLogBytes = 3000 }, _records, TimeProvider.System);
        IDataMover mover = await LoadAsync(
            """
            #!/bin/bash
            [ $1 = describe ] && echo '{"schemes":["s3"]}' && exit
            printf '{"file":"%03d"}\n' {1..400}
            echo '{"done":true}'
            """,
            capped);
        SwarmException failure = await Assert.ThrowsAsync<SwarmException>(
            async () => await mover.ListAsync(s_place, CancellationToken.None));

        Assert.Equal(ErrorCode.TransferFailed, failure.Code);
        Assert.Contains("raise execution.maxLogBytes", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_fails_to_describe_itself_is_unusable()
    {
        IDataMover mover = await LoadAsync("#!/bin/bash\necho no bucket >&2; exit 3\n");
        PluginReport report = await mover.ReportAsync(CancellationToken.None);

        Assert.Empty(mover.Schemes);
        Assert.False(report.IsUsable);
        Assert.Contains("exit code 3; last output: no bucket", Assert.Single(report.Findings));
    }

    [Fact]
    public async Task A_mover_in_an_assembly_works_like_a_program()
    {
        IDataMover mover = await OfferAsync(typeof(ShelfMover).Assembly.Location, _runner);
        DataRef.Uri place = new("cas", "top/left");
        IReadOnlyList<RemoteFile> files = await mover.ListAsync(place, CancellationToken.None);

        Assert.Equal(("shelf", "cas"), (mover.Name, Assert.Single(mover.Schemes)));
        Assert.Equal(8, await FetchAsync(mover, place, files));
        Assert.Equal("top/left", File.ReadAllText(_files.Below("here/data")));
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => OfferAsync(typeof(DataRef).Assembly.Location, _runner));
        Assert.Contains("no public class in it is an IDataMover", refused.Message, StringComparison.Ordinal);
    }

    private Task<IDataMover> LoadAsync(string script, ProcessRunner? runner = null) =>
        OfferAsync(_files.Write("movers/s3", script, executable: true), runner ?? _runner);

    private async Task<IDataMover> OfferAsync(string path, ProcessRunner runner) => (await OfferedMovers.OfAsync(
        new MoverOptions { Programs = [path] },
        new MoverTools(runner, _stallTimeout, TimeProvider.System),
        CancellationToken.None))[0];

    private async Task<long> FetchAsync(IDataMover mover, DataRef.Uri place, IReadOnlyList<RemoteFile> files)
    {
        long movedBytes = 0;
        MoveRequest move = new()
        {
            Remote = place,
            Files = files,
            LocalPath = _files.Below("here/data"),
            Moved = bytes => movedBytes += bytes,
        };
        foreach (RemoteFile file in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(move.PathOf(file))!);
        }

        await mover.FetchAsync(move, CancellationToken.None);
        return movedBytes;
    }
}
