using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State.Snapshots;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Snapshots;

/// <summary>
/// Encodes the core's snapshots and counts their signatures. If this agent is a signer, it first makes sure that the
/// broker has every part, so a stable snapshot is as durable as the log.
/// </summary>
internal sealed class SnapshotSaver(
    AgentOptions options,
    JetStreamEventLog log,
    CampaignArchive archive,
    CatalogCache catalog,
    SnapshotSignatures signatures,
    StableSnapshots stable,
    TimeProvider time,
    ILogger<SnapshotSaver> logger) : IAsyncDisposable
{
    /// <summary>The version of the stored form.</summary>
    internal const int Format = 1;

    private const long UploadBytesPerSecond = 4 << 20;

    private static readonly TimeSpan s_retryDelay = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly TaskSet _tasks = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _caughtUp = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The two latest, because the signatures of one may follow the request for the next.
    private readonly Queue<Candidate> _candidates = new();
    private HashSet<Digest> _storedPages = [];
    private (long BrokerMicros, HostState State)? _next;

    /// <summary>Completes with the first unexpected exception.</summary>
    internal Task<Exception> Failed => _tasks.Failed;

    /// <summary>Notes the catalog pages of the snapshot that this agent starts from and the broker has.</summary>
    internal void OnLoaded(IEnumerable<Digest> pages) => _storedPages = [.. pages];

    /// <summary>Lets this agent sign. It does not while it replays old snapshots.</summary>
    internal void OnCaughtUp() => _caughtUp.TrySetResult();

    /// <summary>
    /// Called before the core gets a valid request for a snapshot. It waits until the previous one is encoded.
    /// </summary>
    internal async Task PrepareAsync(long brokerMicros, HostState state, CancellationToken cancellationToken)
    {
        await archive.Adding.WaitAsync(cancellationToken);
        _next = (brokerMicros, state);
    }

    /// <summary>Starts to store a snapshot. Called on the event loop.</summary>
    internal void Save(Effect.SaveSnapshot snapshot, Func<CampaignId, IReadOnlyList<CampaignChange>> changesOf)
    {
        Invariant.That(_next is not null, "the reader of the log and the core agree on which requests are valid");
        (long brokerMicros, HostState host) = _next!.Value;
        _next = null;
        SavedCampaign[] running = [.. snapshot.Image.Campaigns.Select(Complete)];
        SavedCampaign[] archived = [.. snapshot.Archived.Select(Complete)];
        Candidate candidate = new(snapshot.Image.Sequence, brokerMicros, snapshot.Signers);
        lock (_gate)
        {
            if (_candidates.Count == 2)
            {
                _candidates.Dequeue().Close();
            }

            _candidates.Enqueue(candidate);
        }

        Task encoding = archive.Adding = Task.Run(async () =>
        {
            await archive.RewriteAsync(
                candidate.Sequence, snapshot.RewritesPacks ? snapshot.Released : [], time, _ending.Token);
            Encode(candidate, snapshot, running, archived, host);
        });
        StartSigning(candidate, encoding);

        SavedCampaign Complete(CampaignImage image) => new(image, changesOf(image.Id));
    }

    /// <summary>Counts a signature.</summary>
    internal void OnSigned(AgentInput.LogEntryRead entry, LogEntry.SnapshotSigned signed)
    {
        Candidate? candidate;
        lock (_gate)
        {
            candidate = _candidates.FirstOrDefault(one => one.Sequence == signed.Snapshot);
        }

        if (candidate is null || !candidate.Signers.Contains(entry.Author))
        {
            return;
        }

        if (signatures.GetRefusalReason(entry, signed) is { } reason)
        {
            Log.SignatureIgnored(logger, entry.Author, signed.Snapshot, reason);
            return;
        }

        lock (_gate)
        {
            candidate.Unchecked.TryAdd(entry.Author, signed.Digest);
            Count(candidate);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_ending.IsCancellationRequested)
        {
            return;
        }

        await _ending.CancelAsync();
        await _tasks.WhenAllAsync();
        _ending.Dispose();
    }

    private void Encode(
        Candidate candidate, Effect.SaveSnapshot snapshot, SavedCampaign[] running, SavedCampaign[] archived,
        HostState host)
    {
        StateImage image = snapshot.Image;
        Digest[] pages = catalog.Retain(image.Catalog);
        StateBlob root = StateBlob.Of(new V1.StateCheckpoint
        {
            Format = Format,
            Sequence = image.Sequence,
            BrokerMicros = candidate.BrokerMicros,
            Signers = { snapshot.Signers.Select(signer => signer.Text) },
            State = UnsafeByteOperations.UnsafeWrap(image.State),
            Campaigns = { running.Select(SavedCampaignCodec.Write) },
            Catalog = { pages.Select(ModelCodec.Encode) },
            Packs = { archive.Add(image.Sequence, archived, snapshot.Released) },
            Trust = host.Trust,
            Replicas = host.Replicas,
            Delegations = { host.IssuerGrants },
        }.ToByteArray());
        HashSet<Digest> stored = _storedPages;
        StateBlob[] blobs =
        [
            .. archive.Pending,
            .. image.Catalog.Where((_, i) => !stored.Contains(pages[i])).Select(page => StateBlob.Of(page.Encode())),
            root,
        ];
        lock (_gate)
        {
            (candidate.Digest, candidate.Pages, candidate.Blobs) = (root.Digest, pages, blobs);
            Count(candidate);
        }
    }

    private void Count(Candidate candidate)
    {
        if (candidate.Digest is not { } digest)
        {
            return;
        }

        foreach ((AgentId signer, Digest signed) in candidate.Unchecked)
        {
            candidate.Votes.Add(signer, signed);
            if (signed == digest)
            {
                candidate.Stored.TrySetResult();
            }
            else
            {
                Log.StateDiffers(logger, signer, candidate.Sequence);
            }
        }

        candidate.Unchecked.Clear();
        if (candidate.Votes.IsStable(digest, candidate.Signers))
        {
            while (_candidates.TryPeek(out Candidate? first) && first.Sequence <= candidate.Sequence)
            {
                _candidates.Dequeue().Close();
            }

            _storedPages = [.. candidate.Pages];
            archive.OnStable(candidate.Sequence);
            stable.Add(new StableSnapshot(candidate.Sequence, candidate.BrokerMicros, digest));
            Log.SnapshotStable(logger, candidate.Sequence, digest.Short);
        }
    }

    // A method of its own, so that the task does not keep the archived campaigns in memory.
    private void StartSigning(Candidate candidate, Task encoding) => _tasks.Start(async () =>
    {
        await encoding;
        int rank = candidate.Signers.TakeWhile(signer => signer != options.Id).Count();
        if (rank < candidate.Signers.Count)
        {
            await SignAsync(candidate, rank, _ending.Token);
        }
    });

    private async Task SignAsync(Candidate candidate, int rank, CancellationToken cancellationToken)
    {
        await Task.WhenAny(_caughtUp.Task, candidate.Closed.Task).WaitAsync(cancellationToken);

        // Signers take turns, so usually only the first uploads and the others verify its copy.
        long seconds = rank * (1 + (candidate.Blobs.Sum(blob => (long)blob.Compressed.Length) / UploadBytesPerSecond));
        await Task.WhenAny(candidate.Stored.Task, Task.Delay(TimeSpan.FromSeconds(seconds), time, cancellationToken));
        for (bool isFirst = true; IsUnsigned(candidate); isFirst = false)
        {
            string? problem = await TryStoreAsync(candidate, cancellationToken);
            if (problem is null)
            {
                return;
            }

            if (isFirst)
            {
                Log.SnapshotNotStored(logger, candidate.Sequence, problem);
            }

            await Task.Delay(s_retryDelay, time, cancellationToken);
        }
    }

    private bool IsUnsigned(Candidate candidate)
    {
        lock (_gate)
        {
            return _candidates.Contains(candidate) && !candidate.Votes.HasVoted(options.Id);
        }
    }

    private async Task<string?> TryStoreAsync(Candidate candidate, CancellationToken cancellationToken)
    {
        try
        {
            foreach (StateBlob blob in candidate.Blobs)
            {
                await BrokerErrors.ExplainAsync(
                    "the broker did not store it",
                    log.StateBlobs.PutAsync(blob.Digest, blob.Compressed, candidate.Sequence, cancellationToken));
            }

            LogEntry signed = signatures.Sign(candidate.Sequence, candidate.Digest!.Value);
            return await log.AppendAsync(signed, cancellationToken) switch
            {
                AppendOutcome.Refused refused => refused.Message,
                AppendOutcome.Unknown unknown => unknown.Message,
                _ => null,
            };
        }
        catch (SwarmException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>A snapshot that is not stable yet.</summary>
    private sealed class Candidate(ulong sequence, long brokerMicros, IReadOnlyList<AgentId> signers)
    {
        internal ulong Sequence => sequence;

        internal long BrokerMicros => brokerMicros;

        internal IReadOnlyList<AgentId> Signers => signers;

        internal SnapshotVotes Votes { get; } = new();

        /// <summary>The signatures that arrived before this agent had its own digest.</summary>
        internal Dictionary<AgentId, Digest> Unchecked { get; } = [];

        /// <summary>Completes when an agent has signed it, or when it needs no more signatures.</summary>
        internal TaskCompletionSource Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Completes when it is stable or superseded.</summary>
        internal TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Digest? Digest { get; set; }

        internal Digest[] Pages { get; set; } = [];

        /// <summary>The parts that the broker may lack, the root last.</summary>
        internal StateBlob[] Blobs { get; set; } = [];

        internal void Close()
        {
            Stored.TrySetResult();
            Closed.TrySetResult();
        }
    }
}
