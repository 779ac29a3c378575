using Swarm.Agent.Platform;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Storage;

/// <summary>
/// Applies the <c>data</c> of this agent's <c>allow</c> rules to real paths. The core checks a path as it is written,
/// and cannot see where its links lead.
/// </summary>
internal sealed class RealPathGuard(string root, AllowPolicy allow)
{
    /// <summary>Requires that a user may read the place to which a path leads.</summary>
    /// <param name="user">The user; if unknown, any of those who may name the path.</param>
    /// <param name="path">The path as written: relative to the root, or absolute.</param>
    /// <param name="real">Its real path.</param>
    /// <exception cref="SwarmException">It is in none of the user's folders.</exception>
    internal void RequireReadable(CampaignOwner? user, string path, string real)
    {
        bool isAllowed = user is { IsNamed: true }
            ? IsIn(real, FoldersOf(user))
            : allow.Rules.Where(rule => rule.MayUse(path)).All(rule => IsIn(real, FoldersOf([rule])));
        if (!isAllowed)
        {
            throw Refusal(user, path);
        }
    }

    /// <summary>Requires that a user may publish files at paths below the root.</summary>
    /// <exception cref="SwarmException">One would be in none of the user's folders.</exception>
    internal void RequireWritable(CampaignOwner user, IEnumerable<string> paths)
    {
        if (FoldersOf(user) is not { } folders)
        {
            return;
        }

        // The core authorises campaigns' folders by their owners.
        foreach (string path in paths.Where(path => !RefPath.IsWithin(path, RefPath.Campaigns)))
        {
            if (!IsIn(DestinationOf(path), folders)
                && !allow.Rules.Any(rule => rule.AppliesTo(user) && rule.Data.Contains(path)))
            {
                throw Refusal(user, path);
            }
        }
    }

    /// <summary>Whether a real path is in, or contains, one of some paths below the root or absolute.</summary>
    internal bool Overlaps(string real, IEnumerable<string> paths) => paths
        .Select(Resolve).Any(other => IsIn(real, [other]) || IsIn(other, [real]));

    /// <summary>The real paths of the folders that the rules for a user list in <c>data</c>.</summary>
    internal IEnumerable<string> NamedFoldersOf(CampaignOwner user) =>
        allow.Rules.Where(rule => rule.AppliesTo(user)).SelectMany(rule => rule.Data).Select(Resolve);

    /// <summary>Where a path below the root, or an absolute one, leads. Its end need not exist yet.</summary>
    internal string Resolve(string path) => RealOf(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, root)));

    /// <summary>The same for a file to be published, which replaces a link of its own name.</summary>
    internal string DestinationOf(string path) =>
        Path.Combine(Resolve(Path.GetDirectoryName(path) ?? ""), Path.GetFileName(path));

    private static bool IsIn(string real, string[]? folders) =>
        folders is null || folders.Any(folder => RefPath.IsWithin(real, folder.TrimEnd('/')));

    private static string RealOf(string full) => FileCalls.RealPath(full)
        ?? (Path.GetDirectoryName(full) is { } above ? Path.Combine(RealOf(above), Path.GetFileName(full)) : full);

    private static SwarmException Refusal(CampaignOwner? user, string path) => new(
        ErrorCode.NotAllowed,
        $"'{Printable.Of(path, 100)}' leads through a link out of the folders that the agent's 'allow' gives "
        + $"{user?.ToString() ?? "its readers"}; its operator can add the link's target to 'data'");

    private string[]? FoldersOf(CampaignOwner user) => FoldersOf([.. allow.Rules.Where(rule => rule.AppliesTo(user))]);

    // Null for no restriction. The core refuses a user to whom no rule applies.
    private string[]? FoldersOf(AllowRule[] rules) => rules.Length == 0 || rules.Any(rule => rule.Data.Count == 0)
        ? null : [.. rules.SelectMany(rule => rule.Data).Select(Resolve)];
}
