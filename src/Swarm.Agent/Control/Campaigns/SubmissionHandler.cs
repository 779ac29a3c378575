using Polly;
using Polly.Retry;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Telemetry;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Accepts campaigns and requests into the log. Input is validated again here, because this is the trust boundary. A
/// submission is acknowledged only once it is durable, and is idempotent.
/// </summary>
internal sealed class SubmissionHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    IEventLog eventLog,
    CampaignWatch watch,
    DataFabric fabric,
    DiskContentStore store,
    UserAuthenticator users,
    RequestAuthenticator logTrust,
    TimeProvider time,
    UploadReplicator replicator)
{
    private const int MaxProblems = 20;

    // Clients time out after a minute. Fail earlier, so that they get the reason.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_retryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Decodes and validates a submission.</summary>
    /// <exception cref="SwarmException">It is invalid, too large, or was not uploaded.</exception>
    internal async Task<CampaignDocument> ReadAsync(V1.SubmitRequest request, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> bytes = request.Campaign.Memory;
        if (request.CampaignDigest is { } wire)
        {
            Digest digest = ModelCodec.Decode(wire);
            // The agent that received the upload may have failed since; fetch it from a peer or the broker.
            FetchOutcome? fetched = store.SizeOf(digest) is null
                ? await fabric.FetchAsync(digest, 0, cancellationToken) : null;
            CampaignLimits.RequireEncodedSize(store.SizeOf(digest) ?? 0);
            await using Stream content = store.TryOpen(digest)
                ?? throw new SwarmException(
                    ErrorCode.InputMissing, $"campaign {digest.Short} was not uploaded: {fetched?.Reason}");
            byte[] whole = new byte[content.Length];
            await content.ReadExactlyAsync(whole, cancellationToken);
            bytes = whole;
        }

        UnknownFields.RequireNone(bytes, $"agent {facts.Agent} (version {LocalAgentInfo.Version})");
        CampaignGraph graph = CampaignCodec.Decode(bytes);
        MetadataLimits.Require(graph);
        CampaignDocument document = new(bytes, Digest.Of(bytes.Span), graph);
        DynamicSubmission.Require(document);
        return document;
    }

    /// <summary>Accepts a campaign.</summary>
    internal async Task<V1.SubmitReply> SubmitAsync(
        V1.SubmitRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(s_timeout, time);
        CampaignDocument document = await ReadAsync(request, cancellationToken);
        document = document with { Owner = OwnerOf(request.Proof, caller, document.Digest) };
        CampaignId id = document.Graph.Id;
        using SwarmTelemetry.Span span = SwarmTelemetry.Dispatch(id);
        (Digest Body, string Owner)? known = await KnownBodyAsync(id, cancellationToken);
        IReadOnlyList<string> warnings = [];
        if (known is null)
        {
            await RequireReadyAsync(document, request.AllowUnplaceable, cancellationToken);
            warnings = await replicator.EnsureAsync(document.Graph, cancellationToken);
            await AppendAsync(
                () => eventLog.SubmitAsync(document, cancellationToken), limit.Token, cancellationToken);
            await WhenAppliedAsync(
                end => watch.WhenBegunAsync(id, end),
                $"campaign {id} is in the log, but this agent has not caught up yet: it is safe to send it again with "
                + "the same id",
                limit.Token,
                cancellationToken);
        }

        (Digest Body, string Owner)? accepted = known ?? await KnownBodyAsync(id, cancellationToken);
        return accepted == (document.Digest, document.Owner.Name)
            ? new V1.SubmitReply { CampaignId = id.Text, AlreadyKnown = known is not null, Warnings = { warnings } }
            : throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"campaign id {id} is taken by another campaign; 'swarm campaign show {id}' shows it, use another id");
    }

    /// <summary>
    /// Appends a request and waits for the campaign's next change, so that a later watch does not end at the old state.
    /// </summary>
    /// <param name="request">The retry or cancellation.</param>
    /// <param name="campaign">The campaign that it changes.</param>
    /// <param name="lastChange">The number of the campaign's last change before the request.</param>
    /// <param name="signed">The user's signature.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async Task ChangeAsync(
        LogEntry.UserRequest request,
        CampaignId campaign,
        long lastChange,
        V1.SignedOrder? signed,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(s_timeout, time);
        await AppendAsync(request, signed, cancellationToken);
        await WhenAppliedAsync(
            end => watch.WhenPastAsync(campaign, lastChange, end),
            $"the request for {campaign} is in the log, but this agent has not caught up yet: "
            + $"'swarm campaign show {campaign}' shows when it is applied",
            limit.Token,
            cancellationToken);
    }

    private static async Task WhenAppliedAsync(
        Func<CancellationToken, Task> read, string late, CancellationToken limit, CancellationToken cancellationToken)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(limit, cancellationToken);
        try
        {
            await read(end.Token);
        }
        catch (OperationCanceledException over) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SwarmException(ErrorCode.NotReady, late, over);
        }
    }

    /// <summary>Appends an entry, retrying while the broker is unreachable.</summary>
    internal async Task AppendAsync(LogEntry entry, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(s_timeout, time);
        await AppendAsync(
            () => eventLog.AppendAsync(entry, cancellationToken), limit.Token, cancellationToken);
    }

    /// <summary>Appends a user's request with the signature that lets other agents verify it.</summary>
    /// <exception cref="SwarmException">The signature is missing or invalid.</exception>
    internal Task AppendAsync(
        LogEntry.UserRequest request, V1.SignedOrder? signed, CancellationToken cancellationToken) =>
        AppendAsync(request with { Requester = Authenticate(request.SignedText, signed) }, cancellationToken);

    /// <summary>Identifies the user who signed a request, as every agent would.</summary>
    /// <exception cref="SwarmException">The signature is missing or invalid.</exception>
    internal Requester Authenticate(string request, V1.SignedOrder? signed)
    {
        Requester claimed = new(
            CampaignOwner.Anonymous with { Proof = signed?.Proof is { } proof ? OwnerCodec.Read(proof) : null },
            signed?.AtMicros ?? 0);
        long now = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        Requester asker = logTrust.Authenticate(request, claimed, now);
        return asker.User.VerificationError is { } error
            ? throw new SwarmException(ErrorCode.NotAllowed, $"the other agents could not verify the caller: {error}")
            : asker;
    }

    private async Task AppendAsync(
        Func<ValueTask<AppendOutcome>> append, CancellationToken limit, CancellationToken cancellationToken)
    {
        // The delay prevents a busy loop: some failures return at once, such as from a server that is starting.
        ResiliencePipeline<AppendOutcome> untilKnown = new ResiliencePipelineBuilder<AppendOutcome>
        {
            TimeProvider = time,
        }.AddRetry(new RetryStrategyOptions<AppendOutcome>
        {
            ShouldHandle = attempt =>
                new(attempt.Outcome.Result is AppendOutcome.Unknown && !limit.IsCancellationRequested),
            MaxRetryAttempts = int.MaxValue,
            Delay = s_retryDelay,
        }).Build();
        switch (await untilKnown.ExecuteAsync(_ => append(), cancellationToken))
        {
            case AppendOutcome.Refused refused:
                throw new SwarmException(refused.IsTooLarge ? ErrorCode.BrokerRefused : refused.Code, refused.Message);
            case AppendOutcome.Unknown unknown:
                throw new SwarmException(
                    ErrorCode.BrokerUnavailable,
                    $"the broker did not answer in time ({unknown.Message}); it is safe to send it again with the same "
                    + "id");
        }
    }

    /// <summary>The verified signer of a campaign's or trigger's digest.</summary>
    /// <exception cref="SwarmException">The signature is missing or invalid.</exception>
    internal CampaignOwner OwnerOf(V1.OwnerProof? signed, CampaignOwner caller, Digest campaign)
    {
        CampaignOwner owner = signed is { } proof
            ? users.Authenticate(OwnerCodec.Read(proof), campaign)
            : CampaignOwner.Anonymous with
            {
                VerificationError = "it is not signed: get a certificate with 'swarm ca user', and submit with that",
            };
        return owner.VerificationError is null ? owner
            : users.IsLocal && caller == CampaignOwner.Local ? users.Sign(campaign)
            : throw new SwarmException(
                ErrorCode.NotAllowed, $"the campaign is not accepted: {owner.VerificationError}");
    }

    private Task<(Digest Body, string Owner)?> KnownBodyAsync(CampaignId id, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, _) => core.Queries.HeaderOf(id) switch
            {
                { IsDeleted: true } => throw new SwarmException(
                    ErrorCode.CampaignConflict, $"campaign {id} was deleted, and its id stays taken; use another id"),
                { } found => (found.Body, found.Owner),
                null => ((Digest Body, string Owner)?)null,
            },
            cancellationToken);

    /// <summary>Checks that the swarm can run a campaign.</summary>
    /// <exception cref="SwarmException">It cannot; the message names the remedy.</exception>
    internal Task<bool> RequireReadyAsync(
        CampaignDocument document, bool allowUnplaceable, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, _) =>
            {
                IReadOnlyList<Member> members = core.Queries.View.Members;
                if (members.Count == 0)
                {
                    throw new SwarmException(
                        ErrorCode.NotReady, "the agent has not joined its swarm yet; try again soon");
                }

                CampaignPreconditions.Require(document.Graph, document.Owner, core.Queries);
                IReadOnlyList<string> problems = allowUnplaceable
                    ? [] : Unplaceable.In(document.Graph, document.Owner, core.Queries);
                return problems.Count == 0
                    ? true
                    : throw new SwarmException(
                        ErrorCode.NobodyCanRun,
                        "no agent in the swarm can run this campaign:\n"
                        + $"  - {string.Join("\n  - ", problems.Take(MaxProblems))}\n"
                        + "start a suitable agent ('swarm agent list' shows the current ones), or change the campaign");
            },
            cancellationToken);
}
