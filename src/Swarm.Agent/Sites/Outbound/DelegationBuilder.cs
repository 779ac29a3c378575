using Google.Protobuf;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Outbound;

/// <summary>
/// Resolves the inputs of one delegated attempt to digests, and signs the campaign that the other site runs. Only the
/// files that the activity reads are offered.
/// </summary>
internal sealed class DelegationBuilder(SiteContext context, SiteLink link, Delegation delegation)
{
    /// <summary>The size limit of a signed delegation.</summary>
    internal const int MaxBytes = 16 << 20;

    private static readonly ProvidedOutputs s_nothing = new(OutputManifest.Empty, null);

    private readonly RunOrder _order = delegation.Order;
    private readonly Dictionary<Digest, (long SizeBytes, int Producer)> _content = [];
    private readonly List<Digest> _outside = [];

    /// <exception cref="StagingEndedException">The attempt ends, because an input is unavailable.</exception>
    /// <exception cref="SwarmException">The same, or its owner may not run it.</exception>
    internal async Task<OfferedDelegation> BuildAsync(CancellationToken cancellationToken)
    {
        if ((_order.Owner.VerificationError ?? context.Users.GetRevocationReason(_order.Activity.Campaign))
            is { } error)
        {
            throw new SwarmException(ErrorCode.NotAllowed, error);
        }

        // The log accepts such a delegation, which an older agent may propose.
        if (KeptData.GetRefusalReason(_order.Graph, _order.Spec) is { } reason)
        {
            throw KeptAtHome(reason);
        }

        if (KeptInputs.PathsOf(_order.Graph).Count > 0)
        {
            foreach (DataRef.At source in KeptData.IndirectSourcesOf(_order.Graph, _order.Spec))
            {
                await RequireNotKeptAsync(source, cancellationToken);
            }
        }

        Dictionary<int, ProvidedOutputs> provided = [];
        foreach ((int index, ActivityInput input) in _order.Spec.Inputs.Index())
        {
            if (delegation.Provides(input))
            {
                provided[index] = input.Ref is DataRef.At at ? await ProvideAsync(at, input, cancellationToken)
                    : IsRead(input) ? await ProvideAsync((DataRef.Output)input.Ref, cancellationToken)
                    : s_nothing;
            }
        }

        IReadOnlyList<Digest> outside = InputDigests.Shorten(_outside);
        RequireUnchanged(outside);
        CampaignGraph graph = delegation.ToCampaign(provided, await ProvideEarlierAsync(cancellationToken), outside);
        foreach (CarriedFile file in graph.Files)
        {
            _content[file.Digest] = (file.SizeBytes, -1);
        }

        string own = await context.Log.QueryAsync(core => core.Queries.Sites.Name, cancellationToken);
        ReadOnlyMemory<byte> campaign = CampaignCodec.Encode(graph);
        CampaignOwner owner =
            context.Users.Delegations.Sign(Digest.Of(campaign.Span), CampaignOwner.Remote(_order.Owner.Name, own));
        byte[] bytes = new V1.SignedDelegation
        {
            Campaign = UnsafeByteOperations.UnsafeWrap(campaign),
            Owner = OwnerCodec.Write(owner),
            IsSandboxed = _order.Owner.IsConfined,
        }.ToByteArray();
        return bytes.Length <= MaxBytes
            ? new OfferedDelegation(bytes, _content, outside)
            : throw new SwarmException(
                ErrorCode.PluginRefused, $"its description is above {MaxBytes >> 20} MiB; give it fewer inputs");
    }

    // A reuse check reads only what defines the environment.
    private bool IsRead(ActivityInput input) =>
        _order.Reuse is null || input == EnvironmentOptions.CondaFileOf(_order.Spec);

