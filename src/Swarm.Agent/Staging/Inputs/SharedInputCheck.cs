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
    internal static void Begin(
        Workspace workspace, IEnumerable<PlannedFile> files, CopyOnWrite guard, TimeProvider time)
    {
        workspace.SharedInputs =
            [.. files.Select(file => Watch(workspace.PathOf(file.Target), file, guard)).OfType<SharedInput>()];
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

        if (await EndAsync(workspace, store) is { } input)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"the shared input '{Printable.Of(input.Name)}' was changed in place"
                + (store.SizeOf(input.Digest) is null ? ", and with it the file that its producer published here" : "")
                + "; ask for a private copy with .Writable() wherever it is changed");
        }
    }

    /// <summary>Finds the changed inputs, and quarantines stored content that has changed with them.</summary>
    /// <returns>One of them; null if there is none.</returns>
    internal static async ValueTask<SharedInput?> EndAsync(Workspace workspace, DiskContentStore store)
    {
        IReadOnlyList<SharedInput> inputs = workspace.SharedInputs;
        workspace.SharedInputs = [];
        SharedInput? changed = null;
        try
        {
            await FileBatch.ForAsync(inputs.Count, CheckAsync, CancellationToken.None);
            return changed;
        }
        finally
        {
            foreach (SharedInput input in inputs)
            {
                input.Lease?.Dispose();
                input.Watch?.Dispose();
            }
        }

        async ValueTask CheckAsync(int index, CancellationToken token)
        {
            SharedInput input = inputs[index];
            input.Lease?.StopWaiting();
            await input.Guard;
            bool wasOpened = input.Lease is { WasReleased: true };
            string path = wasOpened ? input.Lease!.Path : workspace.PathOf(input.Name);
            if ((wasOpened || LooksWritten(input, path))
                && FileCalls.MayRead(path) && !await HasDigestAsync(path, input.Digest, token))
            {
                store.Verify(input.Digest);
                changed = input;
            }
        }

        // Each new link moves a file's change time too, so that alone would have large files hashed for most readers.
        bool LooksWritten(SharedInput input, string path) =>
            FileCalls.Stat(path, follow: false) is { IsFile: true } facts && facts.Inode == input.Inode
            && (!store.IsIntact(facts, input.Digest)
                || (input.Watch?.WasWritten ?? (facts.ChangedNanos > workspace.SharedNanos
                    && (input.Lease is null || VerifiedFiles.Covers(facts)))));
    }

    private static SharedInput? Watch(string path, PlannedFile file, CopyOnWrite guard)
    {
        if (FileCalls.Stat(path, follow: false) is not { Links: > 1 } facts)
        {
            return null;
        }

        SharedInput input = new(file.Target, file.Digest!.Value, facts.Inode);
        return FileLease.TryTake(path) is { } lease
            ? input with { Lease = lease, Guard = guard.GuardAsync(lease, facts, input.Digest) }
            : input with { Watch = VerifiedFiles.Covers(facts) ? null : WriteWatch.TryBegin(path) };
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
