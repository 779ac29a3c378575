using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Runs the commands of a storage tool with one login, and turns their failures into error codes.</summary>
/// <param name="tool">The tool.</param>
/// <param name="programs">The full paths of its programs, by their names.</param>
/// <param name="tools">The agent's services.</param>
internal sealed class StorageSession(StorageTool tool, IReadOnlyDictionary<string, string> programs, MoverTools tools)
{
    private const int MaxQuotedLength = 400;
    private const int MaxListings = 3;

    private readonly Dictionary<string, string> _environment = ToolSearch.UtcEnvironment();
    private string[] _secrets = [];

    /// <summary>The agent's variables by which storage tools find the account's credentials and its proxy.</summary>
    internal static string[] Passed { get; } =
    [
        "X509_USER_PROXY", "X509_CERT_DIR", "BEARER_TOKEN_FILE", "IRODS_ENVIRONMENT_FILE", "SSL_CERT_FILE",
        "XDG_RUNTIME_DIR", "KRB5CCNAME", "no_proxy", "NO_PROXY", .. HttpTransport.ProxyVariables,
    ];

    /// <summary>How long a command may take that transfers no file.</summary>
    internal TimeSpan RequestLimit => 10 * tools.StallTimeout;

    /// <summary>Sets the variables for a URL. A secret is passed only in them, which other users cannot read.</summary>
    /// <exception cref="SwarmException">The secret's file is unusable.</exception>
    internal StorageSession LogIn(StorageUrl url, CommandCredentialOptions? login)
    {
        foreach (string name in Passed)
        {
            if (Environment.GetEnvironmentVariable(name) is { } value)
            {
                _environment[name] = value;
            }
        }

        // gfal's scripts need the Python beside them, which that of conda or pyenv would hide.
        _environment["PATH"] =
            $"{Path.GetDirectoryName(programs[tool.Get[0]])}:{_environment.GetValueOrDefault("PATH", "/bin")}";
        foreach (string[] pair in tool.Variables(url, login is not null).Concat(login?.Variables ?? [])
            .Select(variable => variable.Split('=', 2)))
        {
            _environment[pair[0]] = pair[^1];
        }

        if (login?.SecretVariable is { } secretName)
        {
            _secrets = [_environment[secretName] = SecretOf(login)];
        }

        return this;
    }

    /// <exception cref="SwarmException">The file is unusable.</exception>
    internal static string SecretOf(CommandCredentialOptions login) =>
        SecretFile.Read(login.SecretFile, $"movers.commandCredentials for {login.Prefix}: secretFile");

    /// <summary>Runs a command that prints a listing, and returns the entries.</summary>
    /// <exception cref="SwarmException">It failed, or printed something else.</exception>
    internal async Task<StorageListing.Entry[]> ListAsync(
        IReadOnlyList<string> template, StorageUrl url, CancellationToken cancellationToken)
    {
        string output = tools.NewTemporaryPath("list");
        DateTimeOffset now = tools.Time.GetUtcNow();
        try
        {
            ProcessSpec process = ProcessOf(tool.Fill(template, url)) with { OutputPath = output };
            await RunAsync(process, url, RequestLimit, null, cancellationToken);
            string text = File.Exists(output) ? await File.ReadAllTextAsync(output, cancellationToken) : "";
            return [.. tool.Parse(text, url, now)];
        }
        catch (FormatException bad)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed, $"{url.Shown}: the listing of {template[0]} cannot be read: {bad.Message}");
        }
        finally
        {
            File.Delete(output);
        }
    }

    /// <summary>Runs a command.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="url">The URL that it is about.</param>
    /// <param name="limit">How long it may run without progress.</param>
    /// <param name="progress">A number that changes with its progress; null if none can be seen.</param>
    /// <param name="cancellationToken">Kills it.</param>
    /// <exception cref="SwarmException">It failed.</exception>
    internal Task RunAsync(
        string[] command, StorageUrl url, TimeSpan limit, Func<long>? progress, CancellationToken cancellationToken) =>
        RunAsync(ProcessOf(command), url, limit, progress, cancellationToken);

    private ProcessSpec ProcessOf(string[] command) => new()
    {
        FileName = programs[command[0]],
        Arguments = command[1..],
        WorkingDirectory = "/",
        Environment = _environment,
        Masked = _secrets,
    };

    private async Task RunAsync(
        ProcessSpec process, StorageUrl url, TimeSpan limit, Func<long>? progress, CancellationToken cancellationToken)
    {
        string program = Path.GetFileName(process.FileName);
        using CancellationTokenSource stalled = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        long seen = 0;
        ProcessResult result;
        try
        {
            await using ITimer watch = tools.Time.CreateTimer(_ => Check(), null, limit, limit);
            result = await tools.Processes.RunAsync(process, stalled.Token);

            // gfal-ls aborts now and then, and a large tree takes so many listings that every attempt would fail.
            for (int tries = 1; tries < MaxListings && result.End == ProcessEnd.Signaled
                && process.OutputPath is { } listing; tries++)
            {
                File.Delete(listing);
                result = await tools.Processes.RunAsync(process, stalled.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failure(StorageFault.Down, url, $"{program} made no progress for {limit.TotalSeconds:0} s");
        }

        StorageFault fault = result.End == ProcessEnd.Exited ? tool.Classify(result) : StorageFault.Unknown;
        if (fault != StorageFault.None)
        {
            string how = result.End == ProcessEnd.Exited ? $"exit code {result.ExitCode}" : $"{result.End}";
            string said = result.ErrorTail.Split('\n', StringSplitOptions.TrimEntries)
                .Where(line => line.Length > 0).Distinct().TakeLast(3).Aggregate("", (all, line) => $"{all} {line}");
            throw Failure(fault, url, $"{program}, {how}:{Printable.Of(said, MaxQuotedLength)}");
        }

        if (result.IsOutputCut && process.OutputPath is not null)
        {
            throw ToolFailure.OfTruncatedListing(url.Shown);
        }

        void Check()
        {
            long now = progress?.Invoke() ?? 0;
            if (Interlocked.Exchange(ref seen, now) == now)
            {
                stalled.CancelAfter(TimeSpan.Zero);
            }
        }
    }

    private static SwarmException Failure(StorageFault fault, StorageUrl url, string detail)
    {
        (ErrorCode code, string remedy) = fault switch
        {
            StorageFault.Missing => (ErrorCode.InputMissing, "check the path"),
            StorageFault.Refused =>
                (ErrorCode.PeerRefused, "access is denied: check the permissions there, and movers.commandCredentials"),
            StorageFault.Down => (ErrorCode.PeerUnreachable, "the server does not answer"),
            StorageFault.Busy => (ErrorCode.PeerUnreachable, "the server is busy or full"),
            _ => (ErrorCode.TransferFailed, "the transfer failed"),
        };
        return new SwarmException(code, $"{url.Shown}: {remedy} ({detail})")
        {
            Facts = StatusFacts.Of(fault == StorageFault.Refused ? StatusCause.AccessDenied : StatusCause.None),
            Outage = fault switch
            {
                StorageFault.Down => Outage.SilentServer,
                StorageFault.Busy => Outage.BusyServer,
                _ => null,
            },
        };
    }
}
