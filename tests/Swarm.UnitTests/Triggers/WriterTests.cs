using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Agent.Triggers;
using Swarm.Core.Messages;
using Xunit;

namespace Swarm.UnitTests.Triggers;

/// <summary>What real inotify shows of the writers of a folder, without the help of /proc.</summary>
public sealed class WriterTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-writers-").FullName;
    private readonly WriterEvents _events = new();
    private readonly FolderSignal _signal;
    private int _markers;

    public WriterTests()
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory($"{_folder}/sub").FullName, "earlier"), "1");
        _signal = new(_events, TimeProvider.System);
        _signal.Take(_folder, isRecursive: true);
    }

    public void Dispose()
    {
        _signal.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("exec 3>a", "a")]
    [InlineData("exec 3>sub/a; echo half >&3; cat sub/a", "sub/a")]
    [InlineData("exec 3>>sub/earlier; echo half >&3", "sub/earlier")]
    [InlineData("exec 3>a.part; echo half >&3; mv a.part sub/a", "sub/a")]
    [InlineData("exec 3>sub/a; echo half >&3; mv sub moved", "moved/a")]
    public async Task A_file_is_open_until_its_writer_closes_it(string script, string path)
    {
        using Process writer = await StartAsync(script);
        Assert.Equal([path], _events.Open);

        await EndAsync(writer);

        Assert.Empty(_events.Open);
        Assert.False(MayBeUnseen(path));
    }

    [Theory]
    [InlineData("echo whole > a; exec 3<a", "a", false)]
    [InlineData("echo whole > a; touch -c -m -d @1 a", "a", false)]
    [InlineData("ln sub/earlier a.part; touch -h -m a.part; mv a.part a", "a", false)]
    [InlineData("mv sub moved", "moved/earlier", false)]
    [InlineData("ln sub/earlier a; exec 3<sub/earlier", "a", true)]
    [InlineData("true", "sub/earlier", true)]
    public async Task Nothing_else_holds_a_file(string script, string path, bool isUnseen)
    {
        using Process writer = await StartAsync(script);

        Assert.Empty(_events.Open);
        Assert.Equal(isUnseen, MayBeUnseen(path));
        await EndAsync(writer);
    }

    [Theory]
    [InlineData("exec 3>a; echo half >&3; touch a")]
    [InlineData("exec 3>a; echo half >&3; echo more >> a")]
    [InlineData("exec 3>a; echo whole >&3; exec 4<a 3>&-")]
    public async Task A_close_does_not_finish_a_file_that_somebody_else_has_open(string script)
    {
        using Process writer = await StartAsync(script);
        Assert.True(MayBeUnseen("a"));

        await EndAsync(writer);

        Assert.False(MayBeUnseen("a"));
    }

    private bool MayBeUnseen(string path) =>
        new Writers(_folder, _events, mayBeShared: true).MayBeUnseen(new(path, [new TriggerFile(path, 0, 0)]));

    private async Task<Process> StartAsync(string script)
    {
        Process writer = Process.Start(new ProcessStartInfo("bash", ["-ec", $"({{ {script}; }} >&2; echo; read -r)"])
        {
            WorkingDirectory = _folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        Assert.Equal("", await writer.StandardOutput.ReadLineAsync());
        await CatchUpAsync();
        return writer;
    }

    private async Task EndAsync(Process writer)
    {
        await writer.StandardInput.WriteLineAsync();
        await writer.WaitForExitAsync();
        await CatchUpAsync();
    }

    // Events arrive in order.
    private async Task CatchUpAsync()
    {
        string marker = $"marker-{_markers++}";
        FileCalls.TryMakeFolder(Path.Combine(_folder, marker));
        while (!_signal.Take(_folder, isRecursive: true).Contains(marker))
        {
            await _signal.WaitAsync(TimeSpan.FromMinutes(1), CancellationToken.None);
        }
    }
}
