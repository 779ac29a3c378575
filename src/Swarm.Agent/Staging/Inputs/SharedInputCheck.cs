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
    /// <summary>Checks the inputs of a program that has ended. Only a file that looks changed is hashed.</summary>
    /// <exception cref="SwarmException">One was changed.</exception>
    internal static async Task RequireUnchangedAsync(
        Workspace workspace, DiskContentStore store, CancellationToken cancellationToken)
    {
        if (workspace.FiredOriginals.Find(original => !original.IsUnchanged()).Ref is { } changed)
        {
            throw FiredVersions.Changed(changed);
        }

        await FileBatch.ForAsync(workspace.SharedInputs.Count, CheckAsync, cancellationToken);

        async ValueTask CheckAsync(int index, CancellationToken token)
        {
            (string name, Digest digest) = workspace.SharedInputs[index];
            string path = workspace.PathOf(name);
            if (FileCalls.Stat(path, follow: false) is { IsFile: true, Links: > 1 } facts
                && !store.IsIntact(facts, digest) && FileCalls.MayRead(path)
                && (await FileHasher.HashAsync(path, token)).Digest != digest)
            {
                throw new SwarmException(
                    ErrorCode.OutputRejected,
                    $"the shared input '{Printable.Of(name)}' was changed in place, and with it the file that its "
                    + "producer published here; ask for a private copy with .Writable() wherever it is changed");
            }
        }
    }
}
