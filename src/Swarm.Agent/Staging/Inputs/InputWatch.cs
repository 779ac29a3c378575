using System.Collections.Concurrent;
using System.Globalization;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Watches the inputs that one attempt shares with others, and finds one that was changed. They are links, or
/// a trigger's original files.
/// </summary>
internal sealed class InputWatch(Workspace workspace, DiskContentStore store, SharedModes modes, TimeProvider time)
{
    private const string ListFile = "shared-inputs";

    private readonly List<SharedInput> _linked = [];
    private readonly ConcurrentQueue<SharedCopies.Copy> _held = [];
    private readonly List<OriginalInput> _originals = [];
    private readonly List<(PlannedFile File, ulong Inode)> _protected = [];
    private SharedInput? _changed;
    private bool _isChecked;

    // When the links were in place, by the file system's clock.
    private long _linkedNanos;

    /// <summary>The inputs that are hard links.</summary>
    internal IReadOnlyList<SharedInput> Linked => _linked;

    internal IReadOnlyList<OriginalInput> Originals => _originals;

    internal bool HasLinks => _linked.Count + _protected.Count > 0;

    /// <summary>Lists linked inputs for a later attempt that takes over this one's job or map elements.</summary>
    internal static void Save(string runFolder, IReadOnlyList<SharedInput> linked)
    {
        if (linked.Count > 0)
        {
            File.WriteAllLines(
                Path.Combine(runFolder, ListFile),
                linked.Select(one => $"{Uri.EscapeDataString(one.Name)} {one.Inode} {one.Mode} {one.Digest}"));
        }
    }

    internal void AddOriginal(OriginalInput original) => _originals.Add(original);

    /// <summary>Adds a write-protected original that is reached by a symbolic link.</summary>
    internal void AddProtected(PlannedFile file) =>
        _protected.Add((file, FileCalls.Stat(file.LocalPath!, follow: false)?.Inode ?? 0));

    /// <summary>Keeps a shared copy until <see cref="EndAsync"/>.</summary>
    internal void Hold(SharedCopies.Copy copy) => _held.Enqueue(copy);

    /// <summary>Begins with inputs that have been placed. <see cref="EndAsync"/> has to follow.</summary>
    internal void Begin(IEnumerable<(PlannedFile File, SharedCopies.Copy? Copy)> files)
    {
        foreach ((PlannedFile file, SharedCopies.Copy? copy) in files)
        {
            if ((copy?.Digest ?? file.Digest) is { } digest
                && FileCalls.Stat(workspace.PathOf(file.Target), follow: false) is { IsFile: true, Links: > 1 } facts)
            {
                Add(file.Target, digest, facts, copy);
            }
        }

        Save(workspace.Root, _linked);
        if (_linked.Count > 0 && FileCalls.TrySetWriteTime(workspace.Root, WriteWindow.Now(time)))
        {
            _linkedNanos = FileCalls.Stat(workspace.Root, follow: false)?.ChangedNanos ?? 0;
        }
    }

    /// <summary>Begins with the inputs that were saved. <see cref="EndAsync"/> has to follow.</summary>
    internal void Resume()
    {
        string list = Path.Combine(workspace.Root, ListFile);
        foreach (string line in File.Exists(list) ? File.ReadAllLines(list) : [])
        {
            if (line.Split(' ') is [var escaped, var inode, var permissions, var content]
                && Uri.UnescapeDataString(escaped) is var name && Digest.TryParse(content, out Digest digest)
                && ushort.TryParse(permissions, CultureInfo.InvariantCulture, out ushort mode)
                && FileCalls.Stat(workspace.PathOf(name), follow: false) is { IsFile: true } facts
                && inode == $"{facts.Inode}")
            {
                Add(name, digest, facts with { Mode = mode }, null);
                if (store.PlacesOf(digest).FirstOrDefault(
                    place => FileCalls.Stat(place, follow: false)?.Inode == facts.Inode) is { } blob)
                {
                    Hold(store.Shared.KeepLent(blob, digest, facts.Inode));
                }
            }
        }
    }

    /// <summary>Continues the watch of an earlier attempt, whose workspace this one takes over.</summary>
    internal void TakeOver(InputWatch earlier)
    {
        _linked.AddRange(earlier._linked);
        _originals.AddRange(earlier._originals);
        _protected.AddRange(earlier._protected);
        _changed = earlier._changed;
        Array.ForEach([.. earlier._held], Hold);
    }

