using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Plugins;

namespace Swarm.Agent.Staging;

/// <summary>
/// The data plane: finds content, fetches it into the store and serves it to peers. Data moves lazily, only when an
/// attempt or a client of this agent needs it.
/// </summary>
internal sealed class DataFabric : IAsyncDisposable
{
    /// <summary>The size limit of an encoded list of files.</summary>
    internal const int MaxListBytes = 256 << 20;

    /// <summary>Smaller transfers fit into network buffers and do not measure bandwidth.</summary>
    private const long MinServedBytes = 8L << 20;

    // Less than the time for which a peer waits for the answer.
    private static readonly TimeSpan s_holdsTimeout = TimeSpan.FromSeconds(3);

    private readonly LocalAgentInfo _self;
    private readonly DiskContentStore _store;
    private readonly IBlobSource _peers;
    private readonly Lazy<ISiteContent> _sites;
    private readonly AgentMailbox _mailbox;
    private readonly MoverCatalog _movers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RealPathGuard _guard;
    private readonly LocalFiles _local;
    private readonly ContentLocator _locator;
    private readonly PublishedFiles _published;
    private readonly PublishedSearch _search;
    private readonly ServedCheck _check;
    private readonly ContentFetcher _fetcher;
    private readonly SmallBlobFetcher _small;
    private readonly RemoteFetcher _remote;
    private readonly FtpReferences _ftp;
    private readonly SourceAgents _sources;
    private readonly ManifestCache _manifests;
    private readonly SlowLookups _slowLookups;
    private readonly IntermediateCollector _intermediates;
    private readonly FileDigestCache _outside = new();
    private readonly TaskSet _background = new();
    private readonly CancellationTokenSource _stopping = new();
    private int _served;

    public DataFabric(
        FabricOptions options,
        LocalAgentInfo facts,
        DiskContentStore store,
        IEventLog eventLog,
        IBlobSource peers,
        Lazy<ISiteContent> sites,
        AgentMailbox mailbox,
        ICoreReader reader,
        MoverCatalog movers,
        TimeProvider time,
        ILogger<DataFabric> logger)
    {
        _self = facts;
        _store = store;
        _peers = peers;
        _sites = sites;
        _mailbox = mailbox;
        _movers = movers;
        _time = time;
        _logger = logger;
        _guard = new RealPathGuard(store.Folders.Root, facts.Capabilities.Allow);
        _local = new LocalFiles(options, store.Folders.Root, _guard);
        Owners = new FileOwners(store.Folders);
        EarlierOwners = new EarlierOwners(reader, store, Owners);
        Colleagues = new ColleaguePresence(store.Folders, facts.Capabilities.Allow);
        Access = new FileAccessRules(
            facts.Agent, options, store.Folders.Root, reader, _guard, Owners, EarlierOwners, Colleagues);
        Traffic = new TransferLimiter(options, time);
        _locator = new ContentLocator(options, mailbox, time, logger);
        _published = new PublishedFiles(reader, store, _outside, time);
        Logged = new LoggedFiles(facts.Agent, reader, store);
        _check = new ServedCheck(time, digest =>
        {
            store.Verify(digest);
            _published.Distrust(digest);
        });
        _search = new PublishedSearch(facts.Agent, reader, peers, _published);
        _fetcher = new ContentFetcher(
            store, eventLog, peers, mailbox, time, logger, _locator, Traffic, _published, _search, _stopping.Token);
        _small = new SmallBlobFetcher(store, peers, logger, _locator, Traffic);
        Servers = new KnownServers(store.Folders, time);
        _sources = new SourceAgents(reader);
        _remote = new RemoteFetcher(store, movers, logger, Traffic, Servers, _stopping.Token);
        _ftp = new FtpReferences(reader);
        _manifests = new ManifestCache(time);
        _slowLookups = new SlowLookups(_background, time, _stopping.Token);
        _intermediates = new IntermediateCollector(store, time, logger, _background, _stopping.Token);
        // A previous process may have left spent intermediates.
        _intermediates.Start();
    }

