using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Finds a shared input that a program has made writable and changed. Its hard links are the stored content, the
/// published file and the inputs of other attempts. It also finds a trigger's file that changed while it was shared.
/// </summary>
internal static class SharedInputCheck
{
    /// <summary>Begins to watch inputs that have been placed. <see cref="EndAsync"/> has to follow.</summary>
    internal static void Begin(Workspace workspace, IEnumerable<PlannedFile> files, TimeProvider time)
    {
        // Each new link moves a file's change time too, so that alone would have large files hashed for most readers.
        workspace.SharedInputs =
        [
            .. files.Select(file => (file.Target, file.Digest!.Value,
                file.SizeBytes > SmallFile.MaxBytes ? WriteWatch.TryBegin(workspace.PathOf(file.Target)) : null)),
        ];
        if (workspace.SharedInputs.Count > 0 && FileCalls.TrySetWriteTime(workspace.Root, WriteWindow.Now(time)))
        {
            workspace.SharedNanos = FileCalls.Stat(workspace.Root, follow: false)?.ChangedNanos ?? 0;
        }
    }

    /// <summary>Checks the inputs of a program that has succeeded.</summary>
    /// <exception cref="SwarmException">One was changed.</exception>
    internal static async Task RequireUnchangedAsync(Workspace workspace, DiskContentStore store)
    {
        if (workspace.FiredOriginals.Find(original => !original.IsUnchanged()).Ref is { } changed)
        {
            throw FiredVersions.Changed(changed);
        }

        if (await EndAsync(workspace, store) is { } name)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"the shared input '{Printable.Of(name)}' was changed in place, and with it the file that its "
                + "producer published here; ask for a private copy with .Writable() wherever it is changed");
        }
    }

    /// <summary>Quarantines the inputs that were changed. Only a file that may have been written is hashed.</summary>
    /// <returns>The name of one of them; null if there is none.</returns>
    internal static async ValueTask<string?> EndAsync(Workspace workspace, DiskContentStore store)
    {
        IReadOnlyList<(string Name, Digest Digest, WriteWatch? Watch)> inputs = workspace.SharedInputs;
        workspace.SharedInputs = [];
        string? changed = null;
        await FileBatch.ForAsync(inputs.Count, CheckAsync, CancellationToken.None);
        return changed;

        async ValueTask CheckAsync(int index, CancellationToken token)
        {
            (string name, Digest digest, _) = inputs[index];
            using WriteWatch? watch = inputs[index].Watch;
            string path = workspace.PathOf(name);
            if (FileCalls.Stat(path, follow: false) is { IsFile: true, Links: > 1 } facts
                && (!store.IsIntact(facts, digest) || (watch?.WasWritten ?? facts.ChangedNanos > workspace.SharedNanos))
                && FileCalls.MayRead(path) && !await HasDigestAsync(path, digest, token))
            {
                store.Verify(digest);
                changed = name;
            }
        }
    }

    private static async Task<bool> HasDigestAsync(string path, Digest digest, CancellationToken cancellationToken)
    {
        try
        {
            return (await FileHasher.HashAsync(path, cancellationToken)).Digest == digest;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
