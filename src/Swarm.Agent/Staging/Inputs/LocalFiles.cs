using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>Resolves references to local paths and enforces which paths they may name.</summary>
internal sealed class LocalFiles(FabricOptions options, string root, RealPathGuard guard)
{
    /// <summary>The real path of a reference to this agent, which a user reads; null if it does not exist.</summary>
    /// <exception cref="SwarmException">The reference is not allowed here.</exception>
    internal string? Find(DataRef.At at, CampaignOwner? reader) =>
        Readable(Resolve(at), at.IsAbsolute ? "/" + at.Path : at.Path, reader);

    /// <summary>The same for a <c>file://</c> reference.</summary>
    /// <exception cref="SwarmException">The reference is not allowed here.</exception>
    internal string? Find(DataRef.Uri uri, CampaignOwner reader) => Readable(Resolve(uri), uri.Rest, reader);

    /// <summary>The same, regardless of the <c>allow</c> rules, for a caller that reads no content.</summary>
    /// <exception cref="SwarmException">The reference is not allowed here.</exception>
    internal string? Resolve(DataRef.At at)
    {
        if (!at.IsAbsolute)
        {
            RefuseOwn(at.Path, at.ToString());
            return SafePath.Find(root, at.Path) is not { } found ? null
                : Allowed(RefPath.IsWithin(at.Path, RefPath.Campaigns) ? found : RequireOutsideCampaigns(found, at));
        }

        // Check a link's target, not the link's own location.
        string path = "/" + at.Path;
        string? real = FileCalls.RealPath(path);
        return options.AllowAbsolute || IsBelowRoot(real ?? path)
            ? real is null ? null : Allowed(RequireOutsideCampaigns(real, at))
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(at.ToString())}' is outside the agent's root; write AGENT://path below it, or set "
                + "fabric.allowAbsolute: true in that agent's YAML");
    }

    /// <summary>All files below a resolved path, excluding agents' internal and campaign folders.</summary>
    /// <exception cref="SwarmException">An entry is a special file, or a file vanished.</exception>
    internal static IEnumerable<FoundFile> Walk(string path) =>
        new TreeWalk(path, ErrorCode.BadReference) { SkipsInternal = true }.Files(path);

    private static bool IsBelow(string path, string folder) =>
        RefPath.IsWithin(path, (FileCalls.RealPath(folder) ?? Path.GetFullPath(folder)).TrimEnd('/'));

    private static void RefuseOwn(string path, string shownAs)
    {
        if (AgentFolders.IsOwn(path))
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{Printable.Of(shownAs)}' leads into an agent's own folder; use another");
        }
    }

    private string? Resolve(DataRef.Uri uri)
    {
        string? real = FileCalls.RealPath(uri.Rest);
        bool allowed = IsBelowRoot(real ?? uri.Rest)
            || options.AllowedFileRoots.Any(folder => IsBelow(real ?? uri.Rest, folder));
        return allowed
            ? real is null ? null : Allowed(RequireOutsideCampaigns(real, uri))
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(uri.ToString())}' may not be read here; add its folder to fabric.allowedFileRoots in "
                + "the agent's YAML");
    }

    private string? Readable(string? real, string path, CampaignOwner? reader)
    {
        if (real is not null)
        {
            guard.RequireReadable(reader, path, real);
        }

        return real;
    }

    private bool IsBelowRoot(string path) => IsBelow(path, root);

    // Access to a campaign's folder is authorized by its name below the root, so no other path may lead into it.
    private static string RequireOutsideCampaigns(string real, DataRef reference) =>
        AgentFolders.EntersCampaigns("/", real)
            ? throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(reference.ToString())}' leads to the outputs of campaigns; write "
                + $"AGENT://{RefPath.Campaigns}/ID/PATH for those, or name another folder")
            : real;

    private string? Allowed(string path)
    {
        string? real = FileCalls.RealPath(path);
        string realRoot = FileCalls.RealPath(root) ?? root;
        if (real is not null)
        {
            // The root itself may lie below a folder of this name.
            RefuseOwn(RefPath.IsWithin(real, realRoot) ? real[realRoot.Length..] : real, path);
        }

        return real;
    }
}
