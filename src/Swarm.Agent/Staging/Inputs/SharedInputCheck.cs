using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Finds a shared input that a program has made writable and changed. Its hard links are the stored content, the
/// published file and the inputs of other attempts. It also finds a trigger's file that changed while it was shared.
/// </summary>
internal static class SharedInputCheck
{
    /// <summary>Checks the inputs of a program that has succeeded.</summary>
    /// <exception cref="SwarmException">One was changed.</exception>
    internal static async Task RequireUnchangedAsync(Workspace workspace, DiskContentStore store)
    {
        if (workspace.FiredOriginals.Find(original => !original.IsUnchanged()).Ref is { } changed)
        {
            throw FiredVersions.Changed(changed);
        }

        await FinishAsync(workspace, store);
        if (workspace.ChangedInput is { } input)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"the shared input '{Printable.Of(input.Name)}' was changed in place"
                + (store.SizeOf(input.Digest) is null ? ", and with it the file that its producer published here" : "")
                + "; ask for a private copy with .Writable() wherever it is changed");
        }
    }

    /// <summary>Ends the leases and makes the last check, once.</summary>
    internal static async ValueTask FinishAsync(Workspace workspace, DiskContentStore store)
    {
        if (workspace.SharedInputs.Count == 0 || workspace.AreInputsChecked)
        {
            return;
        }

        workspace.AreInputsChecked = true;
        workspace.SharedInputs.ForEach(input => input.Lease?.StopWaiting());
        await Task.WhenAll(workspace.SharedInputs.Select(input => input.Guard));
        await CheckAsync(workspace, store, CancellationToken.None);
        workspace.SharedInputs.ForEach(input => input.Lease?.Release());
    }

    /// <summary>Finds the changed inputs, and quarantines stored content that has changed with them.</summary>
    /// <returns>One that has been found so far; null if there is none.</returns>
    internal static async ValueTask<SharedInput?> CheckAsync(
        Workspace workspace, DiskContentStore store, CancellationToken cancellationToken)
    {
        await FileBatch.ForAsync(workspace.SharedInputs.Count, CheckOneAsync, cancellationToken);
        if (workspace.ChangedInput is not null)
        {
            workspace.DiscardElements();
        }

        return workspace.ChangedInput;

        async ValueTask CheckOneAsync(int index, CancellationToken token)
        {
            SharedInput input = workspace.SharedInputs[index];
            if (input.WasModified || (PathOf(input, workspace, store) is { } path
                && FileCalls.Stat(path, follow: true) is { } facts && FileCalls.TryMakeReadable(path, facts)
                && LooksWritten(input, facts) && !await HasDigestAsync(path, input.Digest, token)))
            {
                workspace.ChangedInput = input;
                store.Verify(input.Digest);
            }
        }

        // Each new link moves a file's change time too, so that alone would have large files hashed for most readers.
        bool LooksWritten(SharedInput input, FileStat facts) => input.WasOpened || !store.IsIntact(facts, input.Digest)
            || (input.Watch?.WasWritten ?? (facts.ChangedNanos > workspace.SharedNanos
                && (input.Lease is null || VerifiedFiles.Covers(facts))));
    }

    /// <summary>A path to an input's file, which the program may have renamed; null if none is known.</summary>
    internal static string? PathOf(SharedInput input, Workspace workspace, DiskContentStore store) =>
        input.Lease?.Path ?? store.PlacesOf(input.Digest).Prepend(workspace.PathOf(input.Name)).FirstOrDefault(
            path => FileCalls.Stat(path, follow: false) is { IsFile: true } facts && facts.Inode == input.Inode);

    private static async Task<bool> HasDigestAsync(string path, Digest digest, CancellationToken cancellationToken)
    {
        try
        {
            return (await FileHasher.HashAsync(path, cancellationToken)).Digest == digest;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
