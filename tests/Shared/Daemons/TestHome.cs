namespace Swarm.Tests;

/// <summary>
/// A temporary home directory for every agent, broker and program of one test. Disposal kills them by PID and deletes
/// the directory.
/// </summary>
internal sealed class TestHome : IAsyncDisposable
{
    /// <summary>Ends a hang. It allows for a command that starts an agent and a campaign on a busy machine.</summary>
    internal static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    // Parsing the public CAs and compiling ahead on a second core each take a tenth of a short run's CPU time.
    // The scripts, tutorials and installations, which use only Variables, still do both.
    private static readonly KeyValuePair<string, string?>[] s_frugal =
    [
        new("SSL_CERT_FILE", "/dev/null"), new("SSL_CERT_DIR", "/dev/null"),
        new("DOTNET_MultiCoreJitMinNumCpus", "FFF"),
    ];

    private readonly PortKeeper _ports;

    internal TestHome()
    {
        Folder = Directory.CreateTempSubdirectory("swarm-e2e-").FullName;
        Directory.CreateDirectory(Path.Combine(Folder, "state"));
        Directory.CreateDirectory(
            Path.Combine(Folder, "run"), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        SharedCompiler.MakeVisibleIn(Path.Combine(Folder, "run"));
        _ports = new PortKeeper(Path.Combine(Folder, "state", "swarm"));
    }

    /// <summary>Lets .NET recompile hot code, which more than halves the time of a simulation.</summary>
    internal static KeyValuePair<string, string?> Recompiling { get; } = new("DOTNET_TC_CallCounting", null);

    internal string Folder { get; }

    /// <summary>The environment variables that point a program at this home.</summary>
    internal IEnumerable<KeyValuePair<string, string?>> Variables =>
    [
        .. AmbientEnvironment.Variables,
        new("XDG_STATE_HOME", Path.Combine(Folder, "state")),
        new("XDG_DATA_HOME", Path.Combine(Folder, "data")),
        new("XDG_RUNTIME_DIR", Path.Combine(Folder, "run")),
        new("NO_COLOR", "1"),

        // Tiered recompilation costs a daemon seconds of CPU time, and test daemons exit before it pays off.
        new("DOTNET_TC_CallCounting", "0"),
    ];

    /// <summary>The same without the public CAs and multicore JIT.</summary>
    internal IEnumerable<KeyValuePair<string, string?>> FrugalVariables => [.. Variables, .. s_frugal];

    /// <summary>The state folder of an agent.</summary>
    internal string StateOf(string agent) => Path.Combine(Folder, "state", "swarm", agent);

    /// <summary>The control socket of an agent.</summary>
    internal string SocketOf(string agent) => Path.Combine(Folder, "run", "swarm", $"{agent}.sock");

    /// <summary>Returns the path of a file in the home, and writes it if content is given.</summary>
    internal string File(string name, string? content = null)
    {
        string path = Path.Combine(Folder, name);
        if (content is not null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            System.IO.File.WriteAllText(path, content);
        }

        return path;
    }

    /// <summary>Writes an executable shell script, and creates its folder.</summary>
    internal void Script(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(File(name))!);
        System.IO.File.SetUnixFileMode(
            File(name, $"#!/bin/sh\n{text}\n"),
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>The variable that gives a program another user's data folder.</summary>
    internal KeyValuePair<string, string?> DataOf(string user) => new("XDG_DATA_HOME", File($"of-{user}"));

    /// <summary>Starts <c>swarm</c> without waiting.</summary>
    internal ChildProgram Start(IEnumerable<string> arguments, params KeyValuePair<string, string?>[] variables) =>
        Start(new AgentLaunchOptions([], variables, []), arguments);

    /// <summary>Starts <c>swarm</c> with launch options, without waiting.</summary>
    internal ChildProgram Start(AgentLaunchOptions launch, IEnumerable<string> arguments) =>
        ChildProgram.Start(
            [.. launch.Prefix, .. SwarmBinary.Command, .. arguments],
            [.. FrugalVariables, .. launch.Variables],
            Folder,
            onExit: _ports.ClaimSaved);

    /// <summary>Runs <c>swarm</c> to completion.</summary>
    internal async Task<CommandResult> RunAsync(params string[] arguments)
    {
        await using ChildProgram program = Start(arguments);
        return await program.WaitAsync(CommandTimeout);
    }

    /// <summary>Runs <c>swarm</c> to completion as another user.</summary>
    internal async Task<CommandResult> RunAsAsync(string user, params string[] arguments)
    {
        await using ChildProgram program = Start(arguments, DataOf(user));
        return await program.WaitAsync(CommandTimeout);
    }

    /// <summary>Runs <c>swarm</c> to completion with the given standard input.</summary>
    internal async Task<CommandResult> RunWithInputAsync(string input, params string[] arguments)
    {
        await using ChildProgram program = ChildProgram.Start(
            [.. SwarmBinary.Command, .. arguments], [.. FrugalVariables], Folder, input, _ports.ClaimSaved);
        return await program.WaitAsync(CommandTimeout);
    }

    /// <summary>The PIDs of the processes whose command line or environment refers to this home.</summary>
    internal IReadOnlyList<int> ProcessIds() => Processes.Naming(Folder);

    public async ValueTask DisposeAsync()
    {
        await Processes.EndAsync(Folder);
        _ports.Dispose();
        if (Directory.Exists(Folder))
        {
            Directory.Delete(Folder, recursive: true);
        }
    }
}
