using System.Runtime.CompilerServices;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Staging;
using Swarm.Core.Authorisation;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites;

/// <summary>Gets content and logs from linked sites, through whichever agent is the gateway.</summary>
internal sealed class SiteContent(
    LocalAgentInfo self,
    SiteLog log,
    SiteSessions sessions,
    SiteImporter importer,
    DataFabric fabric,
    GrpcPeerTransport peers,
    TimeProvider time) : ISiteContent
{
    private const int FilesPerRequest = 10_000;

    // Long enough for another gateway to take over. During a longer outage no agent starts an attempt that needs it.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_retryDelay = TimeSpan.FromMilliseconds(250);

    // A transfer that lasted this long had a connection, so its failure begins a new outage.
    private static readonly TimeSpan s_contactTime = TimeSpan.FromMinutes(1);

    public Task<bool> IsAnyLinkedAsync(CancellationToken cancellationToken) =>
        log.QueryAsync(core => core.Queries.Sites.Links.Count > 0, cancellationToken);

    public async Task<long> ImportAsync(
        ActivityId producer, IEnumerable<(Digest Digest, long SizeBytes)> files, CancellationToken cancellationToken)
    {
        (SiteLink link, CampaignId id) =
            await log.QueryAsync(core => core.Queries.Sites.SourceOf(producer), cancellationToken)
            ?? throw new SwarmException(ErrorCode.InputMissing, "its site was unlinked, or its activity runs again");
        long movedBytes = 0;
        foreach ((Digest Digest, long SizeBytes)[] some in files.Chunk(FilesPerRequest))
        {
            V1.SiteImportRequest request = new()
            {
                Site = link.Site,
                Delegation = id.Text,
                CampaignId = producer.Campaign.Text,
                Files =
                {
                    some.Select(file => new V1.SiteImportRequest.Types.File
                    {
                        Digest = ModelCodec.Encode(file.Digest),
                        SizeBytes = file.SizeBytes,
                    }),
                },
            };
            movedBytes += (await RequestAsync(request, cancellationToken)).MovedBytes;
        }

        return movedBytes;
    }

    public async Task<IReadOnlyList<OutputFile>> ImportAsync(
        DataRef.At at, CampaignOwner reader, string campaign, CancellationToken cancellationToken)
    {
        DataRef there = at with { Place = at.Place.WithoutSite, Digest = null };
        V1.SiteImportReply reply = await RequestAsync(
            new V1.SiteImportRequest
            {
                Site = at.Place.Site,
                Path = new() { User = reader.Name, Reference = there.ToString(), IsSandboxed = reader.IsConfined },
                CampaignId = campaign,
            },
            cancellationToken);
        return await fabric.ReadListAsync(ModelCodec.Decode(reply.List), cancellationToken);
    }

    public async Task<bool?> HoldsAsync(ActivityId producer, Digest manifest, CancellationToken cancellationToken)
    {
        if (await log.QueryAsync(core => core.Queries.Sites.SourceOf(producer), cancellationToken)
            is not var (link, id))
        {
            return false;
        }

        try
        {
            await SendAsync(
                new() { Site = link.Site, Delegation = id.Text, Holds = ModelCodec.Encode(manifest) },
                cancellationToken);
            return true;
        }
        catch (SwarmException failure)
        {
            return failure.Code == ErrorCode.InputMissing && link.State != LinkState.Reclaimed ? false : null;
        }
    }

    /// <summary>Serves a request as the gateway.</summary>
    /// <exception cref="SwarmException">This agent has no connection, or the content is unavailable.</exception>
    internal async Task<V1.SiteImportReply> ServeAsync(
        V1.SiteImportRequest request, CancellationToken cancellationToken)
    {
        SiteReader reader = ReaderOf(request.Site);
        IEnumerable<(Digest, long)> files =
            request.Files.Select(file => (ModelCodec.Decode(file.Digest), file.SizeBytes));
        V1.SiteImportReply reply = new();
        if (request.Holds is { } manifest)
        {
            await reader.ReadAllAsync(
                new() { Delegation = request.Delegation, Holds = manifest }, 0, cancellationToken);
        }
        else if (request.Path is { } path)
        {
            byte[] list = await reader.ReadAllAsync(new() { Path = path }, DataFabric.MaxListBytes, cancellationToken);
            Digest digest = await fabric.Store.ImportAsync(list, cancellationToken);
            files =
                (await fabric.ReadListAsync(digest, cancellationToken)).Select(file => (file.Digest, file.SizeBytes));
            reply.List = ModelCodec.Encode(digest);
        }

        reply.MovedBytes =
            await importer.ImportAsync(reader, request.Delegation, files, request.CampaignId, cancellationToken);
        return reply;
    }

    /// <summary>The gateway of a site.</summary>
    /// <exception cref="SwarmException">The site is not connected.</exception>
    internal Task<Member> GatewayOfAsync(string site, CancellationToken cancellationToken) => log.QueryAsync(
        core => core.Queries.Sites.Find(site) switch
        {
            { State: LinkState.Connected } link => core.Queries.View.Find(link.Gateway.Agent)!,
            { State: LinkState.Unreachable } => throw Unreachable(site),
            { State: LinkState.Reclaimed } =>
                throw new SwarmException(ErrorCode.InputMissing, $"site {site} has been unreachable for too long"),
            _ => throw new SwarmException(ErrorCode.InputMissing, $"site {site} is not linked"),
        },
        cancellationToken);

    /// <summary>Reads the log of a delegated attempt, as the gateway.</summary>
    /// <exception cref="SwarmException">This agent has no connection to the site.</exception>
    internal async IAsyncEnumerable<V1.LogChunk> ReadLogsAsync(
        string site,
        ActivityId activity,
        Attempt attempt,
        V1.SiteRead.Types.Logs query,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        SiteReader reader = ReaderOf(site);
        CampaignId id = await log.QueryAsync(
            reader.Link, (core, link, _) => core.Queries.Sites.IdOf(link, activity, attempt), cancellationToken);
        await foreach (V1.SiteChunk chunk in
            reader.ReadAsync(new V1.SiteRead { Delegation = id.Text, Logs = query }, cancellationToken))
        {
            yield return chunk.HasOffset
                ? new V1.LogChunk { Content = chunk.Content, IsError = chunk.IsError, Offset = chunk.Offset }
                : new V1.LogChunk { Content = chunk.Content, IsError = chunk.IsError };
        }
    }

    /// <summary>Repeats a transfer through each short outage, so that the next gateway resumes it.</summary>
    internal static async Task<T> RetryAsync<T>(
        Func<Task<T>> transfer, TimeProvider time, CancellationToken cancellationToken)
    {
        for (long? failedAt = null; ; await Task.Delay(s_retryDelay, time, cancellationToken))
        {
            long start = time.GetTimestamp();
            try
            {
                return await transfer();
            }
            catch (SwarmException failure) when (failure.Code == ErrorCode.PeerUnreachable)
            {
                failedAt = time.GetElapsedTime(start) > s_contactTime ? null : failedAt;
                if (time.GetElapsedTime(failedAt ??= time.GetTimestamp()) >= s_patience)
                {
                    throw;
                }
            }
        }
    }

    private static SwarmException Unreachable(string site) =>
        new(ErrorCode.PeerUnreachable, $"site {site} is unreachable; 'swarm site list' shows since when");

    private SiteReader ReaderOf(string site) => sessions.Find(site)?.Reader ?? throw Unreachable(site);

    private Task<V1.SiteImportReply> RequestAsync(V1.SiteImportRequest request, CancellationToken cancellationToken) =>
        RetryAsync(() => SendAsync(request, cancellationToken), time, cancellationToken);

    private async Task<V1.SiteImportReply> SendAsync(V1.SiteImportRequest request, CancellationToken cancellationToken)
    {
        Member gateway = await GatewayOfAsync(request.Site, cancellationToken);
        return gateway.Agent == self.Agent
            ? await ServeAsync(request, cancellationToken)
            : await peers.ImportAsync(gateway.Agent, gateway.Endpoint, request, cancellationToken);
    }
}
