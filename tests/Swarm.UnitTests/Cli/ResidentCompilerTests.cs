using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Swarm.Cli;
using Swarm.Cli.Compilation;
using Swarm.Testbed;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The compiler's process serves later commands too, is replaced if it fails, and ends by itself.</summary>
[Trait("Tier", "Full")]
public sealed class ResidentCompilerTests : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    private readonly string _cache = Directory.CreateTempSubdirectory("swarm-resident-").FullName;
    private readonly FakeTimeProvider _time = new();

    private string SocketPath => CompilerServer.SocketIn(_cache);

    private int Resident => SocketPeer.OfListener(SocketPath)!.ProcessId;

    public void Dispose() => Directory.Delete(_cache, recursive: true);

    [Fact]
    public async Task One_process_compiles_every_edit_until_its_socket_is_deleted()
    {
        await AssertCompilesAsync("int unused; return 1;");
        int first = Resident;

        await AssertCompilesAsync("int unused; return 2;");
        await AssertCompilesAsync("return größe + b;");
        await AssertCompilesAsync("return AppContext.BaseDirectory.Length;");

        Assert.Equal(first, Resident);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(SocketPath));
        Assert.DoesNotContain("HOME", File.ReadAllText($"/proc/{first}/environ").Split('\0', '='));
        File.Delete(SocketPath);
        await Until.HoldsAsync(() => !Processes.IsAlive(first), s_limit, "the compiler ends");
    }

    [Fact]
    public async Task A_compiler_that_does_not_answer_is_replaced()
    {
        using Socket frozen = CompilerServer.TryListen(SocketPath)!;

        Task compiling = AssertCompilesAsync("return 1;");
        using Socket caller = await frozen.AcceptAsync().WaitAsync(s_limit);
        _time.Advance(CompilerServer.RequestTimeout);

        await compiling;
        Assert.NotEqual(Environment.ProcessId, Resident);
    }

    [Fact]
    public async Task An_idle_compiler_ends_and_removes_its_socket()
    {
        using Socket listener = CompilerServer.TryListen(SocketPath)!;
        _time.AutoAdvanceAmount = TimeSpan.FromMinutes(10);

        await Task.Run(() => CompilerServer.Serve(listener, SocketPath, _time)).WaitAsync(s_limit);

        Assert.Empty(Directory.GetFileSystemEntries(Path.GetDirectoryName(SocketPath)!));
    }

    [Fact]
    public Task A_cache_folder_that_is_too_deep_for_a_socket_still_gives_the_program() =>
        AssertCompilesAsync("return 1;", Path.Combine(_cache, new string('x', 120)));

    private async Task AssertCompilesAsync(string text, string? cache = null)
    {
        CSharpSource[] sources =
            [new("/ä/a.cs", Encoding.UTF8.GetBytes(text)), new("/b.cs", [.. Enumerable.Repeat((byte)' ', 99_000)])];

        CompilerOutput output = await CompilerProcess.CompileAsync(sources, cache ?? _cache, _time, default);

        CompilerOutput expected = BuiltInCompiler.CompileProgram(sources, default);
        Assert.Equal(expected.Image, output.Image);
        Assert.Equal(expected.Messages, output.Messages);
        Assert.Equal(expected.SdkReason, output.SdkReason);
    }
}