    /// <summary>The directory layout below the agent's root.</summary>
    internal AgentFolders Folders => _store.Folders;

    internal LocalAgentInfo Self => _self;

    /// <summary>Transfer limits and statistics.</summary>
    internal TransferLimiter Traffic { get; }

    /// <summary>The external servers that have answered.</summary>
    internal KnownServers Servers { get; }

    /// <summary>Decides which paths of this host an owner may use.</summary>
    internal RealPathGuard Guard => _guard;

    /// <summary>Who published each file below the root.</summary>
    internal FileOwners Owners { get; }

    /// <summary>Adds the owners of the files from before 0.5.0.</summary>
    internal EarlierOwners EarlierOwners { get; }

    /// <summary>Whether the swarm has colleagues.</summary>
    internal ColleaguePresence Colleagues { get; }

    /// <summary>Decides which files at those paths a colleague may read and replace.</summary>
    internal FileAccessRules Access { get; }

    /// <summary>The content that colleagues may name by its digest.</summary>
    internal ContentGrants Grants { get; } = new();

    /// <summary>Makes the files of values that are in the log.</summary>
    internal LoggedFiles Logged { get; }

    /// <summary>The movers for external locations.</summary>
    internal IReadOnlyList<IDataMover> Movers => _movers.Movers;

    /// <summary>Imports content from linked sites.</summary>
    internal ISiteContent Sites => _sites.Value;

    /// <summary>Starts the pin scope of an attempt.</summary>
    internal ContentPins.Scope BeginPinScope() => _store.BeginPinScope();

    /// <summary>How many contents are being served to peers and clients.</summary>
    internal int ActiveTransfers => Volatile.Read(ref _served);

    /// <summary>Completes with the first unexpected exception, which is a bug and ends the process.</summary>
    internal Task<Exception> Failed => _background.Failed;

    /// <summary>The digests of files that are read in place.</summary>
    internal FileDigestCache Outside => _outside;

    /// <summary>Creates the planner that resolves and fetches the inputs of an attempt.</summary>
    internal InputPlanner PlannerFor(RunOrder order, ContentPins.Scope pins, TransferTracker transfers) => new(
        order, _self, _local, Access, _store, _fetcher, _small, RemoteInputsFor(order, pins, transfers), _ftp, _sources,
        Sites, _mailbox, transfers, pins, _outside, _manifests, Logged);

    /// <summary>Checks before a program runs that its external outputs can be sent from here.</summary>
    /// <exception cref="StagingEndedException">One has no mover.</exception>
    internal void RequireSenders(ActivitySpec spec)
    {
        foreach (DataRef.Uri remote in spec.Outputs.OfType<DataRef.Uri>())
        {
            if (_movers.Sending(remote, 1).Count == 0 && !spec.OptionalOutputs.Contains(remote))
            {
                throw StagingEndedException.NoMover(_self.Agent, remote);
            }
        }
    }

    /// <summary>Creates what fetches external content for the owner of an attempt.</summary>
    internal RemoteInputs RemoteInputsFor(RunOrder order, ContentPins.Scope pins, TransferTracker transfers) => new(
        _self, _store, _fetcher, _remote, _movers, Grants, transfers, pins, order);

    /// <summary>Creates the fetcher of a manifest and its files.</summary>
    internal ManifestFetcher ManifestFetcherFor(
        CampaignId campaign, ContentPins.Scope pins, TransferTracker? transfers = null, ActivityId? producer = null) =>
        new(_store, _fetcher, _small, transfers ?? TransferTracker.Silent(), pins, campaign, producer);

    /// <summary>Creates the replicator that copies checkpoints to one of the listed peers.</summary>
    internal CheckpointReplicator ReplicatorFor(Func<RunOrder, CancellationToken, Task<Member[]>> listPeers) =>
        new(_store, _peers, listPeers);