    private void RequireUnchanged(IReadOnlyList<Digest> outside)
    {
        int same =
            outside.Zip(delegation.EarlierOutside(provided: true)).TakeWhile(one => one.First == one.Second).Count();
        if (_order.Reuse is not null && same < outside.Count)
        {
            string name =
                _order.Spec.Inputs.Where(Provenance.IsOutside).Where(delegation.Provides).ElementAt(same).Name;
            string more = same == outside.Count - 1 && _outside.Count > outside.Count ? " or a later one" : "";
            throw StagingEndedException.Released(ErrorCode.InputMissing, $"the input '{name}'{more} changed", -1);
        }
    }

    // The outputs that a reuse check adopts at the other site, or the checkpoint that a run continues from.
    private async Task<ProvidedOutputs?> ProvideEarlierAsync(CancellationToken cancellationToken)
    {
        if (_order.Reuse is { Outputs: var outputs } && delegation.EarlierSource is { } source)
        {
            OutputFile[] files =
                [.. outputs.Files ?? await context.Fabric.ReadListAsync(outputs.Digest, cancellationToken)];
            return new ProvidedOutputs(await ManifestOfAsync(files, cancellationToken), source);
        }

        if (_order is not { Reuse: null, Checkpoint: { } checkpoint })
        {
            return null;
        }

        try
        {
            using ContentPins.Scope pins = context.Fabric.BeginPinScope();
            IReadOnlyList<OutputFile> files = await context.Fabric.ManifestFetcherFor(_order.Activity.Campaign, pins)
                .FetchAsync(checkpoint.Files, cancellationToken);
            return await OfferAsync([.. files], -1, cancellationToken);
        }
        catch (SwarmException lost) when (lost.Code == ErrorCode.InputMissing)
        {
            Execution.Context.Log.CheckpointNotRestored(context.Logger, _order.Activity, _order.Attempt, lost.Message);
            return null;
        }
    }

    private async Task<ProvidedOutputs> ProvideAsync(DataRef.Output output, CancellationToken cancellationToken)
    {
        _order.Graph.TryFind(output.Activity, out int index);
        ActivityId producer = _order.Activity with { Index = index };
        (AgentId holder, OutputManifest manifest) = _order.Inputs[index];
        bool isAtSite = holder.IsSite && !_order.Inputs[index].IsBroughtHome;

        // An attempt can outlive an outage in which its input was withdrawn. Its order then lists no files.
        if (manifest.Count == 0 && _order.Reuse is null && await context.Log.QueryAsync(
            core => core.Queries.Find(producer.Campaign)?.Activity(index)
                is not { State: ActivityState.Completed, Outputs: null or { Count: 0 } },
            cancellationToken))
        {
            throw new StagingEndedException(
                new ActivityOutcome.Released(ErrorCode.JobLost, $"'{Printable.Of(output.Activity)}' runs again"));
        }

        try
        {
            if (isAtSite && manifest.Files is null)
            {
                await context.Fabric.Sites.ImportAsync(
                    producer, [(manifest.Digest, BlobReceiver.UnknownSize)], cancellationToken);
            }

            IReadOnlyList<OutputFile> all =
                manifest.Files ?? await context.Fabric.ReadListAsync(manifest.Digest, cancellationToken);
            ActivityInput input = new(output, output.Path.Length == 0 ? "" : Delegation.InputPath);
            OutputFile[] files =
            [
                .. InputPlanner.SelectFiles(output, input, all, _order.Graph.Activities[index]).Select(
                    file => new OutputFile(file.Target, file.SizeBytes, file.Digest!.Value, file.Executable)
                    {
                        IsDirectory = file.IsDirectory,
                        WriteOrder = file.WriteOrder,
                    }),
            ];
            if (await context.Log.QueryAsync(core => core.Queries.Sites.SourceOf(producer), cancellationToken)
                is var (source, id) && source.Since == link.Since && isAtSite)
            {
                // The site has these files, so none of them is offered.
                return new ProvidedOutputs(await ManifestOfAsync(files, cancellationToken), id);
            }

            if (isAtSite)
            {
                await context.Fabric.Sites.ImportAsync(
                    producer, files.Select(file => (file.Digest, file.SizeBytes)), cancellationToken);
            }

            return await OfferAsync(files, index, cancellationToken);
        }
        catch (SwarmException missing) when (missing.Code == ErrorCode.InputMissing)
        {
            throw StagingEndedException.Released(
                missing.Code, $"the outputs of '{Printable.Of(output.Activity)}': {missing.Message}", index);
        }
    }

