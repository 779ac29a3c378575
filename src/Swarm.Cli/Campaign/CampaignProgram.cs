using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Swarm.Agent.Platform;
using Swarm.Cli.Compilation;
using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>
/// A running campaign program, in a <see cref="ProgramHost"/> or under <c>dotnet run</c>, with a private socket on
/// which it reports its dispatches. Its output is passed through.
/// </summary>
internal sealed class CampaignProgram : IDisposable
{
    private const int MaxKeptOutput = 64 * 1024;
    private const int MaxLineLength = 4000;

    private static readonly TimeSpan s_drainTimeout = TimeSpan.FromSeconds(5);

    private readonly string _pipe;
    private readonly NoticeListener _listener;
    private readonly Process _process;
    private readonly CommandContext _context;
    private readonly DotnetFolders? _folders;
    private readonly StringBuilder _firstOutput = new();
    private readonly List<string> _opened = [];
    private CompiledProgram? _toRemember;
    private FileLock? _hold;

    private CampaignProgram(CampaignLaunch launch, CampaignBuild build, CommandContext context)
    {
        _context = context;
        SdkReason = build.SdkReason;
        _folders = SdkReason is null ? null : DotnetFolders.Create(context.Variable);
        Output = new ProgramOutput(context);
        _pipe = SocketFolder.CreateFor("pipe");
        _listener = new NoticeListener(_pipe);
        _process = new Process { StartInfo = StartOf(launch, build, _pipe, context) };
    }

    /// <summary>The exit code, once the program has exited.</summary>
    internal int ExitCode => _process.ExitCode;

    /// <summary>Why the .NET SDK builds the program; null if the built-in compiler did.</summary>
    internal string? SdkReason { get; }

    /// <summary>What the program prints, unless it writes to this command's streams itself.</summary>
    internal ProgramOutput Output { get; }

    /// <summary>Completes when the program has exited.</summary>
    internal Task Exit => field ??= _process.WaitForExitAsync();

    // The folder is the user's alone, so parameters from a file appear in no process list.
    private string RequestPath => Path.Combine(Path.GetDirectoryName(_pipe)!, "launch.json");

    /// <summary>Compiles a campaign file if necessary, and starts it.</summary>
    /// <exception cref="FormatException">The built-in compiler found errors, which are printed.</exception>
    /// <exception cref="HostConfigurationException">It needs dotnet, and there is none.</exception>
    internal static async Task<CampaignProgram> StartAsync(
        CampaignLaunch launch, CommandContext context, CancellationToken cancellationToken)
    {
        string name = Path.GetFileName(launch.File);
        EditorSdk.RefreshBeside(launch.File, context.Terminal);
        CampaignBuild build = await context.Compiler.BuildAsync(launch.File, cancellationToken);
        context.Terminal.WriteMessage(build.Messages.Select(message => Printable.Of(message, MaxLineLength)));
        if (build is { Assembly: null, SdkReason: null })
        {
            context.Terminal.WriteMessage(
                CompilerHints.For(string.Join('\n', build.Messages), CompilerHints.ReadSource));
            throw new FormatException($"'{name}' does not compile; see above.");
        }

        byte[] request =
            JsonSerializer.SerializeToUtf8Bytes(LaunchRequests.For(launch, context), LaunchJson.Default.LaunchRequest);
        CampaignProgram? held = context.Early is { } early ? await early.TakeAsync(launch, build) : null;
        CampaignProgram program = held ?? new(launch, build, context);
        await File.WriteAllBytesAsync(program.RequestPath, request, CancellationToken.None);
        if (held is not null)
        {
            held._hold!.Dispose();
            return held;
        }

        if (context.Terminal.IsInteractive && program._toRemember is not null)
        {
            context.Terminal.WriteMessage($"Building {name} with the .NET SDK, because {build.SdkReason} …");
        }

        try
        {
            HostProgram.Start(program._process);
            return program;
        }
        catch (System.ComponentModel.Win32Exception missing)
        {
            program.Dispose();
            throw new HostConfigurationException(
                build.SdkReason is { } reason
                    ? $"'{name}' needs the .NET SDK, because {reason}, and 'dotnet' cannot be run ({missing.Message}). "
                        + "Install the .NET SDK 11, or add it to PATH."
                    : $"'{name}' cannot be started: {missing.Message}",
                missing);
        }
    }

    /// <summary>Starts a compiled program's host, which waits until <see cref="StartAsync"/> releases it.</summary>
    internal static CampaignProgram StartHeld(CampaignLaunch launch, CampaignBuild build, CommandContext context)
    {
        CampaignProgram program = new(launch, build, context);
        try
        {
            program._hold = FileLock.TryExclusive(ProgramHost.HoldOf(program.RequestPath));
            HostProgram.Start(program._process);
            return program;
        }
        catch
        {
            program.Dispose();
            throw;
        }
    }

