using Swarm.Model;
using Swarm.Plugins.Program;

namespace Swarm.Plugins.Movers;

/// <summary>
/// A mover implemented by a site's program. The program is started for each request, as program plugins are, and the
/// agent verifies what it delivers.
/// </summary>
internal sealed class ProgramMover(string path, MoverTools tools) : IDataMover
{
    private const double DefaultCostSeconds = 5;

    private static readonly TimeSpan s_describeLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(0.5);

    private ProgramResponse? _described;

    /// <inheritdoc/>
    public string Name { get; } = Path.GetFileNameWithoutExtension(path).ToLowerInvariant();

    /// <inheritdoc/>
    public string Description => Described?.Description ?? $"the program {path}";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes => Described is { Usable: not false, Schemes: { } schemes } ? schemes : [];

    /// <inheritdoc/>
    public bool CanSend => Described?.Sends == true;

    private ProgramResponse? Described => Volatile.Read(ref _described);

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string? request = null;
        try
        {
            request = tools.NewTemporaryPath(Name);
            await File.WriteAllTextAsync(request, ProgramRequest.Describe, cancellationToken);
            ProcessResult result = await tools.Processes.RunAsync(
                ProcessFor("describe", request) with { TimeLimit = s_describeLimit }, cancellationToken);
            if (ProgramResponse.LastIn(result.OutputTail, output => output.Schemes is not null) is not { } answer)
            {
                return new PluginReport(
                    false, "", [$"it did not report its schemes: {ProgramPlugin.DescribeExit(result)}"]);
            }

            Volatile.Write(ref _described, answer);
            return new PluginReport(answer.Usable ?? true, answer.Version ?? "", answer.Findings ?? []);
        }
        catch (IOException failure)
        {
            return new PluginReport(false, "", [failure.Message]);
        }
        finally
        {
            if (request is not null)
            {
                File.Delete(request);
            }
        }
    }

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) =>
        TimeSpan.FromSeconds(Math.Clamp(Described?.CostSeconds ?? DefaultCostSeconds, 0, int.MaxValue));

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, CancellationToken cancellationToken)
    {
        IReadOnlyList<ProgramResponse> answers = await InvokeAsync(
            "list", ProgramRequest.List(remote), null, cancellationToken);
        return
        [
            .. answers.Where(output => output.File is not null).Select(output => new RemoteFile(
                output.File!, output.SizeBytes ?? -1)
            {
                Version = output.Version ?? "",
                Digest = Digest.TryParse(output.Sha256 ?? "", out Digest digest) ? digest : null,
                Executable = output.Executable == true,
            }),
        ];
    }

    /// <inheritdoc/>
    public ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken) =>
        MoveAsync("fetch", move, cancellationToken);

    /// <inheritdoc/>
    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
        MoveAsync("send", move, cancellationToken);

    private async ValueTask MoveAsync(string verb, MoveRequest move, CancellationToken cancellationToken)
    {
        string request = ProgramRequest.Move(move);
        IReadOnlyList<ProgramResponse> answers = await InvokeAsync(verb, request, move, cancellationToken);
        if (!answers.Any(output => output.MovedBytes is not null))
        {
            move.Moved(move.Files.Sum(file => LengthOf(move.PathOf(file))));
        }
    }

    private ProcessSpec ProcessFor(string verb, string request) => new()
    {
        FileName = path,
        Arguments = [verb],
        WorkingDirectory = "/",
        Environment = ToolSearch.Environment(),
        InputPath = request,
    };

    private async ValueTask<IReadOnlyList<ProgramResponse>> InvokeAsync(
        string verb, string request, MoveRequest? move, CancellationToken cancellationToken)
    {
        string file = tools.NewTemporaryPath(Name);
        string output = $"{file}.out";
        try
        {
            await File.WriteAllTextAsync(file, request, cancellationToken);
            List<ProgramResponse> answers = [];
            ProcessResult result = await FollowAsync(
                ProcessFor(verb, file) with { OutputPath = output }, answers, move, cancellationToken);
            ProgramResponse? end = ProgramResponse.LastIn(result.OutputTail, answer => answer.IsEnd);
            return end?.Failed is { } why
                ? throw new SwarmException(
                    end.Code is null ? ErrorCode.TransferFailed : end.ErrorCode, $"{Name}: {Printable.Of(why, 500)}")
                : end is not null && result is { End: ProcessEnd.Exited, ExitCode: 0 } ? answers
                : throw new SwarmException(
                    result.End == ProcessEnd.NotStarted ? ErrorCode.CannotStart : ErrorCode.TransferFailed,
                    $"{Name} did not report that '{verb}' finished: {ProgramPlugin.DescribeExit(result)}");
        }
        finally
        {
            File.Delete(file);
            File.Delete(output);
        }
    }

    // A program that neither prints a line nor writes a byte within the stall timeout is killed.
    private async ValueTask<ProcessResult> FollowAsync(
        ProcessSpec process, List<ProgramResponse> answers, MoveRequest? move, CancellationToken cancellationToken)
    {
        using CancellationTokenSource stalled = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<ProcessResult> run = tools.Processes.RunAsync(process, stalled.Token).AsTask();
        ProgramResponseReader lines = new(process.OutputPath!);
        long lastProgress = tools.Time.GetTimestamp();
        long hereBytes = 0;
        while (!run.IsCompleted)
        {
            await Task.WhenAny(run, Task.Delay(s_pollInterval, tools.Time, CancellationToken.None));
            bool isQuiet = !ReadNewLines() && tools.Time.GetElapsedTime(lastProgress) > tools.StallTimeout;
            long nowBytes = isQuiet ? BytesAt(move) : hereBytes;
            if (isQuiet && nowBytes == hereBytes)
            {
                await stalled.CancelAsync();
            }
            else if (isQuiet)
            {
                (lastProgress, hereBytes) = (tools.Time.GetTimestamp(), nowBytes);
            }
        }

        try
        {
            ReadNewLines();
            ProcessResult result = await run;
            if (result.IsOutputCut)
            {
                // Transferred files are verified anyway, but a truncated listing cannot be trusted.
                return move is not null ? result : throw ToolFailure.OfTruncatedListing(Name);
            }

            return !lines.HasMalformedLine ? result : throw new SwarmException(
                ErrorCode.TransferFailed, $"{Name} printed lines that start like JSON but are invalid");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed, $"{Name} made no progress for {tools.StallTimeout.TotalSeconds} s");
        }

        bool ReadNewLines()
        {
            IReadOnlyList<ProgramResponse> newLines = lines.Next();
            answers.AddRange(newLines);
            foreach (long bytes in newLines.Select(output => output.MovedBytes ?? 0).Where(bytes => bytes > 0))
            {
                move?.Moved(bytes);
            }

            lastProgress = newLines.Count > 0 ? tools.Time.GetTimestamp() : lastProgress;
            return newLines.Count > 0;
        }
    }

    // Includes the temporary files that a tool writes before a file is complete.
    private static long BytesAt(MoveRequest? move)
    {
        try
        {
            return move is null ? 0 : new DirectoryInfo(Path.GetDirectoryName(move.LocalPath)!)
                .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        }
        catch (IOException)
        {
            // A file was renamed meanwhile, so the program is making progress.
            return -1;
        }
    }

    private static long LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;
}