    /// <summary>The content store.</summary>
    internal DiskContentStore Store => _store;

    /// <summary>Starts removing superseded checkpoints and spent intermediate outputs.</summary>
    internal void CollectGarbage() => _intermediates.Start();

    /// <inheritdoc cref="IntermediateCollector.ThrottleAsync"/>
    internal Task ThrottleProducerAsync(CancellationToken cancellationToken) =>
        _intermediates.ThrottleAsync(cancellationToken);

    /// <summary>Receives the core's offers for a request, best first; possibly none.</summary>
    internal void OnFetch(Effect.Fetch fetch) => _locator.OnOffers(fetch);

    /// <summary>Fetches a blob if the broker has it.</summary>
    internal Task<FetchOutcome> FetchFromBrokerAsync(Digest digest, CancellationToken cancellationToken) =>
        _fetcher.FetchFromPoolAsync(digest, BlobReceiver.UnknownSize, cancellationToken);

    /// <summary>Fetches a blob by digest from a peer, the broker or a published file, for a client.</summary>
    internal async Task<FetchOutcome> FetchAsync(Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        FetchOutcome outcome = await _fetcher.FetchAsync(digest, sizeBytes, "", cancellationToken);
        if (outcome.Code == ErrorCode.InputMissing)
        {
            outcome = await _fetcher.FetchFromPoolAsync(digest, BlobReceiver.UnknownSize, cancellationToken);
        }

        return outcome.Code == ErrorCode.InputMissing && await _search.FindAsync(digest, null, cancellationToken)
            ? await _fetcher.FetchAsync(digest, sizeBytes, "", cancellationToken)
            : outcome;
    }

    /// <summary>Fetches and retains a replica of an under-replicated blob.</summary>
    /// <exception cref="SwarmException">No holder delivered it, or there is no space.</exception>
    internal async ValueTask StoreReplicaAsync(Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        using ContentPins.Scope pins = _store.BeginPinScope();
        pins.Pin(digest);
        if (_store.SizeOf(digest) is null)
        {
            FetchOutcome outcome = await _fetcher.FetchAsync(digest, sizeBytes, "", cancellationToken);
            if (!outcome.Succeeded)
            {
                throw new SwarmException(outcome.Code, outcome.Reason);
            }
        }

        if (sizeBytes > ContentNeeds.MaxInBrokerBytes)
        {
            await _store.KeepUploadAsync(digest);
        }
        else
        {
            _store.MarkUpload(digest);
        }

        // The copy may be a checkpoint that is superseded later.
        _intermediates.Start();
    }

    /// <summary>Resolves a path at an agent for a client, fetching the content unless it is local.</summary>
    /// <exception cref="SwarmException">The path is local and is forbidden or unreadable.</exception>
    internal async Task<FetchOutcome> FetchAsync(
        DataRef.At at, CampaignOwner reader, IReadOnlyList<string> keptPaths, CancellationToken cancellationToken)
    {
        DataRequest need = new(0, null, at, 0) { Reader = reader, KeptPaths = keptPaths };
        DataOffer? own;
        try
        {
            own = await OfferAsync(need);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.InputMissing, $"'{Printable.Of(at.ToString())}' cannot be read: {failure.Message}", failure);
        }

