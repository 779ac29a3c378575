using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Outbound;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Protocol;
using static Swarm.Core.Queries.InboundDecisions;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Inbound;

/// <summary>
/// Admits one delegation of another site: reads and checks it, fetches its inputs, and appends it within the quota.
/// This is the trust boundary between two sites.
/// </summary>
/// <param name="context">The agent.</param>
/// <param name="reader">The connection.</param>
/// <param name="id">The delegation.</param>
/// <param name="turn">Lets one admission of the link append at a time, so that two never race for the quota.</param>
/// <param name="reserve">Reserves bytes of the quota for inputs, unless the given limit would be exceeded.</param>
/// <param name="note">Receives what it is doing or waiting for.</param>
internal sealed class Admission(
    SiteContext context,
    SiteReader reader,
    CampaignId id,
    SemaphoreSlim turn,
    Func<long, long, bool> reserve,
    Action<string, Wait?> note)
{
    private static readonly TimeSpan s_recheck = TimeSpan.FromSeconds(1);

    /// <summary>Returns when the campaign is in the log.</summary>
    /// <exception cref="SwarmException">It is refused, or an input is unavailable.</exception>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        byte[] signed = await reader.ReadAllAsync(
            new V1.SiteRead { Delegation = id.Text, Campaign = true }, DelegationBuilder.MaxBytes, cancellationToken);
        long now = await context.Log.QueryAsync(reader.Link, (_, _, micros) => micros, cancellationToken);
        CampaignDocument document = Decode(signed);
        LogEntry.CampaignSubmitted submitted = new(document.Graph, document.Digest) { Owner = document.Owner };
        await DecideAsync(submitted, cancellationToken);
        if (context.Users.Delegations.GetVerificationError(submitted, now) is { } error)
        {
            throw Refusal(error);
        }

        await ImportInputsAsync(document.Graph, cancellationToken);
        while (true)
        {
            Task changed = context.Log.Changed.Next;
            if (await TryAppendAsync(document, submitted, cancellationToken) is not { } delay)
            {
                return;
            }

            note(delay, new Wait(WaitKind.SiteQuota));
            await Signal.WaitAsync([changed], s_recheck, context.Time, cancellationToken);
        }
    }

    private Task<(bool IsKnown, string? Delay)> DecideAsync(
        LogEntry.CampaignSubmitted submitted, CancellationToken token) => context.Log.QueryAsync(
        reader.Link, (core, link, micros) => core.Queries.Sites.Inbound.Admit(link, submitted, micros), token);

    // Returns what it has to wait for, or null once it is in the log.
    private async Task<string?> TryAppendAsync(
        CampaignDocument document, LogEntry.CampaignSubmitted submitted, CancellationToken token)
    {
        await turn.WaitAsync(token);
        try
        {
            for (WriteOutcome? outcome = null; ; outcome = await context.Log.SubmitAsync(document, token))
            {
                (bool isKnown, string? delay) = await DecideAsync(submitted, token);
                if (!isKnown && outcome is WriteOutcome.Ignored ignored)
                {
                    // The broker would drop the same entry as a duplicate for two minutes. A new attempt has a new id.
                    throw new SwarmException(ErrorCode.JobLost, ignored.Reason);
                }

                if (isKnown || delay is not null)
                {
                    return delay;
                }
            }
        }
        finally
        {
            turn.Release();
        }
    }

    private CampaignDocument Decode(byte[] bytes)
    {
        try
        {
            V1.SignedDelegation wire = WireParser.Parse(V1.SignedDelegation.Parser, bytes);
            UnknownFields.RequireNone(wire.Campaign.Memory, $"agent {context.Self.Agent}");
            CampaignGraph graph = CampaignCodec.Decode(wire.Campaign.Memory);
            MetadataLimits.Require(graph);
            CampaignOwner owner = OwnerCodec.ReadSubmitter(wire.Owner) with
            {
                Groups = wire.IsSandboxed ? [CampaignOwner.Sandboxed] : [],
            };
            return graph.Id == id && owner.Site == reader.Link.Site
                ? new CampaignDocument(wire.Campaign.Memory, Digest.Of(wire.Campaign.Span), graph) { Owner = owner }
                : throw new FormatException("it has another id, or its owner is not a user of that site");
        }
        catch (Exception bad) when (bad is FormatException or SwarmException)
        {
            throw Refusal(bad.Message);
        }
    }

    private async Task ImportInputsAsync(CampaignGraph graph, CancellationToken cancellationToken)
    {
        List<(Digest Digest, long SizeBytes)> sent = [.. graph.Files.Select(file => (file.Digest, file.SizeBytes))];
        foreach (ProvidedOutputs provided in graph.Activities.SkipLast(1).Select(one => one.Provided!))
        {
            IReadOnlyList<OutputFile> files = provided.Manifest.Files ?? await ListAsync(provided, cancellationToken);
            if (provided.Source is not { } source)
            {
                sent.AddRange(files.Select(file => (file.Digest, file.SizeBytes)));
            }
            else if (!(await HostedOutputs.ReadAsync(context, reader.Link, source, cancellationToken))
                .IsSupersetOf(files.Select(file => file.Digest)))
            {
                throw new SwarmException(ErrorCode.InputMissing, $"delegation {source} did not produce its input");
            }
        }

        long bytes = long.CreateSaturating(sent.DistinctBy(file => file.Digest).Sum(file => (double)file.SizeBytes));
        while (true)
        {
            Task changed = context.Log.Changed.Next;
            long limit =
                await context.Log.QueryAsync(reader.Link, (_, link, _) => link.Terms.InputBytes, cancellationToken);
            if (bytes > limit || sent.Any(file => file.SizeBytes < 0))
            {
                throw Refusal($"its inputs have {bytes >> 20} MiB, and the quota is {limit >> 20} MiB");
            }

            if (reserve(bytes, limit))
            {
                break;
            }

            note($"the quota of {limit >> 20} MiB for inputs is in use", new Wait(WaitKind.SiteQuota));
            await Signal.WaitAsync([changed], s_recheck, context.Time, cancellationToken);
        }

        if (sent.Any(file => !context.Importer.Has(reader.Link, file.Digest)))
        {
            note("its inputs are being transferred", null);
            await context.Importer.ImportAsync(reader, id.Text, sent, id.Text, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<OutputFile>> ListAsync(
        ProvidedOutputs provided, CancellationToken cancellationToken)
    {
        Digest list = provided.Manifest.Digest;
        await context.Importer.ImportAsync(
            reader, id.Text, [(list, BlobReceiver.UnknownSize)], id.Text, cancellationToken);
        return await context.Fabric.ReadListAsync(list, cancellationToken);
    }
}
