using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Values;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Functions.Results;

/// <summary>Waits for a future in the campaign's program, and downloads its value.</summary>
internal sealed class FutureReader(CampaignRun run, Type type, bool hasAttachments, string[] activities)
{
    private const int MaxFetches = 8;

    internal static async Task<T> ReadAsync<T>(Future future, CancellationToken cancellationToken)
    {
        (Activity activity, CallDraft call) = (future.Activity, future.Call);
        if (activity.Campaign.LatestRun is not { } run)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(activity.Name, 60)}' cannot be awaited. " + (activity.Campaign.Parent is null
                    ? "Call 'await campaign.DispatchAsync()' first, or pass the future itself to the next step."
                    : "It is in the body of a block; read the block's output in a function."));
        }

        bool isJoin = call.IsReadFromJoin;
        string[] names = call.Mode == CallMode.Map && !isJoin
            ? [.. Batches.Of(activity.Draft).Select(batch => batch.Name)] : [activity.Name];
        FutureReader reader = new(run, typeof(T), call.HasAttachments, names);
        object?[][] values = new object?[names.Length][];
        await Parallel.ForAsync(
            0,
            names.Length,
            new ParallelOptions { MaxDegreeOfParallelism = MaxFetches, CancellationToken = cancellationToken },
            async (i, token) => values[i] = await reader.ReadAsync(names[i], isJoin, token).ConfigureAwait(false))
            .ConfigureAwait(false);
        return (T)(call.Mode != CallMode.Map ? values[0][0]
            : Source.ArrayOf(values.SelectMany(lists => lists).SelectMany(Source.Cast), call.ResultType))!;
    }

    private async Task<object?[]> ReadAsync(string activity, bool isJoin, CancellationToken cancellationToken)
    {
        if (!await run.Ends.WaitAsync(activity, cancellationToken).ConfigureAwait(false))
        {
            await RequireCompletedAsync(activity, cancellationToken).ConfigureAwait(false);
        }

        if (run.Values.Take(activity) is { IsEmpty: false } logged)
        {
            using MemoryStream json = new(logged.ToArray());
            return [new ValueReader("").Read(json, type)];
        }

        // A map without survivors has no file to locate, which must not count as a lost value.
        if (isJoin && (await run[activity].ShowAsync(cancellationToken).ConfigureAwait(false)).HasNoOutputs)
        {
            return [];
        }

        try
        {
            return await run.Holders.FetchAsync(
                activity,
                activities,
                () => FetchAsync(activity, isJoin, cancellationToken),
                () => RequireCompletedAsync(activity, cancellationToken),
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
    private async Task<object?[]> FetchAsync(string activity, bool isJoin, CancellationToken cancellationToken)
    {
        DataHandle output = run[activity].Output;
        object?[] values = [];
        await run.Client.Connection.Fetches.RunAsync(
            FetchSlots.MediumBytes,
            async () => values = isJoin || hasAttachments
                ? await ListAndDownloadAsync(output, isJoin, cancellationToken).ConfigureAwait(false)
                : [await FetchAsync(output[ValueFiles.Value].Reference, null, new(""), cancellationToken)
                    .ConfigureAwait(false)],
            cancellationToken).ConfigureAwait(false);
        await run.Values.ConfirmAsync(activity, cancellationToken).ConfigureAwait(false);
        return values;
    }

    private async Task<object?[]> ListAndDownloadAsync(
        DataHandle output, bool isJoin, CancellationToken cancellationToken)
    {
        DataPlaces places = await output.LocateAsync(cancellationToken).ConfigureAwait(false);
        ILookup<string, OutputFile> parts = places.Files.ToLookup(file => isJoin ? $"{file.Path.Split('/')[0]}/" : "");
        string folder = places.Files.Any(file => file.Path.Contains(ValueFiles.Attachments, StringComparison.Ordinal))
            ? Path.Combine(AwaitedFiles.Folder, Path.GetRandomFileName()) : "";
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

    // The failure in the events may have been retried since, if the campaign was dispatched with an id before.
    private async Task RequireCompletedAsync(string activity, CancellationToken cancellationToken)
    {
        while (true)
        {
            List<ActivitySummary> all = await run.Client.ListActivitiesAsync(run.Id, null, cancellationToken)
                .ToListAsync(cancellationToken).ConfigureAwait(false);
            switch (all.Find(one => one.Name == activity))
            {
                case null:
                    throw new SwarmException(
                        ErrorCode.UnknownActivity,
                        $"'{Printable.Of(activity, 60)}' has no value, because it is not in the dispatched campaign. "
                        + "Add it before DispatchAsync(), and do not leave it out with --until.");
                case { State: ActivityState.Completed }:
                    return;
                case { } ended when ended.State.IsFinal():
                    throw FailureOf(ended, all.ToDictionary(one => one.Index));
                default:
                    await run.Ends.WaitForCampaignAsync(cancellationToken).ConfigureAwait(false);
                    await run.Completion.WaitAsync(cancellationToken).ConfigureAwait(false);
                    break;
            }
        }
    }

    private static FunctionException FailureOf(ActivitySummary awaited, Dictionary<int, ActivitySummary> all)
    {
        ActivitySummary cause = awaited;
        while (cause.State == ActivityState.Skipped && cause.Parents.Select(index => all[index])
            .Where(parent => parent.State > ActivityState.Completed).MinBy(parent => parent.State) is { } earlier)
        {
            cause = earlier;
        }

        string reason = MessageLayout.Headline(cause.Message);
        string subject = cause == awaited ? "" : $"'{Printable.Of(awaited.Name, 60)}' did not run, because ";
        string verb = cause.State == ActivityState.Failed ? "failed" : $"was {cause.State}".ToLowerInvariant();
        return new FunctionException(
            cause.State == ActivityState.Failed ? cause.Code : ErrorCode.Canceled,
            $"{subject}'{Printable.Of(cause.Name, 60)}' {verb}{(reason.Length > 0 ? ": " : ".")}{reason}",
            cause.Name,
            cause.Facts);
    }
}