        return own is null
            ? await _fetcher.FetchAsync(need, "", cancellationToken)
            : new FetchOutcome(ErrorCode.None, own.Digest, own.SizeBytes, "")
            {
                Executable = own.Executable,
                OmittedFiles = own.OmittedFiles,
            };
    }

    /// <summary>
    /// The files of a path at an agent of this swarm, by their paths below it. Each can then be fetched by its digest.
    /// </summary>
    /// <exception cref="SwarmException">The path does not exist or cannot be read.</exception>
    internal async Task<IReadOnlyList<OutputFile>> ListAsync(
        DataRef.At at, CampaignOwner reader, IReadOnlyList<string> keptPaths, CancellationToken cancellationToken)
    {
        FetchOutcome found = await FetchAsync(at with { Digest = null }, reader, keptPaths, cancellationToken);
        if (!found.Succeeded)
        {
            string why = found.IsDenied ? "it does not exist, or may not be read" : found.Reason;
            throw new SwarmException(
                found.IsDenied ? ErrorCode.BadReference : found.Code, $"'{Printable.Of(at.ToString())}': {why}");
        }

        // These lists go to other sites, which have no way to pass a warning on.
        if (found.OmittedFiles > 0)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                $"'{Printable.Of(at.ToString())}' also has files of other users; name the files or folders in it");
        }

        await using Stream? content = _store.TryOpen(found.Digest);
        return (content is null ? null : await FolderList.ReadAsync(content, cancellationToken))
            ?? [new OutputFile("", found.Bytes, found.Digest, found.Executable)];
    }

    /// <summary>Downloads an attempt's input into the store if it is on an FTP server; null if it is not.</summary>
    /// <exception cref="StagingEndedException">It is unavailable.</exception>
    internal async Task<IReadOnlyList<OutputFile>?> TryDownloadAsync(
        DataRef.At at, RunOrder order, CancellationToken cancellationToken)
    {
        if (await _ftp.UrlOfAsync(at with { Digest = null }, cancellationToken) is not { } url)
        {
            return null;
        }

        RemoteOutcome outcome = await _remote.FetchAsync(
            url with { Digest = at.Digest }, order.Activity.Campaign.Text, MoverCatalog.OwnerOf(order),
            cancellationToken);
        RemoteInputs.RequireFetched(outcome);
        return outcome.Files;
    }

    /// <summary>Reads a list in the encoding of a manifest, fetching it from a peer if necessary.</summary>
    /// <exception cref="SwarmException">No agent has it, or it is malformed.</exception>
    internal async Task<IReadOnlyList<OutputFile>> ReadListAsync(Digest digest, CancellationToken cancellationToken)
    {
        FetchOutcome? fetched = _store.SizeOf(digest) is null ? await FetchAsync(digest, 0, cancellationToken) : null;
        return ReadList(digest, fetched?.Reason);
    }

    /// <summary>A stored list of files, which is decoded once for all of its pages.</summary>
    /// <exception cref="SwarmException">It is gone or invalid.</exception>
    internal IReadOnlyList<OutputFile> ReadCachedList(Digest digest) =>
        _manifests.GetOrAdd(digest, () => ReadList(digest, null)).Files;

    /// <summary>
    /// Checks in the background whether this agent can offer what a peer needs, and posts the result.
    /// </summary>
    internal void StartLookup(MemberKey requester, DataRequest need)
    {
        Log.Asked(_logger, requester.Agent, need);
        _background.Start(() => LookupAsync(requester, need));
    }

    /// <summary>Opens a blob at an offset for a peer or client; null if it is not stored.</summary>
    /// <param name="digest">The blob.</param>
    /// <param name="offsetBytes">Where to begin.</param>
    /// <param name="verifies">Whether to hash it, for a receiver that does not ask again by itself.</param>
    internal ServedStream? OpenBlob(Digest digest, long offsetBytes, bool verifies = false)
    {
        Stream? content = _store.TryOpen(digest) ?? _outside.TryOpen(digest);
        if (content is null || offsetBytes < 0 || offsetBytes > content.Length)
        {
            content?.Dispose();
            return null;
        }

        content.Position = offsetBytes;
        Interlocked.Increment(ref _served);
        return new ServedStream(content, _ => Interlocked.Decrement(ref _served))
        {
            Hash = offsetBytes == 0 && (verifies || _check.TakeTurn(digest)) ? new DigestBuilder() : null,
            OnEnd = found => _check.OnRead(digest, found),
        };
    }

    /// <summary>
    /// Whether this agent can serve each of some blobs, from its store or from its published files. A published file
    /// that takes too long to hash counts from a later call on.
    /// </summary>
    internal async Task<IReadOnlyList<bool>> HoldsAsync(
        IReadOnlyList<Digest> digests, CancellationToken cancellationToken)
    {
        bool[] held = [.. digests.Select(Holds)];
        if (!held.Contains(false))
        {
            return held;
        }

        using CancellationTokenSource limit = new(s_holdsTimeout, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await _published.UpdateAsync(either.Token);
            for (int i = 0; i < held.Length; i++)
            {
                held[i] = held[i] || await _published.FindAsync(digests[i], either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // What has been found is still worth an answer.
        }

        return held;
    }

    /// <inheritdoc cref="PublishedFiles.RecoverAsync"/>
    internal Task RecoverAsync(OutputManifest outputs, CancellationToken cancellationToken) =>
        _published.RecoverAsync(outputs, cancellationToken);

    /// <summary>Whether it can serve a blob. Of the published files, only those count that were found before.</summary>
    internal bool Holds(Digest digest)
    {
        try
        {
            using Stream? content = _store.TryOpen(digest) ?? _outside.TryOpen(digest);
            return content is not null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Opens those of the given small blobs that are stored here.</summary>
    internal IEnumerable<ServedStream> ServeSmall(IReadOnlyList<Digest> digests) =>
        digests.Select(digest => OpenBlob(digest, 0)).OfType<ServedStream>();

    /// <summary>Opens a blob for a peer and measures the upload bandwidth.</summary>
    internal Stream? ServeBlob(Digest digest, long offsetBytes)
    {
        long start = _time.GetTimestamp();
        return OpenBlob(digest, offsetBytes) is not { } content ? null : new ServedStream(content, bytes =>
        {
            long micros = (long)_time.GetElapsedTime(start).TotalMicroseconds;
            if (bytes >= MinServedBytes)
            {
                _mailbox.PostOrDrop(new AgentInput.TransferMeasured(_self.Agent, bytes, micros));
            }
        });
    }

    /// <summary>Cancels transfers and pending lookups.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        await _stopping.CancelAsync();
        await _fetcher.WhenAllAsync();
        await _remote.WhenAllAsync();
        _locator.Dispose();
        await _background.WhenAllAsync();
        Store.Shared.RemoveUnused(TimeSpan.Zero);
        _published.Dispose();
        EarlierOwners.Dispose();
        _manifests.Dispose();
        _stopping.Dispose();
    }

    private async Task LookupAsync(MemberKey requester, DataRequest need)
    {
        DataOffer? offer;
        try
        {
            offer = need.WaitId == 0 ? await OfferAsync(need) : await _slowLookups.AnswerAsync(
                requester, need.WaitId, () => OfferAsync(need).AsTask(), Offer(default, 0) with { IsPending = true });
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            Log.NotOffered(_logger, need.At?.ToString() ?? need.Digest.ToString()!, failure.Message);
            if (need.At is not null && !IsDenial(failure))
            {
                // The file may exist, and a denial would permanently fail the activity that needs it.
                return;
            }

            // A colleague is told the rule and its remedy. Other denials could name what a link leads to.
            offer = need is { TakesRefusal: true, Reader.IsConfined: true }
                && failure is SwarmException { Code: ErrorCode.NotAllowed }
                    ? Offer(default, 0) with { Refusal = failure.Message } : null;
        }

        await _mailbox.PostAsync(new AgentInput.DataLookupCompleted(requester, need.Number, offer), _stopping.Token);
    }

    // All other failures are transient: a full or failing disk, or a file that changes while it is read.
    private static bool IsDenial(Exception failure) =>
        failure is UnauthorizedAccessException
            or SwarmException { Code: ErrorCode.BadReference or ErrorCode.NotAllowed };

    private async ValueTask<DataOffer?> OfferAsync(DataRequest need)
    {
        if (need.Digest is { } digest)
        {
            // A need without a size or a producer comes from a digest in a reference, which any owner can write.
            if (need is { SizeBytes: 0, Producer: null } && !_remote.Protected.Allows(digest, ProtectedContent.Public))
            {
                return null;
            }

            using Stream? content = Open() ?? (await _published.FindAsync(digest, _stopping.Token) ? Open() : null);
            return content is null ? null : Offer(digest, content.Length) with
            {
                Executable = _store.IsRunnable(digest),
                ModeMask = ContentModes.MaskOf(content),
            };

            Stream? Open() => _store.TryOpen(digest) ?? _outside.TryOpen(digest);
        }

        if (need.At is not { } at || !_self.Matches(at.Place))
        {
            return null;
        }

        await (need.IsSizeOnly ? default : Logged.ProvideAsync(at.Path, _stopping.Token));
        if ((need.IsSizeOnly ? _local.Resolve(at) : _local.Find(at, need.Reader)) is not { } path)
        {
            return null;
        }

        if (_guard.Overlaps(path, need.KeptPaths ?? []))
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{Printable.Of(at.ToString())}' leads to data that is kept at this site");
        }

        if (need.IsSizeOnly)
        {
            return Offer(default, LocalFiles.Walk(path).Sum(file => file.Stat.SizeBytes));
        }

        ReadableFiles readable = await Access.ListAsync(need.Reader, path, _stopping.Token);
        if (readable.Files is not [{ RelativePath: "", Stat: { IsFile: true } facts }])
        {
            return await OfferFolderAsync(readable);
        }

        (Digest found, long sizeBytes) = await _outside.DescribeAsync(path, _stopping.Token);
        await using Stream? start = _outside.TryOpen(found) ?? _store.TryOpen(found);
        if (start is null && need.Reader is { IsConfined: true })
        {
            // The check below must not be escaped by replacing the file.
            throw new SwarmException(ErrorCode.TransferFailed, $"'{Printable.Of(at.ToString())}' is changing");
        }

        if (start is not null && await FolderList.IsAsync(start, _stopping.Token))
        {
            // A reader would take it for a folder, and fetch whatever digests it names.
            throw new SwarmException(ErrorCode.BadReference, $"'{Printable.Of(at.ToString())}' imitates a folder");
        }

        return Offer(found, sizeBytes) with
        {
            Executable = facts.IsExecutable,
            ModeMask = ContentModes.MaskOf(start ?? Stream.Null),
        };
    }

    private async ValueTask<DataOffer> OfferFolderAsync(ReadableFiles readable)
    {
        ILookup<bool, FoundFile> found = readable.Files.ToLookup(one => one.Stat.IsFile);
        IReadOnlyList<OutputFile> files = await _outside.DescribeAsync([.. found[true]], _stopping.Token);
        byte[] list = FolderList.Encode(
        [
            .. WriteOrder.Ranked([.. files.Zip(found[true].Select(file => file.Stat.WrittenNanos))]),
            .. found[false].Select(folder => OutputFile.EmptyDirectory(folder.RelativePath)),
        ]);
        Digest digest = await _store.ImportAsync(list, _stopping.Token);
        return Offer(digest, list.Length) with { OmittedFiles = readable.Omitted };
    }

    private DataOffer Offer(Digest digest, long sizeBytes) =>
        new(_self.Agent, _self.Endpoint, sizeBytes, digest, ActiveTransfers);

    private IReadOnlyList<OutputFile> ReadList(Digest digest, string? whyMissing)
    {
        using Stream? content = _store.TryOpen(digest);
        byte[] bytes = content is { Length: <= MaxListBytes } ? new byte[content.Length] : throw new SwarmException(
            ErrorCode.InputMissing, $"the list of its files: {whyMissing ?? "it is gone or unusable"}");
        content.ReadExactly(bytes);
        try
        {
            return OutputManifest.Decode(bytes);
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.InputMissing, $"the list of its files is unusable: {bad.Message}", bad);
        }
    }
}
