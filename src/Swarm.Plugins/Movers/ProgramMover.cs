using Swarm.Model;
using Swarm.Plugins.Program;

namespace Swarm.Plugins.Movers;

/// <summary>
/// A mover implemented by a site's program. The program is started for each request, as program plugins are, and the
/// agent verifies what it delivers.
/// </summary>
internal sealed class ProgramMover(string path, MoverTools tools) : IDataMover
{
    private const double UsualCostSeconds = 5;

    private static readonly TimeSpan s_describeLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(0.5);

    private ProgramAnswer? _described;

    /// <inheritdoc/>
    public string Name { get; } = Path.GetFileNameWithoutExtension(path).ToLowerInvariant();

    /// <inheritdoc/>
    public string Description => Described?.Description ?? $"the program {path}";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes => Described is { Usable: not false, Schemes: { } schemes } ? schemes : [];

    /// <inheritdoc/>
    public bool CanSend => Described?.Sends == true;

    private ProgramAnswer? Described => Volatile.Read(ref _described);

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string question = NewFile();
        try
        {
            await File.WriteAllTextAsync(question, ProgramQuestion.Describe, cancellationToken);
            ProcessResult result = await tools.Processes.RunAsync(
                Asking("describe", question) with { TimeLimit = s_describeLimit }, cancellationToken);
            if (ProgramAnswer.LastIn(result.OutputTail, said => said.Schemes is not null) is not { } answer)
            {
                return new PluginReport(
                    false, "", [$"it did not report its schemes: {ProgramPlugin.WhatItDid(result)}"]);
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
            File.Delete(question);
        }
    }

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) =>
        TimeSpan.FromSeconds(Math.Clamp(Described?.CostSeconds ?? UsualCostSeconds, 0, int.MaxValue));

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, CancellationToken cancellationToken)
    {
        IReadOnlyList<ProgramAnswer> answers = await AskAsync(
            "list", new { contract = ProgramQuestion.Contract, place = remote.ToString() }, null, cancellationToken);
        return
        [
            .. answers.Where(said => said.File is not null).Select(said => new RemoteFile(
                said.File!, said.SizeBytes ?? -1)
            {
                Version = said.Version ?? "",
                Digest = Digest.TryParse(said.Sha256 ?? "", out Digest digest) ? digest : null,
                Executable = said.Executable == true,
            }),
        ];
    }

    /// <inheritdoc/>
    public ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken) =>
        MoveAsync("fetch", move, cancellationToken);

    /// <inheritdoc/>
    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
        MoveAsync("send", move, cancellationToken);

    private async ValueTask MoveAsync(string asked, MoveRequest move, CancellationToken cancellationToken)
    {
        var question = new
        {
            contract = ProgramQuestion.Contract,
            place = move.Remote.ToString(),
            here = move.LocalPath,
            files = move.Files.Select(file => new { file = file.Path, path = move.PathOf(file) }),
            maxBytesPerSecond = move.MaxBytesPerSecond,
        };
        IReadOnlyList<ProgramAnswer> answers = await AskAsync(asked, question, move, cancellationToken);
        if (!answers.Any(said => said.MovedBytes is not null))
        {
            move.Moved(move.Files.Sum(file => LengthOf(move.PathOf(file))));
        }
    }

    private string NewFile() => Path.Combine(Path.GetTempPath(), $"swarm-{Name}-{Guid.NewGuid():N}");

    private ProcessSpec Asking(string asked, string question) => new()
    {
        FileName = path,
        Arguments = [asked],
        WorkingDirectory = "/",
        Environment = ToolSearch.Environment(),
        InputPath = question,
    };

    private async ValueTask<IReadOnlyList<ProgramAnswer>> AskAsync(
        string asked, object question, MoveRequest? move, CancellationToken cancellationToken)
    {
        string file = NewFile();
        string said = $"{file}.out";
        try
        {
            await File.WriteAllTextAsync(file, ProgramQuestion.Line(question), cancellationToken);
            List<ProgramAnswer> answers = [];
            ProcessResult result = await FollowAsync(
                Asking(asked, file) with { OutputPath = said }, answers, move, cancellationToken);
            ProgramAnswer? end = ProgramAnswer.LastIn(result.OutputTail, answer => answer.IsEnd);
            return end?.Failed is { } why
                ? throw new SwarmException(
                    end.Code is null ? ErrorCode.TransferFailed : end.ErrorCode, $"{Name}: {Printable.Of(why, 500)}")
                : end is not null && result is { End: ProcessEnd.Exited, ExitCode: 0 } ? answers
                : throw new SwarmException(
                    result.End == ProcessEnd.NotStarted ? ErrorCode.CannotStart : ErrorCode.TransferFailed,
                    $"{Name} did not report that '{asked}' finished: {ProgramPlugin.WhatItDid(result)}");
        }
        finally
        {
            File.Delete(file);
            File.Delete(said);
        }
    }

    // A program that neither prints a line nor writes a byte within the stall timeout is killed.
    private async ValueTask<ProcessResult> FollowAsync(
        ProcessSpec process, List<ProgramAnswer> answers, MoveRequest? move, CancellationToken cancellationToken)
    {
        using CancellationTokenSource stalled = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<ProcessResult> run = tools.Processes.RunAsync(process, stalled.Token).AsTask();
        ProgramLines lines = new(process.OutputPath!);
        long heard = tools.Time.GetTimestamp();
        long hereBytes = 0;
        while (!run.IsCompleted)
        {
            await Task.WhenAny(run, Task.Delay(s_look, tools.Time, CancellationToken.None));
            bool isQuiet = !HasNews() && tools.Time.GetElapsedTime(heard) > tools.StallTimeout;
            long nowBytes = isQuiet ? BytesAt(move) : hereBytes;
            if (isQuiet && nowBytes == hereBytes)
            {
                await stalled.CancelAsync();
            }
            else if (isQuiet)
            {
                (heard, hereBytes) = (tools.Time.GetTimestamp(), nowBytes);
            }
        }

        try
        {
            HasNews();
            ProcessResult result = await run;
            if (result.IsOutputCut)
            {
                // Transferred files are verified anyway, but a truncated listing cannot be trusted.
                return move is not null ? result : throw ToolFailure.OfCutList(Name);
            }

            return !lines.IsUnclear ? result : throw new SwarmException(
                ErrorCode.TransferFailed, $"{Name} printed lines that start like JSON but are invalid");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed, $"{Name} made no progress for {tools.StallTimeout.TotalSeconds} s");
        }

        bool HasNews()
        {
            IReadOnlyList<ProgramAnswer> news = lines.Next();
            answers.AddRange(news);
            foreach (long bytes in news.Select(said => said.MovedBytes ?? 0).Where(bytes => bytes > 0))
            {
                move?.Moved(bytes);
            }

            heard = news.Count > 0 ? tools.Time.GetTimestamp() : heard;
            return news.Count > 0;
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
