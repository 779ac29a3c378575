using Swarm.Agent.Configuration;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Staging.Published;

/// <summary>Gathers what <see cref="FileRights"/> needs from this agent's settings, its records and the log.</summary>
internal sealed class FileAccessRules(
    AgentId self,
    FabricOptions options,
    string root,
    ICoreReader reader,
    RealPathGuard guard,
    FileOwners owners,
    EarlierOwners earlier,
    ColleaguePresence colleagues)
{
    /// <summary>The rights of a user now; null if the user is not confined.</summary>
    /// <exception cref="SwarmException">The owners of earlier files are not known yet.</exception>
    internal async ValueTask<FileRights?> OfAsync(CampaignOwner? user, CancellationToken cancellationToken)
    {
        if (user is not { IsConfined: true })
        {
            return null;
        }

        colleagues.Note();
        await earlier.RecordAsync(cancellationToken);
        WatchedFolder[] watched = !reader.IsRunning ? [] : await reader.QueryAsync(
            (core, _) => core.Queries.Triggers.WatchesOfOthers(user).Where(one => one.Folder.Place.Agent == self.Text)
                .Select(one => new WatchedFolder(
                    one.Folder.IsAbsolute ? "/" + one.Folder.Path : one.Folder.Path,
                    one.Trigger.Terms.WatchesSubfolders,
                    one.Trigger.Owner.Name))
                .ToArray(),
            cancellationToken);

        // The core authorises the campaigns' folders by their owners.
        return new FileRights(
            user,
            owners,
            [.. options.AllowedFileRoots.Select(Path.GetFullPath).Prepend(root).Select(guard.Resolve)],
            [.. guard.NamedFoldersOf(user), guard.Resolve(RefPath.Campaigns)],
            [.. watched.Select(one => one with { Path = guard.Resolve(one.Path) })]);
    }

    /// <summary>What a user may read at and below a real path.</summary>
    /// <exception cref="SwarmException">It is closed to the user, or has an entry that cannot be staged.</exception>
    internal async ValueTask<ReadableFiles> ListAsync(
        CampaignOwner? user, string path, CancellationToken cancellationToken) =>
        (await OfAsync(user, cancellationToken))?.Read(path) ?? ReadableFiles.All(path);
}
