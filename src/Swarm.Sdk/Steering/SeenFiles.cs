using System.Collections.Concurrent;
using System.Text;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Records the outputs that the program reads or lists as bundled files of its campaign, before it sees them. They
/// then outlive their agents, and a replay gets the same even if their step has run again.
/// </summary>
/// <param name="client">The connection.</param>
/// <param name="replay">Has the records of earlier runs.</param>
/// <param name="record">Appends bundled files whose content is stored.</param>
internal sealed class SeenFiles(ProgramClient client, Replay replay, Func<CarriedFile[], Task> record)
{
    private const string Folder = UserPaths.SeenFolder;
    private const int MaxAtOnce = 8;

    private static readonly Digest s_nothing = Digest.Of([]);

    private readonly ConcurrentDictionary<string, Lazy<Task<OutputFile[]>>> _seen = [];

    // A record is the file KEY, which is empty, and the files below KEY.files.
    private ILookup<string, CarriedFile> Earlier => field ??= replay.Files.Values
        .Where(file => RefPath.IsWithin(file.Path, Folder)).ToLookup(file => file.Path.Split('/')[1].Split('.')[0]);

    /// <summary>A name for a reading of an output that is the same in each run.</summary>
    internal static string KeyOf(DataRef.Output output, bool withContent) =>
        $"{Digest.Of(Encoding.UTF8.GetBytes($"{withContent} {output}"))}"[^24..];

    /// <summary>The files at or below the path of an output, as the program has first seen them.</summary>
    /// <param name="output">The output.</param>
    /// <param name="withContent">Whether the program reads them. Otherwise only their paths count.</param>
    /// <param name="find">Lists them now and gives them to its argument, again if their content is lost.</param>
    internal Task<OutputFile[]> GetAsync(
        DataRef.Output output, bool withContent, Func<Func<OutputFile[], Task>, Task<OutputFile[]>> find) =>
#pragma warning disable VSTHRD011 // The search needs no particular thread.
        _seen.GetOrAdd(KeyOf(output, withContent), key => new(() => FindAsync(key, output, withContent, find)))
            .Value;
#pragma warning restore VSTHRD011

    private async Task<OutputFile[]> FindAsync(
        string key, DataRef.Output output, bool withContent, Func<Func<OutputFile[], Task>, Task<OutputFile[]>> find)
    {
        string below = $"{Folder}/{key}.files/";
        CarriedFile[] files = [.. Earlier[key]];
        if (files.Length == 0)
        {
            OutputFile[] found = await find(now => KeepAsync(withContent ? now : [])).ConfigureAwait(false);
            files =
            [
                new($"{Folder}/{key}", 0, s_nothing, false),
                .. found.Select(file => withContent
                    ? new CarriedFile(below + file.Path, file.SizeBytes, file.Digest, file.Executable)
                    : new CarriedFile(below + file.Path, 0, s_nothing, false)),
            ];
            await client.StoreNothingAsync().ConfigureAwait(false);
            await record(withContent ? [.. files, ProgramReads.MarkOf(key, output)] : files).ConfigureAwait(false);
        }

        return
        [
            .. files.Where(file => file.Path.StartsWith(below, StringComparison.Ordinal))
                .OrderBy(file => file.Path, StringComparer.Ordinal)
                .Select(one => new OutputFile(one.Path[below.Length..], one.SizeBytes, one.Digest, one.Executable)),
        ];
    }

    private Task KeepAsync(OutputFile[] files) => Parallel.ForEachAsync(
        files.DistinctBy(file => file.Digest),
        new ParallelOptions { MaxDegreeOfParallelism = MaxAtOnce },
        async (file, token) => await client.KeepAsync(file, token).ConfigureAwait(false));
}
