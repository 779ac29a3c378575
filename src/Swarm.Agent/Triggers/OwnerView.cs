using Swarm.Agent.Storage.Ownership;

namespace Swarm.Agent.Triggers;

/// <summary>Limits the trigger of a confined user to the data sets that this user may read.</summary>
internal static class OwnerView
{
    /// <summary>A set with the reason why it is skipped, if any; null if even its name is not for the owner.</summary>
    /// <param name="set">The set.</param>
    /// <param name="folder">The real path of the watched folder.</param>
    /// <param name="rights">The owner's rights.</param>
    internal static DataSet? Of(DataSet set, string folder, FileRights rights)
    {
        bool isListed = rights.MayList(RefPath.Join(folder, set.Key), folder);
        try
        {
            ReadableFiles[] parts =
                set.IsSpecial ? [] : [.. set.Files.Select(file => rights.List(RefPath.Join(folder, file.Path)))];
            return parts switch
            {
                [] => isListed ? set : null,
                _ when parts.All(part => part.Files.Count == 0) => null,
                _ when parts.Any(part => part.Omitted > 0) => set with { Fault = "it has files of other users" },
                _ => set,
            };
        }
        catch (SwarmException closed) when (closed.Code == ErrorCode.NotAllowed)
        {
            return isListed ? new DataSet(set.Key, set.Files) { Fault = closed.Message } : null;
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            // It is changing or cannot be read, which a later examination shows again.
            return isListed && !set.IsUsable ? set : null;
        }
    }
}
