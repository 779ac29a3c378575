using System.Collections.Concurrent;
using Google.Protobuf;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Inbound;
using Swarm.Agent.Sites.Outbound;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;
using What = Swarm.Protocol.V1.SiteRead.WhatOneofCase;

namespace Swarm.Agent.Sites;

/// <summary>
/// Answers the reads of another site. It gets only the inputs of the attempts that it holds, the outputs and logs of
/// the activities that it delegated, and the paths that <c>allow</c> rules give its users.
/// </summary>
internal sealed class ReadServer(SiteContext context, SiteLink link, DelegatingSide delegating, HostingSide hosting)
    : IReadServer
{
    /// <summary>The most reads at a time, which a correct site stays below.</summary>
    internal const int MaxReads = 8 * SiteReader.MaxReads;

    // A read counts as stalled until a whole chunk has arrived, and all reads may share a slow link.
    private const int ChunkBytes = 64 << 10;
    private const int MaxListedFiles = 1_000_000;
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<Digest, long> _listed = [];
    private volatile Tuple<CampaignId, HashSet<Digest>>? _lastOutputs;
    private int _reads;
    private int _refusals;

    public async Task ServeAsync(
        V1.SiteRead read, Func<V1.SiteChunk, Task> write, CancellationToken cancellationToken)
    {
        V1.SiteChunk end = new() { IsEnd = true };
        try
        {
            await (Interlocked.Increment(ref _reads) > MaxReads
                ? throw new SwarmException(ErrorCode.TransferFailed, "it has too many reads at once")
                : AnswerAsync(read, write, cancellationToken));
        }
        catch (Exception failure) when (failure is SwarmException or FormatException)
        {
            ErrorCode code = (failure as SwarmException)?.Code ?? ErrorCode.BadReference;
            end.Failure = new() { Code = (int)code, Message = failure.Message };

            // The 1st, 2nd, 4th, ... refusal, so that a site cannot fill the log.
            if (code == ErrorCode.NotAllowed && int.IsPow2(Interlocked.Increment(ref _refusals)))
            {
                Context.Log.Refused(context.Logger, link.Site, failure.Message);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _reads);
        }

        await write(end);
    }

    private static async Task SendAsync(Stream content, Func<V1.SiteChunk, Task> write, CancellationToken token)
    {
        int modeMask = (content as ServedStream)?.ModeMask ?? 0;
        byte[] buffer = new byte[Math.Min(ChunkBytes, content is MemoryStream ? content.Length + 1 : ChunkBytes)];
        while (await content.ReadAsync(buffer, token) is > 0 and var count)
        {
            await write(new V1.SiteChunk { Content = ByteString.CopyFrom(buffer, 0, count), ModeMask = modeMask });
        }
    }

    private static SwarmException NotOffered() => new(ErrorCode.NotAllowed, "that was not offered to it");

    private async Task AnswerAsync(V1.SiteRead read, Func<V1.SiteChunk, Task> write, CancellationToken token)
    {
        if (read.WhatCase == What.Logs)
        {
            await SendLogsAsync(CampaignId.Parse(read.Delegation), read.Logs, write, token);
            return;
        }

        if (read.WhatCase == What.Holds)
        {
            await HostedOutputs.RequireHeldAsync(
                context, link, CampaignId.Parse(read.Delegation), ModelCodec.Decode(read.Holds), token);
            return;
        }

        if (read.Content is { Batch.Count: > 0 })
        {
            await SendBatchAsync(read, write, token);
            return;
        }

        await using Stream content = read.WhatCase switch
        {
            What.Campaign => new MemoryStream(
                (await delegating.OfferAsync(CampaignId.Parse(read.Delegation), token))?.Bytes
                    ?? throw new SwarmException(ErrorCode.InputMissing, "the attempt has ended")),
            What.Path => new MemoryStream(await ListAsync(read.Path, token)),
            What.Releases => new MemoryStream(
                (await new ReleaseResponder(context, link).AnswerAsync(read.Releases, token)).ToByteArray()),
            What.Content => await OpenAsync(read.Delegation, read.Content, token),
            _ => throw new FormatException("the read is of an unknown kind"),
        };
        if (read.Content is not { PrepareOnly: true })
        {
            await SendAsync(content, write, token);
        }
    }

    // This gateway may have to fetch each file first, so it opens several at a time.
    private async Task SendBatchAsync(V1.SiteRead read, Func<V1.SiteChunk, Task> write, CancellationToken token)
    {
        foreach (V1.Digest[] some in read.Content.Batch.Take(SiteReader.MaxBatchSize).Chunk(SiteReader.MaxReads))
        {
            foreach (V1.SiteChunk chunk in await Task.WhenAll(some.Select(ReadAsync)))
            {
                await write(chunk);
            }
        }

        async Task<V1.SiteChunk> ReadAsync(V1.Digest digest)
        {
            await using Stream content = await OpenAsync(read.Delegation, new() { Digest = digest }, token);
            byte[] bytes = content.Length <= SiteReader.MaxBatchedBytes ? new byte[content.Length]
                : throw new FormatException("a file is too large for a batch");
            int count = await content.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, token);
            return new V1.SiteChunk
            {
                Content = UnsafeByteOperations.UnsafeWrap(bytes.AsMemory(0, count)),
                ModeMask = (content as ServedStream)?.ModeMask ?? 0,
            };
        }
    }

    private async Task<Stream> OpenAsync(string delegation, V1.SiteRead.Types.Content read, CancellationToken token)
    {
        Digest digest = ModelCodec.Decode(read.Digest);
        CampaignId id = delegation.Length > 0 ? CampaignId.Parse(delegation) : default;
        OfferedDelegation? offered = id == default ? null : await delegating.OfferAsync(id, token);
        (long sizeBytes, int producer) =
            id == default ? (_listed.TryGetValue(digest, out long listed) ? (listed, -1) : throw NotOffered())
            : offered is not null ? (offered.Content.TryGetValue(digest, out var input) ? input : throw NotOffered())
            : await IsOutputAsync(id, digest, token) ? (1, -1) : throw NotOffered();
        context.Importer.MarkProven(link, digest);
        long offset = long.CreateSaturating(read.Offset);
        if (digest == OutputFile.EmptyDirectory("").Digest)
        {
            return Stream.Null;
        }

        if (context.Fabric.OpenBlob(digest, offset) is { } local)
        {
            return local;
        }

        FetchOutcome fetched = await context.Fabric.FetchAsync(digest, sizeBytes, token);
        string why = $"content {digest.Short} is not available: {fetched.Reason}";
        if (fetched.Code == ErrorCode.InputMissing && producer >= 0)
        {
            delegating.OnInputMissing(id, producer, why);
        }

        return context.Fabric.OpenBlob(digest, offset)
            ?? throw new SwarmException(fetched.Succeeded ? ErrorCode.TransferFailed : fetched.Code, why);
    }

    // The files of one delegation are read together, so its long manifest is decoded once.
    private async Task<bool> IsOutputAsync(CampaignId id, Digest digest, CancellationToken token)
    {
        if (_lastOutputs is not { } last || last.Item1 != id || !last.Item2.Contains(digest))
        {
            last = Tuple.Create(id, await HostedOutputs.ReadAsync(context, link, id, token));
            _lastOutputs = last.Item2.Count > 0
                ? last : throw new SwarmException(ErrorCode.InputMissing, "it has no such result");
        }

        return last.Item2.Contains(digest);
    }

    private async Task<byte[]> ListAsync(V1.SiteRead.Types.Path path, CancellationToken token)
    {
        CampaignOwner user = CampaignOwner.Remote(AgentId.Parse(path.User).Text, link.Site, path.IsSandboxed);
        DataRef.At at = DataRef.Parse(path.Reference) is DataRef.At { Place.Site: null, Digest: null } named
            && named.Place != Placement.Anywhere ? named : throw new FormatException("write site:SITE/AGENT://path");
        string? refusal = await context.Log.QueryAsync(
            link,
            (core, current, _) =>
                current.Terms.MilliCores == 0 ? $"it grants site {link.Site} nothing"
                : !core.Queries.View.Members.Any(one => one.Capabilities.MatchesPlacement(one.Agent, at.Place))
                    ? throw new SwarmException(ErrorCode.InputMissing, $"no agent matches '{at.Place}'")
                : core.Queries.GetReadRefusalReason(context.Self.Agent, context.Self.Capabilities, at, user),
            token);
        IReadOnlyList<OutputFile> files = refusal is null
            ? await context.Fabric.ListAsync(at, user, [], token)
            : throw new SwarmException(ErrorCode.NotAllowed, refusal);
        if (_listed.Count > MaxListedFiles)
        {
            _listed.Clear();
        }

        foreach (OutputFile file in files)
        {
            _listed[file.Digest] = file.SizeBytes;
        }

        return OutputManifest.Encode(files);
    }

    private async Task SendLogsAsync(
        CampaignId id, V1.SiteRead.Types.Logs read, Func<V1.SiteChunk, Task> write, CancellationToken token)
    {
        HostedStatus? status;
        while ((status = await context.Log.QueryAsync(
            link, (core, current, _) => core.Queries.Sites.StatusOf(current, id), token)) is null)
        {
            if (!read.Follow || !hosting.IsWanted(id))
            {
                return;
            }

            await Task.Delay(s_pollInterval, context.Time, token);
        }

        await foreach (V1.LogChunk chunk in
            context.Runs.ReadLogsAsync(status.Activity, read.Follow, read.TailLines, token))
        {
            await write(chunk.HasOffset
                ? new V1.SiteChunk { Content = chunk.Content, IsError = chunk.IsError, Offset = chunk.Offset }
                : new V1.SiteChunk { Content = chunk.Content, IsError = chunk.IsError });
        }
    }
}
