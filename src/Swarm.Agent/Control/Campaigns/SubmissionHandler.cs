using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Telemetry;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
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
    LogWriter log,
    DataFabric fabric,
    DiskContentStore store,
    UserAuthenticator users,
    RequestAuthenticator logTrust,
    TimeProvider time,
    UploadReplicator replicator,
    SettingCheck settings,
    ContentAccess access,
    CallerShell shell)
{
    private const int MaxProblems = 20;

    // Clients time out after a minute. Fail earlier, so that they get the reason.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(45);

    /// <summary>Decodes and validates a submission.</summary>
    /// <exception cref="SwarmException">It is invalid, too large, or was not uploaded.</exception>
    internal async Task<CampaignDocument> ReadAsync(
        V1.SubmitRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> bytes = request.CampaignDigest is { } digest
            ? await ReadUploadAsync(ModelCodec.Decode(digest), caller, cancellationToken) : request.Campaign.Memory;
        UnknownFields.RequireNone(bytes, $"agent {facts.Agent} (version {LocalAgentInfo.Version})");
        CampaignGraph graph = CampaignCodec.Decode(bytes);
        MetadataLimits.Require(graph);
        CampaignDocument document = new(bytes, Digest.Of(bytes.Span), graph);
        DynamicSubmission.Require(document);
        settings.Require(graph);
        return document;
    }

    /// <summary>Reads a campaign or an append that was too large for its request.</summary>
    /// <exception cref="SwarmException">It is too large, or was not uploaded.</exception>
    internal async Task<byte[]> ReadUploadAsync(
        Digest digest, CampaignOwner caller, CancellationToken cancellationToken)
    {
        await access.RequireAsync(caller, digest, cancellationToken);

        // The agent that received the upload may have failed since; fetch it from a peer or the broker.
        FetchOutcome? fetched = store.SizeOf(digest) is null
            ? await fabric.FetchAsync(digest, 0, cancellationToken) : null;
        CampaignLimits.RequireEncodedSize(store.SizeOf(digest) ?? 0);
        await using Stream content = store.TryOpen(digest)
            ?? throw new SwarmException(
                ErrorCode.InputMissing, $"campaign {digest.Short} was not uploaded: {fetched?.Reason}");
        byte[] whole = new byte[content.Length];
        await content.ReadExactlyAsync(whole, cancellationToken);
        return whole;
    }

    /// <summary>Checks the latest activities and files of a campaign before they enter the log.</summary>
    /// <returns>The warnings for its owner.</returns>
    /// <exception cref="SwarmException">The swarm cannot run them; the message names the remedy.</exception>
    internal async Task<IReadOnlyList<string>> PrepareAsync(
        CampaignDocument document, V1.SubmitRequest request, CancellationToken cancellationToken) =>
    [
        .. settings.WarningsFor(document.Graph),
        .. await RequireReadyAsync(document, request.AllowUnplaceable, cancellationToken),
        .. await replicator.EnsureAsync(document.Graph, cancellationToken),
        .. shell.Accept(document.Graph, request.ShellVariables),
    ];

    /// <summary>Accepts a campaign.</summary>
    internal async Task<V1.SubmitReply> SubmitAsync(
        V1.SubmitRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        CampaignDocument document = await ReadAsync(request, caller, cancellationToken);
        document = document with { Owner = OwnerOf(request.Proof, caller, document.Digest) };
        CampaignId id = document.Graph.Id;
        using SwarmTelemetry.Span span = SwarmTelemetry.Dispatch(id);
        (Digest Body, string Owner)? accepted = await KnownBodyAsync(id, cancellationToken);
        IReadOnlyList<string> warnings = [];
        bool isKnown = accepted is not null;
        if (!isKnown)
        {
            warnings = await PrepareAsync(document, request, cancellationToken);
            string? reason = IgnoreReasonOf(
                await log.WriteAsync(document, s_timeout - time.GetElapsedTime(began), cancellationToken),
                $"campaign {id}",
                "it is safe to send it again with the same id");
            isKnown = reason is not null;
            accepted = await KnownBodyAsync(id, cancellationToken)
                ?? throw new SwarmException(ErrorCode.CampaignInvalid, $"campaign {id} was not accepted: {reason}");
        }

        return accepted == (document.Digest, document.Owner.Name)
            ? new V1.SubmitReply { CampaignId = id.Text, AlreadyKnown = isKnown, Warnings = { warnings } }
            : throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"campaign id {id} is taken by another campaign, whose owner, code, parameters or files differ; undo "
                + $"the change, fetch that one's results with 'swarm data get {id} DIR', or use another id");
    }

    /// <summary>
    /// Appends a user's request with the signature that lets other agents verify it, and waits until it is applied.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="signed">The user's signature.</param>
    /// <param name="isDone">Whether another request has had the wanted effect. Asked if this one is ignored.</param>
    /// <param name="failure">The error for a request that is ignored otherwise, from the reason.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>True if this request took effect, and false if another one came first.</returns>
    /// <exception cref="SwarmException">It is unverified, refused or ignored, or its outcome is unknown.</exception>
    internal async Task<bool> RequestAsync(
        LogEntry.UserRequest request,
        V1.SignedOrder? signed,
        Func<CoreQueries, bool> isDone,
        Func<string, SwarmException> failure,
        CancellationToken cancellationToken)
    {
        LogEntry entry = request is LogEntry.CampaignRetried { Attempt: not null } ? request
            : request with { Requester = Authenticate(request.SignedText, signed) };
        if (await AppendAsync(entry, cancellationToken) is not { } reason)
        {
            return true;
        }

        return await reader.QueryAsync((core, _) => isDone(core.Queries), cancellationToken)
            ? false : throw failure(reason);
    }

    /// <summary>Appends an entry, and waits until it is applied.</summary>
    /// <returns>Why it was ignored; null if it took effect.</returns>
    /// <exception cref="SwarmException">It is refused, or its outcome is unknown.</exception>
    internal async Task<string?> AppendAsync(LogEntry entry, CancellationToken cancellationToken) => IgnoreReasonOf(
        await log.WriteAsync(entry, s_timeout, cancellationToken), "the request", "it is safe to send it again");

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

    private static string? IgnoreReasonOf(WriteOutcome outcome, string what, string remedy) => outcome switch
    {
        WriteOutcome.Applied => null,
        WriteOutcome.Ignored ignored => ignored.Reason,
        WriteOutcome.Refused refused => throw new SwarmException(refused.Code, refused.Message),
        WriteOutcome.Unknown { Sequence: 0 } lost =>
            throw new SwarmException(ErrorCode.BrokerUnavailable, $"{lost.Reason}; {remedy}"),
        WriteOutcome.Unknown late =>
            throw new SwarmException(ErrorCode.NotReady, $"{what} is in the log, but {late.Reason}: {remedy}"),
    };

    /// <summary>The verified signer of a campaign's or trigger's digest.</summary>
    /// <exception cref="SwarmException">The signature is missing or invalid.</exception>
    internal CampaignOwner OwnerOf(V1.OwnerProof? signed, CampaignOwner caller, Digest campaign)
    {
        CampaignOwner owner = signed is { } proof
            ? users.Authenticate(OwnerCodec.Read(proof), campaign)
            : CampaignOwner.Anonymous with
            {
                VerificationError = CampaignAccess.Unsigned,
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

    /// <summary>Checks that the owner may use the files of a campaign, and that the swarm can run it.</summary>
    /// <returns>The warnings about activities that leave nodes idle, wait or must go to a linked site.</returns>
    /// <exception cref="SwarmException">It cannot; the message names the remedy.</exception>
    internal async Task<IReadOnlyList<string>> RequireReadyAsync(
        CampaignDocument document, bool allowUnplaceable, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> warnings = SandboxCheck.Run(document.Graph, document.Owner);
        await access.RequireAsync(document.Owner, document.Graph, cancellationToken);
        return await reader.QueryAsync(
            (core, _) =>
            {
                IReadOnlyList<Member> members = core.Queries.View.Members;
                if (members.Count == 0)
                {
                    throw new SwarmException(
                        ErrorCode.NotReady, "the agent has not joined its swarm yet; try again soon");
                }

                if (core.Queries.HeaderOf(document.Graph.Id) is null)
                {
                    CampaignSelector.RequireNewId(core.Queries, document.Graph.Id, document.Owner);
                }

                CampaignPreconditions.Require(document.Graph, document.Owner, core.Queries);
                if (core.Queries.GetRepetitionReason(document.Graph, document.Owner) is { } repetition)
                {
                    string flag = facts.Capabilities.Aliases.Contains(Core.Views.Capabilities.AnyPlace)
                        ? "\n  Each of these commands needs --local." : "";
                    throw new SwarmException(ErrorCode.CampaignConflict, repetition + flag);
                }

                List<string> waits = [];
                IReadOnlyList<string> problems = allowUnplaceable
                    ? [] : Unplaceable.In(document.Graph, document.Owner, core.Queries, waits);
                return problems.Count == 0
                    ? warnings.Concat(waits).ToArray()
                    : throw new SwarmException(
                        ErrorCode.NobodyCanRun,
                        "no agent in the swarm can run this campaign:\n"
                        + $"  - {string.Join("\n  - ", problems.Take(MaxProblems))}\n"
                        + "start a suitable agent ('swarm agent list' shows the current ones), or change the campaign");
            },
            cancellationToken);
    }
}
