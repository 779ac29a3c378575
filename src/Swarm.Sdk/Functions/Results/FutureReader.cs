using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Values;
using Swarm.Sdk.Steering;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Functions.Results;

/// <summary>Waits for a future in the campaign's program, and downloads its value.</summary>
internal sealed class FutureReader(
    CampaignRun run, OpenCampaign? open, Type type, bool hasAttachments, string[] activities)
{
    private const int MaxFetches = 8;

    internal static Task<T> ReadAsync<T>(Future future, CancellationToken cancellationToken) => StepReader.WaitAsync(
        future.Activity,
        Wanted.Value,
        open => ReadAsync<T>(future, open, cancellationToken),
        cancellationToken);

    private static async Task<T> ReadAsync<T>(Future future, OpenCampaign? open, CancellationToken cancellationToken)
    {
        (Activity activity, CallDraft call) = (future.Activity, future.Call);
        string[] names = StepReader.ActivitiesOf(activity);
        FutureReader reader = new(activity.Campaign.LatestRun!, open, typeof(T), call.HasAttachments, names);
        object?[][] values = new object?[names.Length][];

        // An open campaign stops at a result that cannot be read, which a wait that was given up must not cause.
        cancellationToken = open is null ? cancellationToken : default;
        await (names.Length == 1 ? ReadOneAsync(0, cancellationToken).AsTask() : Parallel.ForAsync(
            0,
            names.Length,
            new ParallelOptions { MaxDegreeOfParallelism = MaxFetches, CancellationToken = cancellationToken },
            ReadOneAsync)).ConfigureAwait(false);
        return (T)(call.Mode != CallMode.Map ? values[0][0]
            : Source.ArrayOf(values.SelectMany(lists => lists).SelectMany(Source.Cast), call.ResultType))!;

        async ValueTask ReadOneAsync(int i, CancellationToken token) =>
            values[i] = await reader.ReadAsync(names[i], call.IsReadFromJoin, token).ConfigureAwait(false);
    }

    private async Task<object?[]> ReadAsync(string activity, bool isJoin, CancellationToken cancellationToken)
    {
        if ((open is null ? run.Values.Take(activity) : open.Ends.Of(activity)!.Value) is { IsEmpty: false } logged)
        {
            using MemoryStream json = new(logged.ToArray());
            return [new ValueReader("").Read(json, type)];
        }

        // A map without survivors has no file to locate, which must not count as a lost value.
        if (open is null && isJoin
            && (await run[activity].ShowAsync(cancellationToken).ConfigureAwait(false)).HasNoOutputs)
        {
            return [];
        }

        try
        {
            StepReader files = new(run, open, new(activity, isJoin || hasAttachments ? "" : ValueFiles.Value));
            OutputFile[]? seen = open is null ? null : await files.FindAsync(true, activities).ConfigureAwait(false);
            return await run.Holders.FetchAsync(
                activity,
                seen is null ? activities : [],
                () => FetchAsync(activity, isJoin, files, seen, cancellationToken),
                () => run.Ends.RequireCompletedAsync(activity, isForValue: true, cancellationToken),
                cancellationToken).ConfigureAwait(false);
        }
        catch (IOException refused)
        {
            throw new SwarmException(
                ErrorCode.DiskFull,
                $"The value of '{Printable.Of(activity, 60)}' cannot be received ({refused.Message}). Its files and "
                + "arrays need room in TMPDIR, and the rest may have 2 GiB as JSON. Run the file again with --id "
                + $"{run.Id} and another TMPDIR, or use 'swarm data get {run.Id}/{Printable.Of(activity)} DIR'.",
                refused);
        }
    }

    // A program may await thousands of futures at once.
    private async Task<object?[]> FetchAsync(
        string activity, bool isJoin, StepReader reader, OutputFile[]? seen, CancellationToken cancellationToken)
    {
        DataHandle output = run[activity].Output;
        object?[] values = [];
        await run.Client.Connection.Fetches.RunAsync(
            FetchSlots.MediumBytes,
            async () => values = isJoin || hasAttachments || seen is not null
                ? await DownloadAsync(
                    seen ?? (await output.LocateAsync(cancellationToken).ConfigureAwait(false)).Files,
                    isJoin,
                    reader,
                    cancellationToken).ConfigureAwait(false)
                : [await FetchAsync(output[ValueFiles.Value].Reference, null, new(""), cancellationToken)
                    .ConfigureAwait(false)],
            cancellationToken).ConfigureAwait(false);
        await (open is null ? run.Values.ConfirmAsync(activity, cancellationToken) : Task.CompletedTask)
            .ConfigureAwait(false);
        return values;
    }

    private async Task<object?[]> DownloadAsync(
        IReadOnlyList<OutputFile> files, bool isJoin, StepReader reader, CancellationToken cancellationToken)
    {
        ILookup<string, OutputFile> parts = files.ToLookup(file => isJoin ? $"{file.Path.Split('/')[0]}/" : "");
        string folder = files.Any(file => file.Path.Contains(ValueFiles.Attachments, StringComparison.Ordinal))
            ? reader.Folder : "";
        List<object?> values = [];
        try
        {
            foreach (IGrouping<string, OutputFile> part in parts.OrderBy(one => one.Key, StringComparer.Ordinal))
            {
                values.Add(await DownloadAsync(part.Key, part, $"{folder}/{values.Count}", cancellationToken)
                    .ConfigureAwait(false));
            }
        }
        catch when (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
            throw;
        }

        return [.. values];
    }

    private async Task<object?> DownloadAsync(
        string prefix, IEnumerable<OutputFile> files, string folder, CancellationToken cancellationToken)
    {
        OutputFile[] attachments =
            [.. files.Where(file => RefPath.IsWithin(file.Path, prefix + ValueFiles.Attachments))];
        ValueReader reader = new(attachments.Length == 0 ? "" : folder);
        ParallelOptions options = new() { MaxDegreeOfParallelism = MaxFetches, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(attachments, options, async (attachment, token) =>
        {
            string path = reader.PathOf(attachment.Path[prefix.Length..]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using FileStream file = File.Create(path);
            await new Wire.ResumingFetch(run.Client.Connection, $"{attachment.Digest}", file) { LeavesHoles = true }
                .RunAsync(attachment.Digest, token).ConfigureAwait(false);
        }).ConfigureAwait(false);

        Digest digest = files.First(file => file.Path == prefix + ValueFiles.Value).Digest;
        object? value = await FetchAsync($"{digest}", digest, reader, cancellationToken).ConfigureAwait(false);

        // The arrays are in memory now, while each file of the value is in a subfolder.
        string[] arrays = attachments.Length == 0 ? [] : Directory.GetFiles(reader.PathOf(ValueFiles.Attachments));
        Array.ForEach(arrays, File.Delete);
        return value;
    }

    private async Task<object?> FetchAsync(
        string reference, Digest? expected, ValueReader reader, CancellationToken cancellationToken)
    {
        using MemoryStream json = new();
        await run.Client.FetchAsync(reference, expected, json, cancellationToken).ConfigureAwait(false);
        json.Position = 0;
        return reader.Read(json, type);
    }
}
