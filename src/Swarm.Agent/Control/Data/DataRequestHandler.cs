using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Data;

/// <summary>Handles control API requests to upload, download and locate data.</summary>
internal sealed class DataRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    JetStreamEventLog eventLog,
    DataFabric fabric,
    DiskContentStore store,
    OutputPageReader outputPages,
    CopyFinder copies,
    ContentAccess access,
    LeftoverIndex leftovers,
    LogRoom logRoom,
    UploadReplicator replicator)
{
    private const int MaxNamed = 10;
    private const int ChunkBytes = 256 * 1024;
    private const int MinChunkBytes = 4096;

    internal async Task<V1.PutReply> PutAsync(
        IAsyncEnumerable<V1.PutChunk> chunks, CampaignOwner caller, CancellationToken cancellationToken)
    {
        long maxBytes = await reader.QueryAsync(
            (core, _) => CampaignAccess.MaxUploadBytes(caller, core.Queries.View), cancellationToken);
        Directory.CreateDirectory(fabric.Folders.Partial);
        string path = Path.Combine(fabric.Folders.Partial, $"put-{Guid.CreateVersion7():N}");
        (CampaignId? campaign, V1.Digest? known) = (null, null);
        try
        {
            await using (FileStream file = new(path, FileMode.CreateNew, FileAccess.Write))
            {
                await foreach (V1.PutChunk chunk in chunks.WithCancellation(cancellationToken))
                {
                    campaign = CampaignId.TryParse(chunk.Campaign, out CampaignId id) ? id : campaign;
                    known ??= chunk.KnownDigest;
                    if (file.Position + chunk.Content.Length > maxBytes)
                    {
                        throw new SwarmException(
                            ErrorCode.NotAllowed,
                            $"no agent's 'allow' stores more than {maxBytes} bytes for {caller}: ask an operator for a "
                            + "higher quota");
                    }

                    LogReserve.RequireRoom(path, chunk.Content.Length);
                    await file.WriteAsync(chunk.Content.Memory, cancellationToken);
                }
            }

            if (known is not null)
            {
                return await ConfirmAsync(ModelCodec.Decode(known), maxBytes, campaign, caller, cancellationToken);
            }

            using ContentPins.Scope use = store.BeginPinScope();
            OutputFile taken = await store.ImportFileAsync(path, use, cancellationToken);
            return await ReceiptForAsync(taken.Digest, taken.SizeBytes, campaign, caller, cancellationToken);
        }
        catch (IOException failure) when (DiskFailure.IsFull(failure))
        {
            throw DiskFailure.Of(failure, path);
        }
        finally
        {
            File.Delete(path);
        }
    }

    internal async IAsyncEnumerable<V1.FetchChunk> FetchAsync(
        V1.FetchRequest request,
        CampaignOwner caller,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The path may have been listed at another agent, or before a restart.
        if (request.ListedBy.Length > 0 && Digest.TryParse(request.Reference, out Digest listed)
            && !fabric.Grants.Allows(caller, listed))
        {
            await LocateAsync(new V1.LocateRequest { Reference = request.ListedBy }, caller, cancellationToken);
        }

        if (!Digest.TryParse(request.Reference, out _) && !request.Reference.Contains("://", StringComparison.Ordinal)
            && (await FindOutputAsync(request.Reference, caller, cancellationToken)).Activity.Outputs
                is { Content: { } value, Files: [{ } logged] } && request.Offset <= (ulong)value.Length)
        {
            yield return new V1.FetchChunk { File = ModelCodec.Encode(logged) };
            yield return new V1.FetchChunk { Content = ByteString.CopyFrom(value.AsSpan((int)request.Offset)) };
            yield break;
        }

        (OutputFile file, _) = await ResolveAsync(request.Reference, caller, cancellationToken);
        await using ServedStream content = fabric.OpenBlob(file.Digest, (long)request.Offset, verifies: true)
            ?? throw new SwarmException(ErrorCode.InputMissing, $"'{Printable.Of(request.Reference)}' is gone");
        yield return new V1.FetchChunk { File = ModelCodec.Encode(file), ModeMask = content.ModeMask };
        byte[] buffer = new byte[Math.Clamp(file.SizeBytes, MinChunkBytes, ChunkBytes)];
        int count;
        while ((count = await content.ReadAsync(buffer, cancellationToken)) > 0)
        {
            yield return new V1.FetchChunk { Content = ByteString.CopyFrom(buffer, 0, count) };
        }
    }

    // Reads synchronously: for files this small, switching threads costs more than the read.
    internal V1.FetchBatchReply FetchBatch(
        V1.FetchBatchRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        V1.FetchBatchReply reply = new();
        long freeBytes = WireProtocol.MaxBatchBytes;
        foreach (Digest digest in request.Digests.Take(WireProtocol.MaxBatchFiles).Select(ModelCodec.Decode)
            .Where(digest => fabric.Grants.Allows(caller, digest)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            using ServedStream? content = fabric.OpenBlob(digest, 0, verifies: true);
            long sizeBytes = request.WithoutContent ? 0 : content?.Length ?? 0;
            if (content is null || sizeBytes > freeBytes)
            {
                continue;
            }

            byte[] bytes = new byte[sizeBytes];
            content.ReadExactly(bytes);
            freeBytes -= sizeBytes;
            reply.Files.Add(new V1.FetchChunk
            {
                File = new() { Digest = ModelCodec.Encode(digest), SizeBytes = (ulong)content.Length },
                Content = UnsafeByteOperations.UnsafeWrap(bytes),
                ModeMask = content.ModeMask,
            });
        }

        return reply;
    }

    internal async Task<V1.LocateReply> LocateAsync(
        V1.LocateRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        V1.LocateReply reply = new();
        if (Digest.TryParse(request.Reference, out _) || request.Reference.Contains("://", StringComparison.Ordinal))
        {
            // Holders are only discovered by fetching the content, which also copies it to this agent.
            (OutputFile file, reply.Warning) = await ResolveAsync(request.Reference, caller, cancellationToken);
            IReadOnlyList<OutputFile>? folder = await FolderAtAsync(request.Reference, file, cancellationToken);
            access.Grant(caller, (folder ?? [file]).Select(one => one.Digest));
            reply.EmptyDirectories.AddRange(folder?.Where(one => one.IsDirectory).Select(one => one.Path) ?? []);
            foreach (OutputFile one in folder?.Where(one => !one.IsDirectory) ?? [file])
            {
                reply.Files.Add(ModelCodec.Encode(one));
                if (folder is null || LocalSizeOf(one.Digest) is not null)
                {
                    reply.Locations.Add(Location(facts.Agent, one.Digest, one.SizeBytes));
                }
            }

            return reply;
        }

        (ActivitySnapshot activity, bool hasCopies, IReadOnlyList<OutputFile> files) =
            await FindOutputAsync(request.Reference, caller, cancellationToken);
        reply.EmptyDirectories.AddRange(files.Where(file => file.IsDirectory).Select(file => file.Path));
        files = [.. files.Where(file => !file.IsDirectory)];
        reply.Files.AddRange(files.Select(ModelCodec.Encode));
        access.Grant(caller, files.Select(file => file.Digest));

        // A producer that has lost a long manifest must find that first.
        Digest[] list = activity.Outputs is { Files: null } outputs ? [outputs.Digest] : [];
        ILookup<Digest, AgentId> holders = await copies.LocateAsync(
            list.Concat(files.Select(file => file.Digest)),
            activity.Agent is { IsSite: false } producer ? producer : facts.Agent,
            hasCopies,
            cancellationToken);
        reply.Locations.AddRange(files.DistinctBy(file => file.Digest)
            .SelectMany(file => holders[file.Digest].Select(holder => Location(holder, file.Digest, file.SizeBytes))));

        // Every member can give a value that is in the log, so its producer has not lost it.
        if (activity is { Agent: { } maker, Outputs.Content: not null }
            && await reader.QueryAsync((core, _) => core.Queries.View.Find(maker) is not null, cancellationToken))
        {
            reply.Locations.AddRange(files.Where(file => !holders[file.Digest].Contains(maker))
                .Select(file => Location(maker, file.Digest, file.SizeBytes)));
        }

        // A site that does not answer is believed, unless it was free to delete its copy.
        OutputFile[] away = [.. files.DistinctBy(file => file.Digest).Where(file => !holders.Contains(file.Digest))];
        if (away.Length > 0 && activity is { Agent: { IsSite: true } site, Outputs: { } made }
            && (await fabric.Sites.HoldsAsync(activity.Id, made.Digest, cancellationToken) ?? !activity.IsBroughtHome))
        {
            reply.Locations.AddRange(away.Select(file => Location(site, file.Digest, file.SizeBytes)));
        }

        return reply;
    }

    internal async Task<V1.TransfersReply> TransfersAsync(
        V1.TransfersRequest request, CancellationToken cancellationToken)
    {
        string campaign = request.Campaign.Length == 0 ? "" : await reader.QueryAsync(
            (core, _) => CampaignSelector.Header(core.Queries, request.Campaign).Id.Text, cancellationToken);
        V1.TransfersReply reply = new();
        reply.Links.AddRange(fabric.Traffic.Rows
            .Where(row => campaign.Length == 0 || row.Campaign == campaign)
            .Select(row => new V1.LinkTraffic
            {
                Link = row.Link,
                CampaignId = row.Campaign,
                Transfers = row.Transfers,
                Bytes = row.Bytes,
                BusyMicros = row.BusyMicros,
            }));
        return reply;
    }

    private static V1.DataLocation Location(AgentId agent, Digest digest, long sizeBytes) => new()
    {
        Agent = agent.Text,
        Digest = ModelCodec.Encode(digest),
        SizeBytes = (ulong)sizeBytes,
    };

    // An agent offers a folder as a list of its files; null if the reference names a file.
    private async Task<IReadOnlyList<OutputFile>?> FolderAtAsync(
        string reference, OutputFile content, CancellationToken cancellationToken)
    {
        await using Stream? list =
            reference.Contains("://", StringComparison.Ordinal) ? store.TryOpen(content.Digest) : null;
        try
        {
            return list is not null && await FolderList.ReadAsync(list, cancellationToken) is { } files
                ? [.. files.DefaultIfEmpty(OutputFile.EmptyDirectory(""))
                    .Select(file => file with { Path = RefPath.Join(content.Path, file.Path) })]
                : null;
        }
        catch (FormatException bad)
        {
            throw new SwarmException(
                ErrorCode.InputMissing, $"the list of '{Printable.Of(reference)}' is unusable: {bad.Message}", bad);
        }
    }

    // Includes files that this agent serves in place, outside its content store.
    private long? LocalSizeOf(Digest digest)
    {
        long? stored = store.SizeOf(digest);
        using Stream? content = stored is null ? fabric.Outside.TryOpen(digest) : null;
        return stored ?? content?.Length;
    }

    // The broker may have the content although this agent has evicted it, or another agent received it.
    private async Task<V1.PutReply> ConfirmAsync(
        Digest digest, long maxBytes, CampaignId? campaign, CampaignOwner caller, CancellationToken cancellationToken)
    {
        using ContentPins.Scope use = store.BeginPinScope();
        use.Pin(digest);
        if (store.SizeOf(digest) is null)
        {
            await fabric.FetchFromBrokerAsync(digest, cancellationToken);
        }

        return store.SizeOf(digest) is { } sizeBytes && sizeBytes <= maxBytes
            && await access.AllowsAsync(caller, digest, cancellationToken)
                ? await ReceiptForAsync(digest, sizeBytes, campaign, caller, cancellationToken) : new V1.PutReply();
    }

    private ValueTask<V1.PutReply> ReceiptForAsync(
        Digest digest, long sizeBytes, CampaignId? campaign, CampaignOwner by, CancellationToken cancellationToken) =>
        eventLog.UploadRetry.RunAsync(
            () => LeaseAndStoreAsync(digest, sizeBytes, campaign, by, cancellationToken), cancellationToken);

    // The lease comes first, so that a garbage collection that does not see it has already hidden the broker's copy.
    private async Task<V1.PutReply> LeaseAndStoreAsync(
        Digest digest, long sizeBytes, CampaignId? campaign, CampaignOwner by, CancellationToken cancellationToken)
    {
        await BrokerErrors.ExplainAsync(
            $"content {digest.Short} cannot be stored",
            Task.WhenAll(
                eventLog.Leases.AddAsync(campaign, digest, cancellationToken),
                campaign is null ? eventLog.Leases.ClaimAsync(digest, by, cancellationToken) : Task.FromResult(0UL),
                by.IsConfined
                    ? eventLog.Leases.AddOwnerAsync(campaign, digest, by, cancellationToken) : Task.FromResult(0UL)));
        access.Grant(by, [digest]);
        return new V1.PutReply
        {
            Digest = ModelCodec.Encode(digest),
            SizeBytes = (ulong)sizeBytes,
            Warning = await MakeDurableAsync(digest, sizeBytes, cancellationToken),
        };
    }

    private async Task<string> MakeDurableAsync(Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        if (sizeBytes > ContentNeeds.MaxInBrokerBytes)
        {
            await store.KeepUploadAsync(digest);
            return await replicator.EnsureAsync(digest, sizeBytes, cancellationToken);
        }

        await using Stream content = store.TryOpen(digest)
            ?? throw new SwarmException(
                ErrorCode.InputMissing, $"content {digest.Short} was removed during the upload");
        await logRoom.TakeAsync(sizeBytes, cancellationToken);
        await eventLog.PutAsync(digest, content, cancellationToken);
        return "";
    }

    // A digest, AGENT://path, or CAMPAIGN/ACTIVITY/path; what is not here is fetched and verified first.
    private async Task<(OutputFile File, string Warning)> ResolveAsync(
        string reference, CampaignOwner caller, CancellationToken cancellationToken)
    {
        if (Digest.TryParse(reference, out Digest digest))
        {
            await access.RequireAsync(caller, digest, cancellationToken);
            return (await EnsureLocalAsync(new(digest.Short, 0, digest, false), reference, cancellationToken), "");
        }

        if (reference.Contains("://", StringComparison.Ordinal))
        {
            DataRef.At at = Parse(reference);
            if (at.Place.Site is { } site)
            {
                at = site == await reader.QueryAsync((core, _) => core.Queries.Sites.Name, cancellationToken)
                    ? at with { Place = at.Place.WithoutSite } : at;
            }

            if (at.Place.Site is not null)
            {
                return (await ImportAsync(at, caller, cancellationToken), "");
            }

            await RequireReadableAsync(at, caller, cancellationToken);
            FetchOutcome found = await fabric.FetchAsync(at, caller, [], cancellationToken);
            if (!found.Succeeded)
            {
                throw new SwarmException(found.Code, $"'{Printable.Of(reference)}': {found.Reason}")
                {
                    ReceivedBytes = found.ReceivedBytes,
                };
            }

            return at.WhyNot(found.Digest) is { } why
                ? throw new SwarmException(ErrorCode.ChecksumMismatch, why)
                : (new OutputFile(at.BaseName, store.SizeOf(found.Digest) ?? found.Bytes, found.Digest, false),
                    found.OmittedFiles > 0 ? ReadableFiles.DescribeOmitted(at, found.OmittedFiles) : "");
        }

        (_, _, IReadOnlyList<OutputFile> files) = await FindOutputAsync(reference, caller, cancellationToken);
        files = [.. files.Where(file => !file.IsDirectory)];
        return files.Count == 1
            ? (await EnsureLocalAsync(files[0], reference, cancellationToken), "")
            : throw new SwarmException(
                ErrorCode.BadReference,
                files.Count == 0 ? $"'{Printable.Of(reference)}' is an empty folder; fetch it with 'swarm data get'"
                : $"'{Printable.Of(reference)}' names {files.Count} files; name one of them: "
                    + string.Join(", ", files.Take(10).Select(file => file.Path)));
    }

    // A folder becomes the list of its files, as at an agent of this site.
    private async Task<OutputFile> ImportAsync(DataRef.At at, CampaignOwner caller, CancellationToken cancellationToken)
    {
        IReadOnlyList<OutputFile> files = caller is { IsNamed: true, VerificationError: null }
            ? await fabric.Sites.ImportAsync(at, caller, "", cancellationToken)
            : throw new SwarmException(ErrorCode.NotAllowed, "reading at another site needs a user's certificate");
        Digest digest = files is [{ Path: "" } single]
            ? single.Digest : await store.ImportAsync(FolderList.Encode(files), cancellationToken);
        return at.WhyNot(digest) is { } why ? throw new SwarmException(ErrorCode.ChecksumMismatch, why)
            : await EnsureLocalAsync(new OutputFile(at.BaseName, 0, digest, false), $"{at}", cancellationToken);
    }

    private async Task RequireReadableAsync(
        DataRef.At at, CampaignOwner caller, CancellationToken cancellationToken)
    {
        string? refusal = await reader.QueryAsync(
            (core, _) => core.Queries.GetReadRefusalReason(facts.Agent, facts.Capabilities, at, caller),
            cancellationToken);
        if (refusal is not null)
        {
            throw new SwarmException(ErrorCode.NotAllowed, refusal);
        }
    }

    private static DataRef.At Parse(string reference)
    {
        try
        {
            return DataRef.Parse(reference) as DataRef.At
                ?? throw new SwarmException(
                    ErrorCode.BadReference, $"'{Printable.Of(reference)}' is not of the form AGENT://path");
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.BadReference, bad.Message, bad);
        }
    }

    private async Task<OutputFile> EnsureLocalAsync(
        OutputFile file, string reference, CancellationToken cancellationToken)
    {
        if (LocalSizeOf(file.Digest) is null)
        {
            // A request for content that nobody has takes a second to time out, and a survey does not.
            FetchOutcome fetched = outputPages.IsFromSite(file.Digest)
                && await copies.FindMissingAsync([file.Digest], cancellationToken) is [_]
                    ? new FetchOutcome(ErrorCode.InputMissing, file.Digest, 0, "no running agent holds it")
                    : await fabric.FetchAsync(file.Digest, file.SizeBytes, cancellationToken);
            if (!fetched.Succeeded && await outputPages.TryImportAsync(file.Digest, cancellationToken))
            {
                fetched = LocalSizeOf(file.Digest) is null
                    ? await fabric.FetchAsync(file.Digest, file.SizeBytes, cancellationToken)
                    : new FetchOutcome(ErrorCode.None, file.Digest, 0, "");
            }

            // A published file for which the store has no room is served in place.
            if (!fetched.Succeeded && LocalSizeOf(file.Digest) is null)
            {
                string cause = store.Quarantined.Any(damaged => damaged.Digest == file.Digest)
                    ? $"; the copy at '{facts.Agent}' was changed after it was stored, and is in quarantine" : "";
                throw new SwarmException(fetched.Code, $"'{Printable.Of(reference)}': {fetched.Reason}{cause}")
                {
                    ReceivedBytes = fetched.ReceivedBytes,
                };
            }
        }

        return file with { SizeBytes = LocalSizeOf(file.Digest) ?? file.SizeBytes };
    }

    private async Task<(ActivitySnapshot Activity, bool HasCopies, IReadOnlyList<OutputFile> Files)> FindOutputAsync(
        string reference, CampaignOwner caller, CancellationToken cancellationToken)
    {
        string[] segments = reference.Split('/', 3);
        if (segments.Length < 2)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(reference)}' is not a data reference: "
                + "write a digest, AGENT://path, or CAMPAIGN/ACTIVITY/path");
        }

        (string name, ActivitySnapshot activity, bool hasCopies) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, segments[0]);
                CampaignAccess.Require(caller, campaign, "read its outputs");
                int index = CampaignSelector.Activity(campaign, segments[1]);
                ActivitySpec spec = campaign.Graph.Activities[index];
                return (spec.Name, campaign.Activity(index), Math.Max(spec.Copies, core.Queries.Copies) > 1);
            },
            cancellationToken);
        string path = segments.Length > 2 ? segments[2].TrimEnd('/') : "";
        IReadOnlyList<OutputFile> all = await outputPages.FilesAsync(activity, cancellationToken);
        IReadOnlyList<OutputFile> files = RefPath.Meant(all, file => file.Path, path);
        if (files.Count > 0)
        {
            return (activity, hasCopies, files);
        }

        string hint = await leftovers.FindAsync(segments[0], segments[1], caller, cancellationToken) is []
            ? ""
            : "; it left files that are not outputs, which 'swarm data get "
                + $"{Printable.Of($"{segments[0]}/{segments[1]}", 300)} leftovers --leftovers' fetches";
        throw new SwarmException(ErrorCode.InputMissing, DescribeMissingFile(name, activity.State, all) + hint);
    }

    /// <summary>Explains why an activity does not have a requested file.</summary>
    internal static string DescribeMissingFile(string activity, ActivityState state, IReadOnlyList<OutputFile> produced)
    {
        string name = $"'{Printable.Of(activity, 60)}'";
        string files = string.Join(", ", produced.Take(MaxNamed).Select(file => Printable.Of(file.Path)));
        string more = produced.Count > MaxNamed ? $" and {produced.Count - MaxNamed} more" : "";
        return state switch
        {
            ActivityState.Completed when produced.Count > 0 => $"{name} produced only {files}{more}",
            ActivityState.Completed => $"{name} produced no files",
            ActivityState.Failed => $"{name} failed, so it has no outputs",
            ActivityState.Skipped or ActivityState.Canceled =>
                $"{name} was {state.ToString().ToLowerInvariant()}, so it has no outputs",
            _ => $"{name} has not ended yet; its outputs are available once it completes",
        };
    }
}
