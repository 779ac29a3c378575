using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Ownership;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>Checks that an attempt's owner may publish files, and records that those are the owner's.</summary>
internal sealed class PublicationRights(
    FileAccessRules access, RealPathGuard guard, FileOwners owners, ColleaguePresence colleagues)
{
    /// <summary>
    /// Whether a new file is closed to others. That keeps it from colleagues where its record does not apply: after a
    /// move, or at a second agent that shares the folder.
    /// </summary>
    internal bool Closes(PublishItem item, RunOrder? order) => order is not null && colleagues.IsExpected
        && FileOwner.Of(order.Owner, order.Activity.Campaign).IsPrivate && IsShared(item.Target);

    /// <summary>Requires that the owner may write at some paths below the root.</summary>
    /// <returns>The owner's rights; null if nothing limits them at these paths.</returns>
    /// <exception cref="SwarmException">The owner may not.</exception>
    internal async ValueTask<FileRights?> RequireAsync(
        RunOrder? order, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        string[] shared = order is { Owner.IsConfined: true } ? [.. paths.Where(IsShared)] : [];
        FileRights? rights = shared.Length == 0 ? null : await access.OfAsync(order!.Owner, cancellationToken);
        Array.ForEach(shared, path => rights!.RequireWritable(guard.DestinationOf(path)));
        return rights;
    }

    /// <summary>
    /// Records the files that wait under temporary names. One that stays as it is keeps its owner, but passes to the
    /// later of a trigger's firings.
    /// </summary>
    /// <exception cref="IOException">The record cannot be written.</exception>
    internal void Record(RunOrder? order, IEnumerable<PreparedOutput> outputs, FiringFiles? firing)
    {
        if (order is null)
        {
            return;
        }

        FileOwner owner = FileOwner.Of(order.Owner, order.Activity.Campaign);
        owners.Add(
            from output in outputs
            where IsShared(output.Name)
            from file in output.Files
            where !file.Item.IsDirectory
            let path = output.NewFolder is null ? file.Path : Path.Combine(output.Path, file.Item.Below)
            let owned = Describe(file, path, owner, firing)
            where owned is not null
            select (path, owned));
    }

    private static OwnedFile? Describe(PreparedOutput.Entry file, string path, FileOwner owner, FiringFiles? firing)
    {
        if (file.Temporary is null)
        {
            return firing?.FindEarlier(path) is { } earlier ? earlier with { Owner = owner } : null;
        }

        FileStat stat = FileCalls.Stat(file.Temporary, follow: false) ?? throw new FileNotFoundException();
        return OwnedFile.Of(owner, OutputPublisher.DigestOf(file.Item), stat) with
        {
            Original = firing?.OriginalAt(path),
        };
    }

    private static bool IsShared(string path) => !RefPath.IsWithin(path, RefPath.Campaigns);
}