    /// <summary>The next campaign that the program reports, or null once it has exited.</summary>
    internal async Task<(CampaignNotice Notice, byte[] Campaign)?> NextAsync(CancellationToken cancellationToken)
    {
        (CampaignNotice Notice, byte[] Campaign)? received = await _listener.NextAsync(Exit, cancellationToken);
        if (received is not var (notice, _))
        {
            // Ctrl-C also reaches the program, and may be why it has exited.
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        _toRemember?.Remember(notice.Program);
        _toRemember = null;
        _opened.AddRange(notice.Writer == 0 ? [] : [notice.Id]);
        return received;
    }

    /// <summary>Runs a program in plan mode to its end, and returns its campaign; null if it has none.</summary>
    internal async Task<(CampaignNotice Notice, byte[] Campaign)?> PlanAsync(CancellationToken cancellationToken)
    {
        Task pump = PumpAsync(cancellationToken);
        (CampaignNotice Notice, byte[] Campaign)? received = await NextAsync(cancellationToken);
        await WaitAsync(cancellationToken);
        await pump;
        return received;
    }

    /// <summary>Passes on what the program prints until it ends, and then explains errors of the compiler.</summary>
    internal async Task PumpAsync(CancellationToken cancellationToken)
    {
        if (_process.StartInfo.RedirectStandardError)
        {
            await Task.WhenAll(
                Output.ForwardAsync(_process.StandardOutput, isError: false, Keep, cancellationToken),
                Output.ForwardAsync(_process.StandardError, isError: true, Keep, cancellationToken));
            await Output.FinishAsync(cancellationToken);
        }
        else if (_process.StartInfo.RedirectStandardOutput)
        {
            await CopyAsync(_process.StandardOutput.BaseStream, cancellationToken);
        }

        if (SdkReason is not null)
        {
            _context.Terminal.WriteMessage(CompilerHints.For(_firstOutput.ToString(), CompilerHints.ReadSource));
        }
    }

    /// <summary>Waits for the program's end.</summary>
    internal Task WaitAsync(CancellationToken cancellationToken) => _process.WaitForExitAsync(cancellationToken);

    /// <summary>Kills the program and returns the dispatch notices that have not been read yet.</summary>
    internal async IAsyncEnumerable<CampaignNotice> EndAsync()
    {
        Kill();
        using CancellationTokenSource limit = new(s_drainTimeout, _context.Time);
        while (await _listener.NextAsync(Exit, limit.Token) is { } received)
        {
            _opened.AddRange(received.Notice.Writer == 0 ? [] : [received.Notice.Id]);
            yield return received.Notice;
        }
    }

    /// <summary>Kills the program's process tree if it is still running.</summary>
    public void Dispose()
    {
        Kill();
        Output.Dispose();
        _process.Dispose();
        _listener.Dispose();
        _hold?.Dispose();
        foreach (string file in new[] { RequestPath, ProgramHost.HoldOf(RequestPath) }.Where(File.Exists))
        {
            File.Delete(file);
        }

        AwaitedFiles.RemoveFor(_pipe);
        _opened.ForEach(AwaitedFiles.RemoveOf);
        SocketFolder.Remove(_pipe);
    }

    private void Kill()
    {
        try
        {
            if (!_process.HasExited)
            {
                _process.Kill(entireProcessTree: true);
            }
        }
        catch (InvalidOperationException)
        {
            // The process never started, or has just exited.
        }
    }

    private ProcessStartInfo StartOf(CampaignLaunch launch, CampaignBuild build, string pipe, CommandContext context)
    {
        // The program must not write directly into the live display or into machine-readable output.
        bool forward = context.Terminal.IsInteractive || context.Form != OutputForm.Table;
        string verb = context.Terminal.HasOneScreen || context.Form != OutputForm.Table
            ? ProgramHost.OneStreamVerb : ProgramHost.Verb;
        string[] command = _folders is null
            ? [.. SelfExecutable.ManagedPrefix(), verb, build.Assembly!, launch.File]
            : [context.Variable("DOTNET_HOST_PATH") ?? "dotnet", .. CommandFor(launch.File, _folders.Data)];

        ProcessStartInfo start = new(command[0], [.. command[1..], .. launch.Arguments])
        {
            RedirectStandardOutput = forward,
            RedirectStandardError = forward,
            Environment =
            {
                [CampaignNotice.ModeVariable] = launch.Mode,
                [CampaignNotice.PipeVariable] = pipe,
                [LaunchRequest.Variable] = RequestPath,
                [CampaignFolder.FolderVariable] = Path.GetDirectoryName(launch.File),
                [AgentLocator.AgentVariable] = launch.Agents,
            },
        };
        if (launch.Id is { } id)
        {
            start.Environment[CampaignFreezer.IdVariable] = id;
        }

        if (launch.Resume is { } earlier)
        {
            start.Environment[CampaignResume.Variable] = earlier;
        }

        if (launch.NoReuse)
        {
            start.Environment[CampaignFreezer.FreshVariable] = "1";
        }

        FunctionCalls.OptimiseLate(start.Environment);
        _folders?.Configure(start);

        // The compiler's errors are needed for hints.
        start.RedirectStandardOutput |= _toRemember is not null;

        return start;
    }

    private string[] CommandFor(string file, string dataFolder)
    {
        if (ProgramFile.IsProject(file))
        {
            // In a debug build, the JIT would not optimise its functions.
            return ["run", "--project", file, "--configuration", "Release", "--"];
        }

        string[] build = [.. SdkReference.ArgumentsFor(file)];
        CompiledProgram compiled =
            new(file, dataFolder.Length == 0 ? null : Path.Combine(dataFolder, "swarm-programs"), build);
        if (compiled.Find() is { } program)
        {
            return ["exec", program];
        }

        _toRemember = compiled;
        return ["run", "--file", file, .. build, $"--property:SwarmBuild={compiled.BeginBuild()}", "--"];
    }

    private async Task CopyAsync(Stream from, CancellationToken cancellationToken)
    {
        await using Stream output = Console.OpenStandardOutput();
        byte[] buffer = new byte[MaxKeptOutput];
        while (await from.ReadAsync(buffer, cancellationToken) is > 0 and int count)
        {
            Keep(Encoding.UTF8.GetString(buffer, 0, count));
            await output.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
        }
    }

    private void Keep(string text)
    {
        lock (_firstOutput)
        {
            _firstOutput.Append(_firstOutput.Length < MaxKeptOutput ? text : "");
        }
    }
}