    /// <summary>Checks the inputs of a program that has succeeded.</summary>
    /// <returns>A warning, or an empty text.</returns>
    /// <exception cref="SwarmException">One was changed.</exception>
    internal async ValueTask<string> RequireUnchangedAsync()
    {
        if (_originals.Find(original => !original.IsUnchanged()) is { } changed)
        {
            throw FiredVersions.Changed(workspace.Order.Spec.Inputs[changed.Index].Ref);
        }

        if (_protected.Find(one => FileCalls.Stat(one.File.LocalPath!, follow: false)?.Inode == one.Inode
            && !one.File.IsSourceUnchanged() && FileCalls.MayWrite(one.File.LocalPath!)).File is { } unlocked)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"'{Printable.Of(unlocked.LocalPath!, 300)}' was unlocked and changed while its input was a link to "
                + "it; check that file, and use .Writable() to change an input or a copy of it");
        }

        SharedInput? disturbed = _linked.Find(one => one.WasDisturbed(workspace.PathOf(one.Name)));
        await FinishAsync();
        if (_changed is { } input)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"the shared input '{Printable.Of(input.Name)}' was changed in place, by this activity or another that "
                + "read it meanwhile; ask for a private copy with .Writable() wherever it is changed");
        }

        return disturbed is null ? ""
            : $"the time or mode of its input '{Printable.Of(disturbed.Name)}' was changed while several activities "
                + "shared it; use .Writable() in the one that runs 'touch' or 'chmod'";
    }

    /// <summary>Finds the changed inputs, and keeps them from later readers.</summary>
    /// <returns>One that has been found so far; null if there is none.</returns>
    internal async ValueTask<SharedInput?> CheckAsync(CancellationToken cancellationToken)
    {
        await FileBatch.ForAsync(_linked.Count, CheckOneAsync, cancellationToken);
        if (_changed is not null)
        {
            workspace.DiscardElements();
        }

        return _changed;

        async ValueTask CheckOneAsync(int index, CancellationToken token)
        {
            SharedInput input = _linked[index];
            if (input.WasModified || (PathOf(input) is { } path
                && FileCalls.Stat(path, follow: true) is { } facts && FileCalls.TryMakeReadable(path, facts)
                && LooksWritten(input, facts) && !await HasDigestAsync(path, input.Digest, token)))
            {
                _changed = input;
                Withdraw(input);
            }
        }

        // Each new link moves a file's change time too, so that alone would have large files hashed for most readers.
        bool LooksWritten(SharedInput input, FileStat facts) => !store.IsIntact(facts, input.Digest)
            || (input.Watch?.WasWritten ?? facts.ChangedNanos > _linkedNanos);
    }

    /// <summary>Restores their modes, so it follows the collection of outputs, which may be renamed inputs.</summary>
    /// <param name="isJobRunning">Whether its job goes on, and may rely on the modes that it has set.</param>
    internal async ValueTask EndAsync(bool isJobRunning)
    {
        try
        {
            await FinishAsync();
        }
        finally
        {
            foreach (SharedInput input in _linked)
            {
                string? path = isJobRunning ? null : PathOf(input);
                modes.RemoveReader(input.Inode, path);
                input.Watch?.Dispose();
            }

            _linked.Clear();
            while (_held.TryDequeue(out SharedCopies.Copy? copy))
            {
                store.Shared.Release(copy);
            }
        }
    }

    private void Add(string name, Digest digest, FileStat facts, SharedCopies.Copy? copy)
    {
        ushort mode = modes.AddReader(facts.Inode, facts.Permissions);
        _linked.Add(new(name, digest, facts.Inode, mode) { Copy = copy, WrittenNanos = facts.WrittenNanos });
        if (facts.SizeBytes > SmallFile.MaxBytes)
        {
            _linked[^1].BeginWatch(workspace.PathOf(name));
        }
    }

    private void Withdraw(SharedInput input)
    {
        if (input.Copy is { } copy)
        {
            store.Shared.Withdraw(copy);
        }

        if (input.Copy is not { IsLent: false })
        {
            store.Verify(input.Digest);
        }
    }

    /// <summary>Makes the last check, once.</summary>
    private async ValueTask FinishAsync()
    {
        if (_linked.Count == 0 || _isChecked)
        {
            return;
        }

        _isChecked = true;
        await CheckAsync(CancellationToken.None);
    }

    /// <summary>A path to an input's file, which the program may have renamed; null if none is known.</summary>
    private string? PathOf(SharedInput input) =>
        (input.Copy is { } copy ? [copy.Path] : store.PlacesOf(input.Digest)).Prepend(workspace.PathOf(input.Name))
        .FirstOrDefault(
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
