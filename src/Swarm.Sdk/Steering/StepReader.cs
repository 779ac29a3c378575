using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>Waits for a step in the campaign's program, and finds the files of one of its outputs.</summary>
/// <param name="run">The campaign.</param>
/// <param name="open">The same if its program has opened it; else null.</param>
/// <param name="output">The output.</param>
internal sealed class StepReader(CampaignRun run, OpenCampaign? open, DataRef.Output output)
{
    /// <summary>A folder for the files that are downloaded.</summary>
    internal string Folder => open is null ? Path.Combine(AwaitedFiles.Folder, Path.GetRandomFileName())
        : AwaitedFiles.FolderFor(run.Id, SeenFiles.KeyOf(output, withContent: true));

    /// <summary>The activities that have the results of a step.</summary>
    internal static string[] ActivitiesOf(Activity step) =>
        step.Draft.Call is { Mode: CallMode.Map, IsReadFromJoin: false }
            ? [.. Batches.Of(step.Draft).Select(batch => batch.Name)] : [step.Name];

    /// <summary>Waits until a step has completed, and then reads something. A failure is that of the task.</summary>
    internal static Task<T> WaitAsync<T>(
        Activity step, Wanted wanted, Func<OpenCampaign?, Task<T>> read, CancellationToken cancellationToken)
    {
        if (step.Campaign.IsWhole)
        {
            return WaitInDispatchedAsync();
        }

        TaskCompletionSource<T> result = new();
        step.Campaign.WhenOpen(
            step.Name,
            open => open.Wait(
                () => new Waiter<T>(step.Name, ActivitiesOf(step), () => read(open), result) { Wanted = wanted },
                cancellationToken),
            refusal => result.TrySetException(refusal));
        return result.Task;

        async Task<T> WaitInDispatchedAsync()
        {
            bool isForValue = wanted == Wanted.Value;
            await Parallel.ForEachAsync(
                ActivitiesOf(step),
                new ParallelOptions { MaxDegreeOfParallelism = int.MaxValue, CancellationToken = cancellationToken },
                async (name, token) => await step.Campaign.LatestRun!.Ends.RequireAsync(name, isForValue, token)
                    .ConfigureAwait(false)).ConfigureAwait(false);
            return await read(null).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The same for an output.</summary>
    internal static Task<T> ReadAsync<T>(Output output, Func<StepReader, Task<T>> read, CancellationToken token) =>
        output.Owner is { } step && ActivitiesOf(step) is [var only] && only == step.Name
            ? WaitAsync(step, Wanted.Files, open => read(new(step.Campaign.LatestRun!, open, output.Reference)), token)
            : Task.FromException<T>(new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of($"{output.Reference}")}' is not the output of one step. Inside a function, read its "
                + "Path; for a map, let the function return what the program needs."));

    /// <summary>The files at or below its path, which stay the same for an open campaign.</summary>
    /// <param name="withContent">Whether the program is going to read them.</param>
    /// <param name="together">The activities to compute again together if they are lost.</param>
    internal Task<OutputFile[]> FindAsync(bool withContent, string[] together)
    {
        return open is null ? FindNowAsync(_ => Task.CompletedTask)
            : open.Seen.GetAsync(output, withContent, FindNowAsync);

        Task<OutputFile[]> FindNowAsync(Func<OutputFile[], Task> keep) => run.Holders.FetchAsync(
            output.Activity,
            together,
            async () =>
            {
                DataHandle whole = run[output.Activity].Output;
                OutputFile[] files =
                    (await run[output.Activity].ShowAsync().ConfigureAwait(false)).HasNoOutputs ? []
                    : [.. (await whole.LocateAsync().ConfigureAwait(false)).Files.Where(IsInOutput)];
                await keep(files).ConfigureAwait(false);
                return files;
            },
            () => run.Ends.RequireCompletedAsync(output.Activity, isForValue: false, default),
            default);
    }

    internal async Task<IReadOnlyList<string>> ListAsync() =>
    [
        .. (await FindAsync(withContent: false, [output.Activity]).ConfigureAwait(false))
            .Select(file => file.Path[output.Path.Length..].TrimStart('/')).Order(StringComparer.Ordinal),
    ];

    internal async Task<string> ReadTextAsync()
    {
        using MemoryStream content = new();
        await FetchAsync(await FindOneAsync().ConfigureAwait(false), content).ConfigureAwait(false);
        try
        {
            return TextDecoding.Decode(content);
        }
        catch (FormatException unusable)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of($"{output}")}' {unusable.Message}. Let the step write UTF-8, or get the "
                + "file's bytes with DownloadAsync().",
                unusable);
        }
    }

    internal async Task<FileInfo> DownloadAsync()
    {
        OutputFile file = await FindOneAsync().ConfigureAwait(false);
        string path = Path.Combine(Directory.CreateDirectory(Folder).FullName, RefPath.BaseName(file.Path));
        string part = $"{path}.{Path.GetRandomFileName()}";
        using (FileStream content = File.Create(part))
        {
            await FetchAsync(file, content).ConfigureAwait(false);
        }

        File.Move(part, path, overwrite: true);
        return new FileInfo(path);
    }

    private bool IsInOutput(OutputFile file) => output.Path.Length == 0 || RefPath.IsWithin(file.Path, output.Path);

    private Task<Stream> FetchAsync(OutputFile file, Stream content) => run.Holders.FetchAsync(
        output.Activity,
        [],
        async () =>
        {
            content.SetLength(0);
            await new ResumingFetch(run.Client.Connection, $"{file.Digest}", content).RunAsync(file.Digest, default)
                .ConfigureAwait(false);
            return content;
        },
        () => Task.CompletedTask,
        default);

    // The names come first, so that a folder is not kept only to be refused.
    private async Task<OutputFile> FindOneAsync() =>
        await FindAsync(withContent: false, [output.Activity]).ConfigureAwait(false) is { Length: not 1 } all
            ? throw new StepException(
                ErrorCode.BadReference,
                $"'{Printable.Of(RefPath.Join(output.Activity, output.Path))}' " + (all.Length == 0
                    ? "was not written. ListAsync() gives the files of an output."
                    : $"has {all.Length} files. Name one, as in Output[\"{Printable.Of(all[0].Path)}\"]."),
                output.Activity,
                StatusFacts.None)
            : (await FindAsync(withContent: true, [output.Activity]).ConfigureAwait(false))[0];
}