    private async Task<ProvidedOutputs> ProvideAsync(
        DataRef.At at, ActivityInput input, CancellationToken cancellationToken)
    {
        string? refusal = at.Place.Site is not null ? null : await context.Log.QueryAsync(
            core => core.Queries.GetReadRefusalReason(context.Self.Agent, context.Self.Capabilities, at, _order.Owner),
            cancellationToken);
        IReadOnlyList<OutputFile> files = refusal is not null ? throw new SwarmException(ErrorCode.NotAllowed, refusal)
            : at.Place.Site is null ? await ListAsync(at, cancellationToken)
            : await context.Fabric.Sites.ImportAsync(
                at, _order.Owner, _order.Activity.Campaign.Text, cancellationToken);
        FiredVersions.Require(_order.Graph, at, files);
        if (files is [{ Path: "" } single] && at.WhyNot(single.Digest) is { } why)
        {
            throw new SwarmException(ErrorCode.BadReference, why);
        }

        if (at.Digest is null)
        {
            _outside.Add(InputDigests.OfStored(
                files.Select(file => PlannedFile.Of(file, RefPath.Join(input.Name, file.Path), input))));
        }

        return !IsRead(input) ? s_nothing : await OfferAsync(
            [.. files.Select(file => file with { Path = RefPath.Join(Delegation.InputPath, file.Path) })],
            -1,
            cancellationToken);
    }

    private async Task<IReadOnlyList<OutputFile>> ListAsync(DataRef.At at, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> kept = KeptInputs.PathsOf(_order.Graph);
        try
        {
            return await context.Fabric.TryDownloadAsync(at, _order, cancellationToken)
                ?? await context.Fabric.ListAsync(at, _order.Owner, kept, cancellationToken);
        }
        catch (SwarmException denial) when (denial.Code == ErrorCode.BadReference && kept.Count > 0)
        {
            // A peer does not say why it denies a path.
            throw KeptAtHome(
                $"'{Printable.Of(at.ToString())}' leads through a link to data that is kept at this site, or cannot "
                + "be read");
        }
    }

    private async Task RequireNotKeptAsync(DataRef.At source, CancellationToken cancellationToken)
    {
        try
        {
            await ListAsync(source, cancellationToken);
        }
        catch (SwarmException unknown)
        {
            throw KeptAtHome($"its source could not be checked for links to kept data: {unknown.Message}");
        }
    }

    // After a release, the agents of this site are preferred.
    private StagingEndedException KeptAtHome(string reason) => _order.Spec.Placement.Site is null
        ? StagingEndedException.Released(ErrorCode.JobLost, $"it cannot go to site {link.Site}: {reason}", -1)
        : StagingEndedException.Failed(ErrorCode.NotAllowed, $"it cannot go to site {link.Site}: {reason}");

    private async Task<ProvidedOutputs> OfferAsync(
        OutputFile[] files, int producer, CancellationToken cancellationToken)
    {
        foreach (OutputFile file in files)
        {
            _content[file.Digest] = (file.SizeBytes, producer);
        }

        return new ProvidedOutputs(await ManifestOfAsync(files, cancellationToken), null);
    }

    private async Task<OutputManifest> ManifestOfAsync(OutputFile[] files, CancellationToken cancellationToken)
    {
        OutputManifest manifest = OutputManifest.Of(files);
        if (manifest.Files is null)
        {
            byte[] list = OutputManifest.Encode([.. files.OrderBy(file => file.Path, StringComparer.Ordinal)]);
            _content[await context.Fabric.Store.ImportAsync(list, cancellationToken)] = (list.Length, -1);
        }

        return manifest;
    }
}
