using Microsoft.Extensions.Logging;
using Swarm.Agent.Storage.Ownership;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Uploads outputs with external destinations. This precedes reporting the result, so an accepted result implies that
/// they arrived.
/// </summary>
internal sealed class RemoteSender(
    MoverCatalog movers, ILogger logger, TransferLimiter traffic, KnownServers servers, FileOwners owners)
{
    private const string StatePrefix = "upload-";

    /// <summary>Uploads all external outputs of an attempt.</summary>
    /// <param name="superseded">The files to leave out, because a later activity has replaced them.</param>
    /// <param name="sent">The outputs that earlier calls have uploaded. This call adds to them.</param>
    /// <param name="setAside">Gets the new URLs of the <see cref="KeptFiles"/>.</param>
    /// <exception cref="SwarmException">An upload failed.</exception>
    internal async ValueTask SendAsync(
        Workspace workspace,
        IReadOnlySet<(DataRef Output, string Below)>? superseded,
        HashSet<DataRef> sent,
        ISet<string> setAside,
        CancellationToken cancellationToken)
    {
        string campaign = workspace.Order.Activity.Campaign.Text;
        ILookup<string, PublishItem>? kept = null;
        foreach ((int index, OutputPlace place) in workspace.Outputs.Index())
        {
            if (place.Ref is DataRef.Uri remote && !sent.Contains(remote))
            {
                kept ??= PublishItem.Read(workspace.Root).ToLookup(item => item.Place);
                PublishItem[] items = [.. kept[place.PublishedPath]];
                PublishItem[] files =
                    [.. items.Where(item => !item.IsDirectory && superseded?.Contains((remote, item.Below)) != true)];
                if ((items.Length == 0 && workspace.Order.Spec.OptionalOutputs.Contains(remote))
                    || (files.Length == 0 && items.Any(item => !item.IsDirectory)))
                {
                    continue;
                }

                using TransferLimiter.Flow flow = await traffic.BeginAsync(
                    remote, isUpload: true, campaign, cancellationToken);
                MoveRequest move = new()
                {
                    Remote = remote,
                    Files = [.. files.Select(FileOf)],
                    LocalPath = place.WorkPath,
                    StatePath = Path.Combine(workspace.Root, $"{StatePrefix}{index}"),
                    Moved = flow.Add,
                    MaxBytesPerSecond = traffic.ShareBytesPerSecond,
                };
                await servers.CallAsync(
                    KnownServers.NameOf(remote),
                    () => SendByAnyAsync(move, workspace, setAside, cancellationToken));
                sent.Add(remote);
            }
        }
    }

    /// <summary>Ends the uploads that an earlier process has begun from a workspace, whose attempt is over.</summary>
    internal async Task AbandonAsync(string folder)
    {
        try
        {
            await Task.WhenAll(
                from state in Directory.GetFiles(folder, $"{StatePrefix}*")
                from mover in movers.Movers.OfType<GuardedMover>()
                select mover.AbandonAsync(state));
        }
        catch (DirectoryNotFoundException)
        {
            // It has no workspace, and so no uploads.
        }
    }

    private static RemoteFile FileOf(PublishItem item) => new(item.Below, -1)
    {
        Digest = Digest.TryParse(item.Content, out Digest digest) ? digest : null,
        Executable = item.Executable,
    };

    private async Task SendByAnyAsync(
        MoveRequest move, Workspace workspace, ISet<string> setAside, CancellationToken cancellationToken)
    {
        RunOrder order = workspace.Order;
        List<string> reasons = [];
        foreach (IDataMover mover in movers.Sending(move.Remote, move.Files.Count))
        {
            try
            {
                UploadGuard guard = new(
                    mover.ForOwner(MoverCatalog.OwnerOf(order)),
                    move,
                    owners,
                    FileOwner.Of(order.Owner, order.Activity.Campaign),
                    Path.Combine(workspace.Root, "in-the-way"));
                await guard.SendAsync(setAside, cancellationToken);
                return;
            }
            catch (SwarmException missing) when (missing.Code == ErrorCode.CannotStart)
            {
                Log.RemoteFailed(logger, move.Remote.ToString(), mover.Name, missing.Message);
                reasons.Add(missing.Message);
            }
            catch (SwarmException absent) when (absent.Code == ErrorCode.InputMissing)
            {
                // The bucket, module or folder does not exist, however often the program runs again.
                throw new SwarmException(ErrorCode.BadReference, absent.Message, absent);
            }
        }

        throw new SwarmException(
            reasons.Count == 0 ? ErrorCode.BadReference : ErrorCode.TransferFailed,
            reasons.Count == 0 ? $"no plugin of this agent sends to '{Printable.Of(move.Remote.Redacted)}'"
                : string.Join("; ", reasons));
    }
}
