using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Stages inputs from external locations. An input with a declared digest is fetched from a peer if one has it, before
/// the external source is contacted.
/// </summary>
internal sealed class RemoteInputs(
    LocalAgentInfo self,
    DiskContentStore store,
    ContentFetcher fetcher,
    RemoteFetcher remote,
    MoverCatalog movers,
    ContentGrants grants,
    TransferTracker travel,
    ContentPins.Scope pins,
    RunOrder order)
{
    private readonly string _campaign = order.Activity.Campaign.Text;
    private readonly DataOwner _owner = MoverCatalog.OwnerOf(order);

    /// <summary>The files of an input, all in the store.</summary>
    /// <exception cref="StagingEndedException">They are unavailable.</exception>
    internal async Task<IReadOnlyList<PlannedFile>> PlanAsync(
        DataRef.Uri reference, ActivityInput input, CancellationToken cancellationToken)
    {
        RequireMover(reference);
        if (reference.Digest is { } digest && MayFind(digest)
            && await FindAsync(digest, input, cancellationToken) is { } found)
        {
            return [found];
        }

        await travel.BeginAsync();
        RemoteOutcome outcome = await remote.FetchAsync(reference, _campaign, _owner, cancellationToken);
        travel.Add(outcome.Moved.Claim());
        RequireFetched(outcome);
        grants.Add(order.Owner, outcome.Files.Select(file => file.Digest));
        return [.. outcome.Files.Select(file => Plan(file, input))];
    }

    /// <summary>Pins a content that the owner may have by its digest alone, and fetches it from a peer.</summary>
    /// <returns>Whether it is in the store now.</returns>
    internal async Task<bool> TryFetchAsync(Digest digest, CancellationToken cancellationToken) =>
        MayFind(digest)
        && await FindAsync(digest, ActivityInput.Of(new DataRef.Relative("content")), cancellationToken) is not null;

    /// <summary>The same for a content to which the owner's credentials are known to give access.</summary>
    internal async Task<bool> TryFetchGrantedAsync(Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        pins.Pin(digest);
        if (store.SizeOf(digest) is not null)
        {
            return true;
        }

        remote.Protected.Add(digest, ProtectedContent.ScopeOf(_owner));
        FetchOutcome outcome = await fetcher.FetchAsync(digest, sizeBytes, _campaign, cancellationToken);
        travel.Add(outcome.Moved.Claim());
        return outcome.Succeeded;
    }

    /// <summary>Stores and pins a file that was downloaded for the owner, with credentials or without.</summary>
    internal async Task<Digest> AddAsync(string path, bool isProtected, CancellationToken cancellationToken)
    {
        Digest digest = (await store.ImportFileAsync(path, pins, cancellationToken)).Digest;
        grants.Add(order.Owner, [digest]);
        if (isProtected)
        {
            remote.Protected.Add(digest, ProtectedContent.ScopeOf(_owner));
        }

        return digest;
    }

    // A digest gives nothing to a user of another site, and a colleague only what they have had before.
    private bool MayFind(Digest digest) => order.Owner.Site is null && grants.Allows(order.Owner, digest)
        && remote.Protected.Allows(digest, ProtectedContent.ScopeOf(_owner));

    private PlannedFile Plan(OutputFile file, ActivityInput input)
    {
        pins.Pin(file.Digest);
        return store.SizeOf(file.Digest) is not null
            ? new PlannedFile(
                RefPath.Join(input.Name, file.Path), file.Digest, file.SizeBytes, input.Executable || file.Executable)
            : throw StagingEndedException.Released(
                ErrorCode.TransferFailed, $"'{Printable.Of(file.Path)}' was evicted from the content store", -1);
    }

    private void RequireMover(DataRef.Uri reference)
    {
        if (movers.Fetching(reference, 1).Count == 0)
        {
            throw StagingEndedException.NoMover(self.Agent, reference);
        }
    }

    // The external source is not consulted, so the executable bit comes from the copy that was found.
    private async Task<PlannedFile?> FindAsync(
        Digest digest, ActivityInput input, CancellationToken cancellationToken)
    {
        pins.Pin(digest);
        if (store.SizeOf(digest) is { } sizeBytes)
        {
            return new PlannedFile(
                input.Name, digest, sizeBytes, input.Executable || store.IsRunnable(digest));
        }

        await travel.BeginAsync();
        FetchOutcome outcome = await fetcher.FetchAsync(digest, 0, _campaign, cancellationToken);
        travel.Add(outcome.Moved.Claim());
        return outcome.Succeeded
            ? new PlannedFile(input.Name, digest, outcome.Bytes, input.Executable || outcome.Executable) : null;
    }

    /// <summary>Ends the attempt unless a download succeeded.</summary>
    internal static void RequireFetched(RemoteOutcome outcome)
    {
        switch (outcome.Code)
        {
            case ErrorCode.None:
                return;
            case ErrorCode.InputMissing:
                // The source has answered, and would give another attempt the same answer.
                throw StagingEndedException.BadInput(
                    StatusCause.MissingInput, $"the input is not available: {outcome.Reason}");
            case ErrorCode.PeerRefused:
                throw StagingEndedException.NotHere(outcome.Code, outcome.Reason, ErrorCode.NotAllowed)
                    .With(outcome.Facts);
            case ErrorCode.BadReference or ErrorCode.NotAllowed or ErrorCode.DiskFull:
                throw StagingEndedException.Failed(outcome.Code, outcome.Reason, outcome.Outage).With(outcome.Facts);
            default:
                throw StagingEndedException.Released(outcome.Code, outcome.Reason, -1, outcome.Outage);
        }
    }
}
