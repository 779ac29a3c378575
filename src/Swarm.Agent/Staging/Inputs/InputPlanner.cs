using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Resolves the inputs of one attempt to files, fetches the missing ones and assigns their target paths. An unavailable
/// input throws <see cref="StagingEndedException"/>.
/// </summary>
internal sealed class InputPlanner(
    RunOrder order,
    LocalAgentInfo self,
    LocalFiles local,
    FileAccessRules access,
    DiskContentStore store,
    ContentFetcher fetcher,
    SmallBlobFetcher small,
    RemoteInputs remoteInputs,
    FtpReferences ftp,
    SourceAgents sources,
    ISiteContent sites,
    AgentMailbox mailbox,
    TransferTracker travel,
    ContentPins.Scope pins,
    FileDigestCache digests,
    ManifestCache manifests,
    LoggedFiles logged)
{
    private const int MaxListBytes = 256 << 20;
    private const int MaxOpenFetches = 64;

    private readonly CampaignGraph _graph = order.Graph;
    private readonly string _campaign = order.Activity.Campaign.Text;
    private readonly TransferTracker _transfers = travel;
    private readonly HashSet<int> _gatheredProducers = [];
    private readonly ConcurrentDictionary<DataRef, int> _omitted = [];

    /// <summary>A warning for each planned folder that lacks the files of other users.</summary>
    internal IEnumerable<string> Warnings => _omitted
        .Select(one => ReadableFiles.DescribeOmitted(one.Key, one.Value)).Order(StringComparer.Ordinal);

    /// <summary>Whether it plans for a campaign that is not submitted, and so records nothing.</summary>
    internal bool IsForecast { get; set; }

    /// <summary>The files of an input; those named by a digest are in the store.</summary>
    internal async Task<IReadOnlyList<PlannedFile>> PlanAsync(ActivityInput input, CancellationToken cancellationToken)
    {
        IReadOnlyList<PlannedFile> files = await (input.Mirrors.Count == 0
            ? PlanSourceAsync(input, cancellationToken) : PlanMirroredAsync(input, cancellationToken));
        foreach (PlannedFile file in files.Where(file => file.LocalPath is not null))
        {
            await FileClock.WaitUntilPastAsync(file.WrittenNanos, cancellationToken);
        }

        if (FiredVersions.Covers(_graph, input.Ref))
        {
            await FiredVersions.RequireAsync(input, files, digests, cancellationToken);
        }

        return files;
    }

    /// <summary>The files of each input.</summary>
    internal async Task<IReadOnlyList<PlannedFile>[]> PlanAllAsync(
        IReadOnlyList<ActivityInput> inputs, CancellationToken cancellationToken)
    {
        IReadOnlyList<PlannedFile>[] plans = new IReadOnlyList<PlannedFile>[inputs.Count];
        ILookup<bool, int> isOutput = Enumerable.Range(0, inputs.Count).ToLookup(i => inputs[i].Ref is DataRef.Output);
        await Task.WhenAll([.. isOutput[false].Select(PlanOneAsync), PlanOutputsAsync([.. isOutput[true]])]);
        return plans;

        async Task PlanOutputsAsync(List<int> outputs)
        {
            if (outputs.Count >= SmallBlobFetcher.MinBatchSize && !IsForecast)
            {
                await GatherAsync(outputs.Select(i => inputs[i]), cancellationToken);
            }

            await ForEachAsync(outputs, PlanOneAsync);
        }

        async Task PlanOneAsync(int i) => plans[i] = await PlanAsync(inputs[i], cancellationToken);
    }

    // Starts no more after a failure, because each lost output is only known after a timeout.
    private static Task ForEachAsync<T>(List<T> items, Func<T, Task> fetch) => items.Count <= MaxOpenFetches
        ? Task.WhenAll(items.Select(fetch))
        : Parallel.ForEachAsync(
            items, new ParallelOptions { MaxDegreeOfParallelism = MaxOpenFetches }, (item, _) => new(fetch(item)));

    // If no source delivers, the attempt ends as the first source would have ended it, unless another may yet deliver.
    private async Task<IReadOnlyList<PlannedFile>> PlanMirroredAsync(
        ActivityInput input, CancellationToken cancellationToken)
    {
        ExceptionDispatchInfo? first = null;
        List<ActivityOutcome> down = [];
        foreach (DataRef source in input.Mirrors.Where(ActivityInput.CanBeMirror).Prepend(input.Ref))
        {
            try
            {
                IReadOnlyList<PlannedFile> files =
                    await PlanSourceAsync(
                        input with { Ref = source with { Digest = input.Ref.Digest } }, cancellationToken);
                return files is [{ Digest: { } found }] && input.Ref.WhyNot(found) is { } why
                    ? throw StagingEndedException.Failed(ErrorCode.BadReference, why) : files;
            }
            catch (Exception unavailable) when (unavailable is StagingEndedException or SwarmException)
            {
                if (unavailable is StagingEndedException { Outcome.Outage.Kind: not OutageKind.Permanent } ended)
                {
                    down.Add(ended.Outcome);
                }

                if (first is null || (!IsTransient(first.SourceException) && IsTransient(unavailable)))
                {
                    first = ExceptionDispatchInfo.Capture(unavailable);
                }
            }
        }

        // A wait for a server tries all sources again and again, which a wait for an agent does not.
        if (down.MinBy(one => one.Outage!.Kind == OutageKind.Agent) is { Outage: { } outage } awaited)
        {
            outage = outage with { IsConfirmed = down.Exists(one => one.Outage!.IsConfirmed) };
            throw new StagingEndedException(awaited with { Outage = outage });
        }

        first!.Throw();
        return [];

        static bool IsTransient(Exception failure) =>
            failure is StagingEndedException { Outcome: ActivityOutcome.Released };
    }

    private async Task<IReadOnlyList<PlannedFile>> PlanSourceAsync(
        ActivityInput input, CancellationToken cancellationToken)
    {
        await (input.Ref switch
        {
            DataRef.At own when self.Matches(own.Place) => logged.ProvideAsync(own.Path, cancellationToken),
            DataRef.Folder { Root: NamedFolder.AgentDir } folder =>
                logged.ProvideAsync(RefPath.Join($"{RefPath.Campaigns}/{_campaign}", folder.Path), cancellationToken),
            _ => default,
        });
        switch (input.Ref)
        {
            case DataRef.Relative relative:
                return await PlanBundledAsync(relative, input, cancellationToken);
            case DataRef.Output output:
                return await PlanOutputAsync(output, input, cancellationToken);
            case DataRef.At at when self.Matches(at.Place) && local.Find(at, order.Owner) is { } path:
                return await PlanLocalAsync(path, input, cancellationToken);
            case DataRef.At { Place.Site: not null } at:
                return await PlanAtSiteAsync(at with { Digest = null }, input, cancellationToken);
            case DataRef.At at when await ftp.UrlOfAsync(at, cancellationToken) is { } url:
                return await remoteInputs.PlanAsync(url, input, cancellationToken);
            case DataRef.At at:
                return await PlanAtPeerAsync(at with { Digest = null }, input, cancellationToken);
            case DataRef.Uri { Scheme: "file" or "local" } uri:
                return await PlanInPlaceAsync(
                    local.Find(uri, order.Owner) ?? throw NotFound(input.Ref), input, cancellationToken);
            case DataRef.Folder folder:
                return await PlanLocalAsync(FindInCampaign(folder) ?? throw NotFound(folder), input, cancellationToken);
            case DataRef.Uri uri:
                return await remoteInputs
                    .PlanAsync(uri, input, cancellationToken);
            default:
                throw Invariant.Unreachable(input.Ref);
        }
    }

    /// <summary>The files of an output, by their paths in references to its activity. None is fetched.</summary>
    internal async Task<IReadOnlyList<PlannedFile>> ListAsync(
        DataRef.Output output, CancellationToken cancellationToken)
    {
        (int producer, ProducedOutput produced) = ProducerOf(output);
        ManifestIndex all = await ReadManifestAsync(produced, producer, cancellationToken);
        return SelectFiles(output, new ActivityInput(output, output.Path), all, _graph.Activities[producer]);
    }

    private async Task<List<PlannedFile>> PlanInPlaceAsync(
        string path, ActivityInput input, CancellationToken cancellationToken)
    {
        List<PlannedFile> files = await PlanLocalAsync(path, input, cancellationToken);
        if (!IsForecast && order.Spec.Environment.ContainsKey(UserPaths.InPlaceVariable))
        {
            InputVersions.RequireUnchanged(store.Folders, order.Activity.Campaign, path, files);
        }

        return files;
    }

    private async Task<List<PlannedFile>> PlanLocalAsync(
        string path, ActivityInput input, CancellationToken cancellationToken)
    {
        ReadableFiles found;
        try
        {
            found = await access.ListAsync(order.Owner, path, cancellationToken);
        }
        catch (UnauthorizedAccessException refused)
        {
            throw Unreadable(input.Ref, refused.Message.TrimEnd('.'));
        }

        if (found.Files.Select(file => file.Path).FirstOrDefault(file => !FileCalls.MayRead(file)) is { } closed)
        {
            throw Unreadable(input.Ref, $"access to '{closed}' is denied");
        }

        NoteOmitted(input.Ref, found.Omitted);
        return [.. found.Files.Select(file => Plan(file, RefPath.Join(input.Name, file.RelativePath)))];

        PlannedFile Plan(FoundFile file, string target) => file.Stat.IsFolder
            ? PlannedFile.Of(OutputFile.EmptyDirectory(target), target, input)
            : new PlannedFile(
                target, null, file.Stat.SizeBytes, input.Executable || file.Stat.IsExecutable, file.Path)
            {
                WrittenNanos = file.Stat.WrittenNanos,
                MountSource = found.IsMountable ? path : null,
            };
    }

    private void NoteOmitted(DataRef folder, int count)
    {
        if (count > 0)
        {
            _omitted[folder] = count;
        }
    }

    private StagingEndedException Unreadable(DataRef reference, string why) => StagingEndedException.NotHere(
        ErrorCode.InputMissing,
        $"'{Printable.Of(reference.ToString())}' cannot be read on agent '{self.Agent}' ({Printable.Of(why, 300)}); "
        + "make it readable for the agent's user",
        ErrorCode.NotAllowed);

    private StagingEndedException NotFound(DataRef reference) => StagingEndedException.NotHere(
        ErrorCode.InputMissing,
        $"'{Printable.Of(reference.ToString())}' does not exist on agent '{self.Agent}'; create it there, or let the "
        + "activity run where it is",
        ErrorCode.BadReference).With(StatusFacts.Of(StatusCause.MissingInput));

    private string? FindInCampaign(DataRef.Folder folder)
    {
        string path = folder.Root == NamedFolder.AgentDir
            ? folder.Path
            : RefPath.Join(Slug.Of(order.Spec.Name), folder.Path);
        return SafePath.Find(store.Folders.Campaign(order.Activity.Campaign), path);
    }

    private async Task<IReadOnlyList<PlannedFile>> PlanBundledAsync(
        DataRef.Relative relative, ActivityInput input, CancellationToken cancellationToken)
    {
        await Task.WhenAll(_graph.FilesAt(relative.Path).Select(file => EnsureBundledAsync(file, cancellationToken)));
        return SelectFiles(relative, input, _graph);
    }

    /// <summary>The bundled files that an input reads.</summary>
    internal static List<PlannedFile> SelectFiles(DataRef.Relative relative, ActivityInput input, CampaignGraph graph)
    {
        return [.. graph.FilesAt(relative.Path).Select(Plan)];

        PlannedFile Plan(CarriedFile file) =>
            EmptyFolders.FolderOf(file.Path) is { } folder && file.Path != relative.Path
                ? PlannedFile.Of(OutputFile.EmptyDirectory(folder), TargetOf(folder), input)
                : new(TargetOf(file.Path), file.Digest, file.SizeBytes, input.Executable || file.Executable);

        string TargetOf(string path) => RefPath.Join(input.Name, Rest(path, relative.Path));
    }

    private Task EnsureBundledAsync(CarriedFile file, CancellationToken cancellationToken) => EnsureAsync(
        file.Digest,
        $"the campaign's file '{Printable.Of(file.Path)}' (content {file.Digest.Short})",
        -1,
        () => fetcher.FetchBundledAsync(file, _campaign, cancellationToken));

    private async Task EnsureAsync(Digest digest, string what, int producer, Func<Task<FetchOutcome>> fetch)
    {
        pins.Pin(digest);
        if (store.SizeOf(digest) is not null)
        {
            return;
        }

        await _transfers.BeginAsync();
        RequireFetched(await fetch(), what, producer);
    }

    private (int Index, ProducedOutput Outputs) ProducerOf(DataRef.Output output)
    {
        int producer = _graph.TryFind(output.Activity, out int index) ? index : -1;
        return order.Inputs.TryGetValue(producer, out ProducedOutput? produced)
            ? (producer, produced)
            : throw StagingEndedException.Released(
                ErrorCode.InputMissing, $"'{Printable.Of(output.Activity)}' produced no outputs", producer);
    }

    // The small outputs of many producers come in batches from each agent, and not with two round trips each.
    private Task GatherAsync(IEnumerable<ActivityInput> inputs, CancellationToken cancellationToken)
    {
        (AgentId Holder, int Producer, Digest Digest, long SizeBytes)[] missing =
        [
            .. from input in inputs.Where(input => input.Mirrors.Count == 0)
               let output = (DataRef.Output)input.Ref
               let made = ProducerOf(output)
               where made.Outputs is { Holder.IsSite: false, Manifest: { Files: not null, Content: null } }
               from file in SelectFiles(output, input, made.Outputs.Manifest.Files!, _graph.Activities[made.Index])
               where file.SizeBytes is > 0 and <= SmallBlobFetcher.MaxBatchedBytes
                   && store.SizeOf(file.Digest!.Value) is null
               select (made.Outputs.Holder, made.Index, file.Digest!.Value, file.SizeBytes),
        ];
        _gatheredProducers.UnionWith(missing.Select(file => file.Producer));
        return Task.WhenAll(missing.GroupBy(file => file.Holder).Select(held => FetchSmallAsync(
            held.Select(file => (file.Digest, file.SizeBytes)),
            order.Activity with { Index = held.First().Producer },
            cancellationToken)));
    }

    private async Task<IReadOnlyList<PlannedFile>> PlanOutputAsync(
        DataRef.Output output, ActivityInput input, CancellationToken cancellationToken)
    {
        (int producer, ProducedOutput produced) = ProducerOf(output);
        ManifestIndex all = await ReadManifestAsync(produced, producer, cancellationToken);
        List<PlannedFile> planned = SelectFiles(output, input, all, _graph.Activities[producer]);
        await store.EnsureEmptyBlobAsync(all.EmptyFolders, pins, cancellationToken);
        await store.AddValueAsync(produced.Manifest, pins, cancellationToken);
        await ImportAsync(producer, planned.Select(file => (file.Digest!.Value, file.SizeBytes)), cancellationToken);
        planned.ForEach(file => pins.Pin(file.Digest!.Value));
        List<PlannedFile> missing = await FindMissingAsync(planned, cancellationToken);
        await FetchSmallAsync(
            missing.Select(file => (file.Digest!.Value, file.SizeBytes)),
            order.Activity with { Index = producer },
            cancellationToken);
        await ForEachAsync(missing, file => EnsureOutputAsync(file, produced, producer, cancellationToken));
        if ((missing.Count > 0 || _gatheredProducers.Contains(producer) || produced.Manifest.Files is null)
            && (planned.Count == all.Files.Count || all.WereAllHeld(digest => store.SizeOf(digest) is not null)))
        {
            await mailbox.PostAsync(
                new AgentInput.OutputsHeld(order.Activity with { Index = producer }), cancellationToken);
        }

        return planned;
    }

    // In parallel, because the first lookup of a small blob after a restart hashes it.
    private async Task<List<PlannedFile>> FindMissingAsync(List<PlannedFile> files, CancellationToken cancellationToken)
    {
        bool[] isMissing = new bool[files.Count];
        await FileBatch.ForAsync(files.Count, LookUp, cancellationToken);
        return [.. files.Where((_, i) => isMissing[i])];

        ValueTask LookUp(int index, CancellationToken _)
        {
            isMissing[index] = store.SizeOf(files[index].Digest!.Value) is null;
            return ValueTask.CompletedTask;
        }
    }

    private async Task<ManifestIndex> ReadManifestAsync(
        ProducedOutput produced, int producer, CancellationToken cancellationToken)
    {
        if (produced.Manifest.Files is { } inline)
        {
            return new ManifestIndex(inline);
        }

        PlannedFile list = new("", produced.Manifest.Digest, 0, false);
        await ImportAsync(producer, [(produced.Manifest.Digest, BlobReceiver.UnknownSize)], cancellationToken);
        await EnsureOutputAsync(list, produced, producer, cancellationToken);
        return manifests.GetOrAdd(produced.Manifest.Digest, () => Decode(produced.Manifest.Digest, producer));
    }

    private IReadOnlyList<OutputFile> Decode(Digest manifest, int producer)
    {
        using Stream content = store.TryOpen(manifest)
            ?? throw new SwarmException(ErrorCode.InputMissing, "a manifest is no longer in the store");
        if (content.Length > MaxListBytes)
        {
            throw BadList(producer, $"has {content.Length} bytes");
        }

        byte[] bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        try
        {
            return OutputManifest.Decode(bytes);
        }
        catch (FormatException bad)
        {
            throw BadList(producer, bad.Message);
        }
    }

    private StagingEndedException BadList(int producer, string why) => StagingEndedException.Failed(
        ErrorCode.InputMissing,
        $"the output manifest of '{Printable.Of(_graph.Activities[producer].Name)}' is unusable: {why}");

    /// <summary>The files of a producer that an input reads.</summary>
    /// <exception cref="StagingEndedException">It did not produce them.</exception>
    internal static List<PlannedFile> SelectFiles(
        DataRef.Output output, ActivityInput input, IReadOnlyList<OutputFile> all, ActivitySpec producer) =>
        SelectFiles(output, input, new ManifestIndex(all), producer);

    /// <summary>The same from an index, which several inputs can share.</summary>
    internal static List<PlannedFile> SelectFiles(
        DataRef.Output output, ActivityInput input, ManifestIndex all, ActivitySpec producer)
    {
        if (output.Path.Length == 0 && StepLogs.NamesOf(producer) is [_, ..] logs)
        {
            all = new([.. all.Files.Where(file => !logs.Contains(ResultLayout.FirstSegmentOf(file.Path)))]);
        }

        // A path may begin with the declared output's name or leave it out, as in results/loss.csv or loss.csv.
        List<PlannedFile> chosen = Matching(output.Path, input, all);
        if (chosen.Count == 0 && !IsOptional(output.Path, producer) && all.TopOf(output.Path) is { } top)
        {
            chosen = Matching(RefPath.Join(top, output.Path), input, all);
        }

        return chosen.Count > 0 || output.Path.Length == 0 || IsOptional(output.Path, producer)
            ? chosen
            : throw StagingEndedException.BadInput(
                StatusCause.MissingInput,
                $"'{Printable.Of(output.Activity)}' did not produce '{Printable.Of(output.Path)}'; it produced "
                + Printable.Of(string.Join(", ", all.Files.Take(5).Select(file => file.Path)), 200));
    }

    // An input that names an optional output is absent when that was not written.
    private static bool IsOptional(string path, ActivitySpec producer) =>
        producer.OptionalOutputs.Any(output => RefPath.IsWithin(path, output.BaseName))
        || producer.OutputPatterns.Any(pattern => pattern.IsOptional && new OutputGlob(pattern.Glob).Covers(path));

    private static List<PlannedFile> Matching(string path, ActivityInput input, ManifestIndex all) =>
    [
        .. all.Within(path)
            .Select(file => PlannedFile.Of(file, RefPath.Join(input.Name, Rest(file.Path, path)), input)),
    ];

    private Task EnsureOutputAsync(
        PlannedFile file, ProducedOutput produced, int producer, CancellationToken cancellationToken)
    {
        Digest digest = file.Digest!.Value;
        DataRequest need = new(0, digest, null, file.SizeBytes) { Producer = order.Activity with { Index = producer } };
        return EnsureAsync(
            digest,
            $"{(file.Target.Length == 0 ? "a file" : $"'{Printable.Of(file.Target)}'")} of activity "
            + $"'{Printable.Of(_graph.Activities[producer].Name)}' "
            + $"(content {digest.Short}), made by agent '{produced.Holder}'",
            producer,
            () => fetcher.FetchAsync(need, _campaign, cancellationToken));
    }

    private async Task<IReadOnlyList<PlannedFile>> PlanAtPeerAsync(
        DataRef.At at, ActivityInput input, CancellationToken cancellationToken)
    {
        await _transfers.BeginAsync();
        DataRequest need = new(0, null, at, 0) { Reader = order.Owner };
        FetchOutcome outcome = await sources.FetchAsync(
            at, () => fetcher.FetchAsync(need, _campaign, cancellationToken), cancellationToken);
        if (outcome.IsDenied)
        {
            throw StagingEndedException.BadInput(
                StatusCause.MissingInput,
                $"'{Printable.Of(at.ToString())}' does not exist on '{at.Place}', or may not be read there; write the "
                + "path as it is below that agent's root");
        }

        if (outcome.Code == ErrorCode.NotAllowed)
        {
            throw new SwarmException(outcome.Code, $"'{Printable.Of(at.ToString())}': {outcome.Reason}");
        }

        RequireFetched(outcome, $"'{Printable.Of(at.ToString())}'", -1);
        NoteOmitted(at, outcome.OmittedFiles);
        pins.Pin(outcome.Digest);
        IReadOnlyList<OutputFile>? folder = await ReadFolderListAsync(outcome.Digest, at, cancellationToken);
        if (folder is null)
        {
            bool executable = input.Executable || outcome.Executable;
            return [new PlannedFile(input.Name, outcome.Digest, outcome.Bytes, executable)];
        }

        return await PlanListedAsync(folder, at, input, cancellationToken);
    }

    // The inputs of a delegated campaign were imported before it was admitted.
    private async Task ImportAsync(
        int producer, IEnumerable<(Digest Digest, long SizeBytes)> files, CancellationToken cancellationToken)
    {
        if (order.Inputs[producer] is not { Holder.IsSite: true, IsBroughtHome: false } || order.Owner.Site is not null)
        {
            return;
        }

        await _transfers.BeginAsync();
        try
        {
            _transfers.Add(
                await sites.ImportAsync(order.Activity with { Index = producer }, files, cancellationToken));
        }
        catch (SwarmException failure)
        {
            throw StagingEndedException.Released(
                failure.Code,
                $"the outputs of '{Printable.Of(_graph.Activities[producer].Name)}': {failure.Message}",
                failure.Code == ErrorCode.InputMissing ? producer : -1);
        }
    }

    private async Task<IReadOnlyList<PlannedFile>> PlanAtSiteAsync(
        DataRef.At at, ActivityInput input, CancellationToken cancellationToken)
    {
        await _transfers.BeginAsync();
        IReadOnlyList<OutputFile> files = await sites.ImportAsync(at, order.Owner, _campaign, cancellationToken);
        return await PlanListedAsync(files, at, input, cancellationToken);
    }

    private async Task<IReadOnlyList<PlannedFile>> PlanListedAsync(
        IReadOnlyList<OutputFile> folder, DataRef.At at, ActivityInput input, CancellationToken cancellationToken)
    {
        await store.EnsureEmptyBlobAsync(folder, pins, cancellationToken);
        await FetchSmallAsync(folder.Select(file => (file.Digest, file.SizeBytes)), null, cancellationToken);
        await Task.WhenAll(folder.Select(file => EnsureFromPeerAsync(file, at, cancellationToken)));
        return [.. folder.Select(file => PlannedFile.Of(file, RefPath.Join(input.Name, file.Path), input))];
    }

    private async Task<IReadOnlyList<OutputFile>?> ReadFolderListAsync(
        Digest digest, DataRef.At at, CancellationToken cancellationToken)
    {
        using Stream content = store.TryOpen(digest)
            ?? throw new SwarmException(ErrorCode.InputMissing, $"'{at}' is no longer in the store");
        try
        {
            return await FolderList.ReadAsync(content, cancellationToken);
        }
        catch (FormatException bad)
        {
            throw StagingEndedException.Failed(
                ErrorCode.InputMissing, $"the list of '{at}' is unusable: {bad.Message}");
        }
    }

    private Task EnsureFromPeerAsync(OutputFile file, DataRef.At at, CancellationToken cancellationToken) =>
        EnsureAsync(
        file.Digest,
        $"'{Printable.Of(file.Path)}' of '{Printable.Of(at.ToString())}'",
        -1,
        () => fetcher.FetchAsync(file.Digest, file.SizeBytes, _campaign, cancellationToken));

    private Task FetchSmallAsync(
        IEnumerable<(Digest Digest, long SizeBytes)> contents, ActivityId? madeBy, CancellationToken cancellationToken)
    {
        (Digest Digest, long SizeBytes)[] all = [.. contents];
        Array.ForEach(all, one => pins.Pin(one.Digest));
        return small.FetchAsync(all, madeBy, _transfers, _campaign, cancellationToken);
    }

    private void RequireFetched(FetchOutcome outcome, string what, int producer)
    {
        if (outcome.Succeeded)
        {
            _transfers.Add(outcome.Moved.Claim());
            return;
        }

        if (outcome.Code == ErrorCode.DiskFull)
        {
            throw StagingEndedException.Failed(outcome.Code, outcome.Reason, outcome.Outage);
        }

        bool hasNoHolder = outcome.Code == ErrorCode.InputMissing;
        throw StagingEndedException.Released(
            outcome.Code,
            hasNoHolder ? $"no reachable agent holds {what}" : $"{what} could not be fetched: {outcome.Reason}",
            hasNoHolder ? producer : -1);
    }

    private static string Rest(string path, string root) =>
        path.Length == root.Length ? "" : root.Length == 0 ? path : path[(root.Length + 1)..];
}
